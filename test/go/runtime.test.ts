/** Preemption, process ids and large memory maps. */
import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

const goTest = (title, body) => withGo(title, body, 300_000);
const go = (...args) => ({ main: 'main.go', args });
const run = (programs, options) => simulate('test/go/runtime', programs, options);

goTest('a goroutine that polls starves neither timers nor I/O, and the run repeats @long', async () => {
  const ways = 'now since length closed atomic context mutex locked shared sleep file send select'.split(' ');
  const programs = Object.fromEntries(ways.map((way) => [way, go(way)]));
  const { output, digest } = await run(programs, { duration: '1s' });
  const endOf = (way) => output.lines.find(({ node, text }) => node === way && text === 'done')?.at;
  expect(ways.filter((way) => !(endOf(way) >= 20_000 && endOf(way) < 25_000))).toEqual([]);
  expect((await run(programs, { duration: '1s' })).digest).toBe(digest);
});

goTest('a program that only yields lets the other machines run', async () => {
  expect((await run({ a: go('yield'), b: go('now') }, { duration: '30ms' })).lines()).toEqual(['done']);
});

withGo.each([
  ['now', 3e6, 100],
  ['mutex', 1e7, 30],
  ['atomic', 3e7, 10],
  ['channel', 3e6, 60],
  ['handoff', 1e6, 300],
  ['stat', 5e4, 1_000],
  ['file', 5e4, 1_000],
])(
  'finite work takes about the virtual time of a real machine: %s',
  async (how, count, nanos) => {
    const { lines } = await run({ a: go('compute', how, String(count)) });
    expect(Number(lines()[0])).toBeLessThan(nanos);
  },
  300_000,
);

withGo.each(['beside', 'after'])(
  'a long busy-wait is sped up, but not the work %s it',
  async (where) => {
    const { lines } = await run({ a: go(where, 'now', '200000') }, { duration: '11s', limits: { maxEvents: 6_000 } });
    expect(Number(lines()[0])).toBeLessThan(1_000);
    expect(lines()[1]).toBe('done');
  },
  300_000,
);

goTest('no two processes of Go or Node have the same id', async () => {
  const programs = { a: go('pid'), b: go('pid'), c: { main: 'pid.cjs' }, d: { main: 'pid.cjs' } };
  const { lines } = await run(programs, { faults: [{ kind: 'kill', node: 'a', at: '1s', for: '100ms' }] });
  expect(new Set(lines().map(Number)).size).toBe(5);
});

goTest('a large mapping works, and one that does not fit is ENOMEM and a gap', async () => {
  expect((await run({ a: go('map', '64') })).lines()).toEqual(['"x\\x00"', '"xx"']);
  for (const size of ['1900', '1000000']) {
    const { lines, verdicts } = await run({ a: go('map', size) });
    expect(lines()).toEqual(['cannot allocate memory']);
    expect(verdicts.find(({ gap }) => gap !== undefined).message).toContain(`${size} MiB`);
  }
});
