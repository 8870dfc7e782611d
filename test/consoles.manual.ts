/**
 * Writes the manual's examples to an empty folder, runs its commands there, and compares their output with the pages.
 * `npm run docs` updates the pages.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { PAGES } from './support/manual-pages.ts';

const EXAMPLE = /<!-- example: (\S+) -->\n```(?:ts|js|json|yaml)\n([\s\S]*?)```/g;
const CONSOLE = /<!-- console -->\n```console\n([\s\S]*?)```/g;
/** Matches a search's progress line, which contains the elapsed time. */
const PROGRESS = /^ +[\d,]+ schedules? .* \d+:\d\d$/;

const folder = mkdtempSync(join(tmpdir(), 'orrery-manual-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
beforeAll(() => {
  // This stands in for npm install.
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  cpSync('examples/broadcast', join(folder, 'examples/broadcast'), { recursive: true });
  for (const page of PAGES) {
    for (const [, name = '', code = ''] of readFileSync(page, 'utf8').matchAll(EXAMPLE)) {
      writeFileSync(join(folder, name), code);
    }
  }
});

/** Returns stdout and stderr, interleaved as in a terminal. */
function shownBy(command: string): string {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const orrery = `"${process.execPath}" "${resolve('dist/cli/orrery.js')}"`;
  const line = command.replace(/^\$ orrery /, `${orrery} `);
  const { stdout } = spawnSync('sh', ['-c', `${line} 2>&1`], { cwd: folder, encoding: 'utf8', env });
  return stdout
    .trimEnd()
    .split('\n')
    .filter((shown) => !PROGRESS.test(shown))
    .join('\n');
}

const withConsoles = PAGES.filter((page) => readFileSync(page, 'utf8').includes('<!-- console -->'));

test.each(withConsoles)('%s shows what its commands print', (page) => {
  const text = readFileSync(page, 'utf8');
  const executed = text.replace(CONSOLE, (_block, shown: string) => {
    const commands = shown.split('\n').filter((line) => line.startsWith('$ orrery '));
    const lines = commands.flatMap((command) => [command, shownBy(command)]);
    return `<!-- console -->\n\`\`\`console\n${lines.join('\n')}\n\`\`\``;
  });
  if (process.env['ORRERY_UPDATE'] === '1') writeFileSync(page, executed);
  else expect(text).toBe(executed);
  expect(executed).toContain('$ orrery ');
  expect(executed).not.toContain('warning:');
});
