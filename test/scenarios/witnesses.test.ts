/** A bundled failure names a concrete instance, and its models log the decision that caused it. */
import { describe, expect, test } from '@jest/globals';
import { headline } from '../../explain/facts/headline.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { run, type Scenario } from '../../sim/index.ts';
import { partialCrashText } from '../../sim/world/disk/partial-crash.ts';

const runOf = (name: string, record = false) => {
  const scenario = bundledScenarios.find((one) => one.name === name) as Scenario;
  return run(scenario, { seed: scenario.seed, record });
};

const citedIn = (name: string) => {
  const result = runOf(name);
  const { operations, at } = headline(result).verdict.witness;
  return { at, cited: operations.map((id) => result.operations[id]) };
};

const notesIn = (name: string, pattern: RegExp) =>
  [...readerOf(runOf(name, true).trace).of('note')].filter(({ label }) => pattern.test(label));

describe('the witness @slow', () => {
  test('of a lost update is two increments with the same result', () => {
    const { cited, at } = citedIn('lost-update');
    expect(cited.map(({ output }) => output)).toEqual([7, 7]);
    expect(at).toBe(cited[1].completedAt);
  });

  test('of read skew is a report and a concurrent transfer of the missing amount', () => {
    const [transfer, report] = citedIn('read-skew').cited;
    expect(transfer.input).toMatchObject({ amount: 400 - Number(report.output) });
    expect(transfer.completedAt).toBeGreaterThan(report.invokedAt);
  });

  test('of a lost row is its last write and the read that missed it', () => {
    const { cited, at } = citedIn('btree-split-full-disk');
    expect(cited.map(({ f, key }) => `${f} ${key}`)).toEqual(['write s1.k83', 'read s1.k83']);
    expect(at).toBe(cited[1].completedAt);
  });
});

test.each([
  ['wal-corruption', 'wal-corruption-rejected', /discards/],
  ['two-tabs', 'two-tabs-each-connection', /d1 replaces d2/],
  ['lsm-early-tombstone-drop', 'lsm-safe-compaction', /tombstones/],
  ['stream-window-idle-source', 'stream-window-checkpoints', /watermark of source2/],
])('%s logs its decision, and %s does not @slow', (broken, fixed, pattern) => {
  expect(notesIn(broken, pattern)).not.toEqual([]);
  expect(notesIn(fixed, pattern)).toEqual([]);
});

describe('a crash', () => {
  const writes = [{ file: 'a' }, { file: 'b' }, { file: 'b' }];

  test('is described if it tears a write or keeps only some', () => {
    expect(partialCrashText(writes, ['intact', 'lost', 'lost'])).toMatch(/kept 1 \(a\).*lost 2 \(b\)/);
    expect(partialCrashText(writes.slice(0, 1), ['torn'])).toMatch(/tore 1 \(a\)/);
    expect(partialCrashText(writes, ['lost', 'lost', 'lost'])).toBeUndefined();
    expect(partialCrashText(writes, ['intact', 'intact', 'intact'])).toBeUndefined();
  });

  test('names the keys of a storage, in which all writes share one file', () => {
    const put = (key) => ({ op: 'put', key, value: 1 });
    const records = [put('order'), { op: 'batch', value: [put('outbox'), { op: 'delete', key: 'cart' }] }];
    const stored = records.map((value) => ({ file: 'storage', value }));
    expect(partialCrashText(stored, ['intact', 'lost'])).toMatch(/kept 1 \(order\).*lost 1 \(outbox, cart\)/);
  });

  test('that tears a record is in the trace when the node restarts @slow', () => {
    expect(notesIn('wal-failure-torn-record', /tore 1 \(wal-2\)/)).toContainEqual(
      expect.objectContaining({ node: 's1', at: 3_101_000 }),
    );
  });
});
