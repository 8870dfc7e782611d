/** The standard input and output of programs that talk through them. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { withGo } from '../support/go.ts';

const SOURCES = ['--conditions=orrery-source', '--import=./test/runner/typescript.mjs'];
const run = (...args) =>
  JSON.parse(execFileSync(process.execPath, [...NODE_FLAGS, ...SOURCES, 'test/wasi/input-run.ts', ...args]));

/** The lines, after their times in tenths of a second. */
const ECHOED = [
  [6, 'é \u001b[1mx'],
  [15, 'y'],
  [15, 'z'],
];

test('a Node program lives for as long as it reads @slow', () => {
  const [events, iterated, once] = run('echo.mjs', 'events', 'iterate', 'once');
  expect(events).toEqual({ piped: ECHOED, log: [], exitCode: null });
  expect(iterated.piped).toEqual(ECHOED);
  expect(once).toEqual({ piped: ECHOED.slice(0, 1), log: [], exitCode: 0 });
}, 120_000);

withGo(
  "a Go program's reader neither blocks other goroutines nor is starved by one that yields",
  () => {
    const [plain, yielding] = run('probe', 'echo', 'echo while yielding');
    expect(plain).toEqual({ piped: ECHOED, log: ['tick'], exitCode: null });
    expect(yielding.piped).toEqual(ECHOED);
  },
  300_000,
);
