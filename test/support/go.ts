/** A `test` that is skipped without Go. */
import { spawnSync } from 'node:child_process';
import { test } from '@jest/globals';

export const goEnv = (name: string): string =>
  spawnSync('go', ['env', name], { encoding: 'utf8' }).stdout?.trim() ?? '';

const goTest = goEnv('GOROOT') === '' ? test.skip : test;
const tagged =
  (define) =>
  (title, ...rest) =>
    define(`${title} @go @slow`, ...rest);

/** Compiling Go takes seconds, so these tests are in the slow suite. `-t @go` selects them. */
export const withGo = Object.assign(tagged(goTest), { each: (table) => tagged(goTest.each(table)) });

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
