/** Temporary Go projects, and a `test` that is skipped without Go. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, test } from '@jest/globals';

export const goEnv = (name: string): string =>
  spawnSync('go', ['env', name], { encoding: 'utf8' }).stdout?.trim() ?? '';

const goTest = goEnv('GOROOT') === '' ? test.skip : test;
const tagged =
  (define) =>
  (title, ...rest) =>
    define(`${title} @go @slow`, ...rest);

/** Compiling Go takes seconds, so these tests are in the slow suite. `-t @go` selects them. */
export const withGo = Object.assign(tagged(goTest), { each: (table) => tagged(goTest.each(table)) });

/** Returns a function that writes files to a new folder and returns the folder. All are removed after the tests. */
export function temporaryProjects(): (files: Record<string, string>) => string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'orrery-go-')));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  return (files) => {
    const folder = mkdtempSync(join(root, 'project-'));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return folder;
  };
}

export function withEnv<T>(env: Record<string, string>, work: () => T): T {
  const before = { ...process.env };
  Object.assign(process.env, env);
  try {
    return work();
  } finally {
    for (const name of Object.keys(env))
      if (before[name] === undefined) delete process.env[name];
      else process.env[name] = before[name];
  }
}
