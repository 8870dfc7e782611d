/** Preemption, process ids and large memory maps. */
import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

const goTest = (title, body) => withGo(title, body, 300_000);
const go = (...args) => ({ main: 'main.go', args });
const run = (programs, options) => simulate('test/go/runtime', programs, options);

goTest('a goroutine that polls starves neither timers nor I/O, and the run repeats', async () => {
  const ways = 'now since length closed atomic context mutex locked shared sleep file send select'.split(' ');
  const programs = Object.fromEntries(ways.map((way) => [way, go(way)]));
  const { output, digest } = await run(programs, { duration: '1s' });
  const endOf = (way) => output.lines.find(({ node, text }) => node === way && text === 'done')?.at;
  expect(ways.filter((way) => !(endOf(way) >= 200_000 && endOf(way) < 250_000))).toEqual([]);
  expect((await run(programs, { duration: '1s' })).digest).toBe(digest);
});

goTest('a program that only yields lets the other machines run', async () => {
  expect((await run({ a: go('yield'), b: go('now') }, { duration: '300ms' })).lines()).toEqual(['done']);
});

goTest('a computation with many locks takes little virtual time', async () => {
  const { output } = await run({ a: go('compute') });
  expect(output.lines.map(({ text, at }) => [text, at < 10_000])).toEqual([['done', true]]);
});

goTest('no two processes of Go or Node have the same id', async () => {
  const programs = { a: go('pid'), b: go('pid'), c: { main: 'pid.cjs' }, d: { main: 'pid.cjs' } };
  const { lines } = await run(programs, { faults: [{ kind: 'kill', node: 'a', at: '1s', for: '100ms' }] });
  expect(new Set(lines().map(Number)).size).toBe(5);
});

goTest('a repro of 0.3.0 keeps its process ids and has no preemption', async () => {
  const programs = { a: go('pid'), b: { main: 'pid.cjs' }, c: go('now') };
  const { lines } = await run(programs, { legacyTiming: true, duration: '1s' });
  expect(['a', 'b', 'c'].map(lines)).toEqual([['3'], ['1000'], []]);
});

goTest('a large mapping works, and one that does not fit is ENOMEM and a gap', async () => {
  expect((await run({ a: go('map', '64') })).lines()).toEqual(['"x\\x00"', '"xx"']);
  for (const size of ['1900', '1000000']) {
    const { lines, verdicts } = await run({ a: go('map', size) });
    expect(lines()).toEqual(['cannot allocate memory']);
    expect(verdicts.find(({ gap }) => gap !== undefined).message).toContain(`${size} MiB`);
  }
});
