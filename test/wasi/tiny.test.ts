/** Programs that are not written in Go, with and without asyncify. Their source is tiny/sleeper.wat. */
import { expect, test } from '@jest/globals';
import { binaryAt } from '../../programs/wasi/binary/binary.ts';
import { simulate } from '../programs/simulate.ts';

const run = (main, count, options) =>
  simulate('test/wasi/tiny', { a: { main, args: Array(count).fill('x') } }, options);
const gapsOf = ({ verdicts }) => verdicts.flatMap(({ gap }) => gap ?? []);

test.each(['plain.wasm', 'asyncified.wasm'])('%s prints, syncs, exits and is recorded', async (main) => {
  const { lines, states, uses } = await run(main, 0);
  expect([lines(), states.a.exitCode]).toEqual([['one'], 7]);
  expect(uses).toEqual({ [main]: binaryAt(`test/wasi/tiny/${main}`).digest });
});

test('a failed sync returns an error', async () => {
  const failing = await run('asyncified.wasm', 0, { faults: [{ kind: 'fsync-fail', node: 'a', at: '0s', for: '1s' }] });
  expect(failing.states.a.exitCode).toBe(2);
});

test('an asyncified program sleeps in virtual time', async () => {
  const { output, states } = await run('asyncified.wasm', 1);
  expect(output.lines.map(({ at, text }) => [Math.round(at / 1e5), text])).toEqual([
    [0, 'one'],
    [10, 'two'],
  ]);
  expect(states.a.exitCode).toBe(0);
});

test('a program that has to wait but cannot, or calls a missing import, is a gap', async () => {
  expect(gapsOf(await run('plain.wasm', 1))).toEqual([expect.stringContaining('--asyncify')]);
  expect(gapsOf(await run('asyncified.wasm', 3))).toEqual([expect.stringContaining('env.missing')]);
});

test('a trap is a failure of the program', async () => {
  const result = await run('plain.wasm', 2);
  expect([result.states.a.exitCode, gapsOf(result)]).toEqual([134, []]);
  expect(result.verdicts[0].message).toContain('unreachable');
});

test('SIGTERM ends a program, which starts again after the fault', async () => {
  const faults = [{ kind: 'terminate', node: 'a', at: '500ms' }];
  const ended = await run('asyncified.wasm', 1, { faults });
  expect([ended.lines(), ended.states.a.signal]).toEqual([['one'], 'SIGTERM']);
  const restarted = await run('asyncified.wasm', 1, { faults: [{ ...faults[0], for: '1s' }] });
  expect(restarted.lines()).toEqual(['one', 'one', 'two']);
});
