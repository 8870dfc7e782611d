/**
 * Writes the manual's examples to an empty folder, runs its commands there, and compares their output with the pages.
 * `<!-- console in examples/name -->` runs a block in a copy of that example. `npm run docs` updates the pages.
 * `<!-- excerpt -->` marks a block that shows only some lines, in which `…` stands for any text. It is not updated.
 * `<!-- edit: path -->` applies a diff to an example's file, for the rest of its page.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { ORRERY } from './support/command.ts';
import { temporaryFolder } from './support/folders.ts';
import { withGo } from './support/go.ts';
import { PAGES } from './support/manual-pages.ts';
import { withServer } from './support/postgres-server.ts';

const EXAMPLE = /<!-- example: (\S+) -->\n```(?:ts|js|json|yaml)\n([\s\S]*?)```/g;
const CONSOLE = /(<!-- (?:console|excerpt)(?: in (\S+))? -->)\n```console\n([\s\S]*?)```/g;
const EDIT = /<!-- edit: (\S+) -->\n```diff\n([\s\S]*?)```/g;
const COMMAND = /^\$ (npx )?orrery /;
/** Matches a search's progress line, which contains the elapsed time, and its early notices, whose order can vary. */
const PROGRESS = /^ +[\d,]+ schedules? .* \d+:\d\d$|^│ (✗ found|✗ also|shrunk|   ) /;

/** Returns the example folder of each of a page's console blocks, or '' for a block that has none. */
const foldersOf = (page: string): string[] =>
  [...readFileSync(page, 'utf8').matchAll(CONSOLE)].map(([, , example = '']) => example);

const folder = temporaryFolder('manual');
beforeAll(() => {
  // This stands in for npm install.
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const filter = (path: string): boolean => !/node_modules|orrery-report/.test(path);
  for (const example of new Set(['examples/broadcast', ...PAGES.flatMap(foldersOf)]))
    if (example !== '') cpSync(example, join(folder, example), { recursive: true, filter });
  for (const page of PAGES) {
    for (const [, name = '', code = ''] of readFileSync(page, 'utf8').matchAll(EXAMPLE)) {
      writeFileSync(join(folder, name), code);
    }
  }
});

/** The output of the excerpts' commands, because two pages can show the same long search. */
const excerpted = new Map<string, string>();

/** Returns stdout and stderr, interleaved as in a terminal. */
function shownBy(command: string, cwd: string): string {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const orrery = `"${process.execPath}" "${ORRERY}"`;
  const line = command.replace(COMMAND, `${orrery} `);
  const { stdout } = spawnSync('sh', ['-c', `${line} 2>&1`], { cwd, encoding: 'utf8', env });
  return stdout
    .trimEnd()
    .split('\n')
    .filter((shown) => !PROGRESS.test(shown))
    .join('\n');
}

/** Returns the output of a command in copies that have the edits of this text. */
function shownAfter(text: string, command: string, cwd: string): string {
  const edits = [...text.matchAll(EDIT)].map(([, path = '', diff = '']) => ({ path, diff }));
  const originals = new Map(edits.map(({ path }) => [path, readFileSync(join(folder, path))]));
  try {
    for (const { path, diff } of edits) {
      const side = (other: RegExp): string => diff.replace(other, '').replace(/^./gm, '');
      const code = readFileSync(join(folder, path), 'utf8');
      expect(code).toContain(side(/^\+.*\n/gm));
      writeFileSync(
        join(folder, path),
        code.replace(side(/^\+.*\n/gm), () => side(/^-.*\n/gm)),
      );
    }
    return shownBy(command, cwd);
  } finally {
    for (const [path, code] of originals) writeFileSync(join(folder, path), code);
  }
}

function checkConsoles(page: string): void {
  const text = readFileSync(page, 'utf8');
  const executed = text.replace(CONSOLE, (block, marker: string, example = '', shown: string, at: number) => {
    const edits = text.slice(0, at).match(EDIT)?.join('\n') ?? '';
    const commands = shown.split('\n').filter((line) => COMMAND.test(line));
    expect(commands).not.toEqual([]);
    const isExcerpt = marker.includes('excerpt');
    const lines = commands.flatMap((command) => {
      const key = `${example} ${edits} ${command.replace(COMMAND, '')}`;
      const output = (isExcerpt ? excerpted.get(key) : undefined) ?? shownAfter(edits, command, join(folder, example));
      excerpted.set(key, output);
      return [command, output];
    });
    if (isExcerpt) {
      const parts = shown
        .trimEnd()
        .replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
        .replaceAll(/ ?… ?/g, '.*')
        .split('\n');
      expect(lines.join('\n')).toMatch(new RegExp(`^${parts.join('$[^]*?^')}$`, 'm'));
      return block;
    }
    return `${marker}\n\`\`\`console\n${lines.join('\n')}\n\`\`\``;
  });
  if (process.env['ORRERY_UPDATE'] === '1') writeFileSync(page, executed);
  else expect(text).toBe(executed);
  expect(executed).not.toMatch(/^\s*warning:/m);
}

for (const page of PAGES.filter((one) => foldersOf(one).length > 0)) {
  const needsGo = foldersOf(page).some((example) => existsSync(join(example, 'go.mod')));
  const needsServer = foldersOf(page).some((example) => existsSync(join(example, 'compose.yaml')));
  // The Go guide repeats the search of test/go/example.test.ts.
  const tag = needsGo ? ' @long' : '';
  (needsGo ? withGo : needsServer ? withServer : test)(`${page} shows what its commands print${tag}`, () =>
    checkConsoles(page),
  );
}
