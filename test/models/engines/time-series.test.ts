import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sampleKey, timeSeries, type TimeSeriesOptions, type TimeSeriesState } from '../../../models/index.ts';
import { driven, rest, type Driven } from './driven-engine.ts';

type Store = Driven<TimeSeriesState>;

const storeOf = (options: TimeSeriesOptions = {}): Store =>
  driven(timeSeries({ interval: '100ms', retention: '1s', ...options }));

const put = (host: Store, series: string, time: number, value: number): void =>
  host.engine.write(host, [[sampleKey(series, time), value]]);

const valueAt = (host: Store, series: string, time: number): unknown => host.engine.get(host, sampleKey(series, time));

const spansOf = ({ state: { blocks } }: Store): unknown => blocks.map(({ from, before }) => [from, before]);

/** Returns the error that `act` throws. */
const refusal = (act: () => void): unknown => {
  try {
    act();
  } catch (error) {
    return error;
  }
  return undefined;
};

describe('late samples', () => {
  test('a sample older than the newest of its series is rejected, together with its whole write', () => {
    const host = storeOf();
    put(host, 'cpu', 50, 1);
    const write = (): void => host.engine.write(host, [[sampleKey('cpu', 60), 2], [sampleKey('cpu', 40), 3]]); // prettier-ignore
    expect(refusal(write)).toMatchObject({
      code: 'late-sample',
      message: expect.stringMatching(/"cpu" at 40 .* at 60/),
    });
    expect(host.engine.scan(host)).toEqual([[sampleKey('cpu', 50), 1]]);
  });

  test('a new series may be half an interval behind the others', () => {
    const host = storeOf();
    put(host, 'cpu', 250, 1);
    put(host, 'disk', 200, 1);
    expect(refusal(() => put(host, 'net', 199, 1))).toMatchObject({ code: 'late-sample' });
  });

  test('samples within the out-of-order window are stored in order, also in blocks', () => {
    const host = storeOf({ outOfOrder: '400ms' });
    for (const time of [10, 30, 110, 310]) put(host, 'cpu', time, time);
    rest(host);
    expect(spansOf(host)).toEqual([[0, 100], [100, 200]]); // prettier-ignore
    put(host, 'cpu', 20, 20);
    put(host, 'cpu', 410, 410);
    rest(host);
    expect(host.state.head.get('cpu')?.samples).toEqual(new Map([[310, 310], [410, 410]])); // prettier-ignore
    expect(host.engine.scan(host).map(([, value]) => value)).toEqual([10, 20, 30, 110, 310, 410]);
    expect(refusal(() => put(host, 'cpu', 9, 9))).toMatchObject({ code: 'late-sample' });
  });
});

describe('duplicate samples', () => {
  test('the same value changes nothing, however late it arrives', () => {
    const host = storeOf();
    for (const time of [10, 110, 310]) put(host, 'cpu', time, NaN);
    rest(host);
    const { writes } = host.disk;
    for (const time of [10, 110, 310]) put(host, 'cpu', time, NaN);
    expect(host.disk.writes).toBe(writes);
  });

  test('a different value is rejected, or replaces the first', () => {
    const refusing = storeOf({ outOfOrder: '1s' });
    const replacing = storeOf({ outOfOrder: '1s', duplicates: 'replace' });
    for (const host of [refusing, replacing]) {
      for (const time of [10, 310]) put(host, 'cpu', time, 1);
      rest(host);
    }
    expect(refusal(() => put(refusing, 'cpu', 10, 2))).toMatchObject({ code: 'duplicate-sample' });
    expect(valueAt(refusing, 'cpu', 10)).toBe(1);
    put(replacing, 'cpu', 10, 2);
    expect(valueAt(replacing, 'cpu', 10)).toBe(2);
  });
});

describe('the series limit', () => {
  test('a new series over the limit is rejected, and existing ones continue', () => {
    const host = storeOf({ maxSeries: 2 });
    put(host, 'user="1"', 10, 1);
    put(host, 'user="2"', 10, 1);
    expect(refusal(() => put(host, 'user="3"', 10, 1))).toMatchObject({
      code: 'too-many-series',
      message: expect.stringContaining('2 series'),
    });
    put(host, 'user="1"', 20, 1);
    expect(host.engine.scan(host)).toHaveLength(3);
  });

  test('a series whose samples are all in blocks no longer counts', () => {
    const host = storeOf({ maxSeries: 2 });
    put(host, 'old', 10, 1);
    for (const time of [10, 210]) put(host, 'cpu', time, 1);
    rest(host);
    put(host, 'new', 220, 1);
    expect(host.engine.scan(host)).toHaveLength(4);
  });
});

describe('retention', () => {
  test('a block is deleted when all its samples have expired, and not before', () => {
    const host = storeOf({ retention: '300ms' });
    const spans: unknown[] = [];
    for (let time = 0; time <= 650; time += 50) {
      put(host, 'cpu', time, time);
      rest(host);
      if (time % 100 === 50) spans.push(host.state.blocks.map(({ from }) => from));
    }
    expect(spans).toEqual([[], [0], [0, 100], [0, 100, 200], [100, 200, 300], [200, 300, 400], [300, 400, 500]]);
    // Obsolete files must be gone from the disk.
    const left = Array.from({ length: 20 }, (_, i) => `block-${i}`).filter(
      (file) => host.disk.read(file) !== undefined,
    );
    expect(left).toHaveLength(3);
  });

  test('the oldest blocks are deleted when the size limit is exceeded', () => {
    const host = storeOf({ keepBytes: 60 });
    for (let time = 0; time <= 950; time += 50) put(host, 'cpu', time, 0);
    rest(host);
    // 142 bits for the first sample, 10 for the second.
    expect(host.state.blocks.map(({ from, bytes }) => [from, bytes])).toEqual([[600, 19], [700, 19], [800, 19]]); // prettier-ignore
  });
});

test('any doubles at any times survive a crash, in the head and in blocks @slow', async () => {
  const samples = fc.uniqueArray(fc.tuple(fc.constantFrom('a', 'b@1', ''), fc.nat(2_000), fc.double()), {
    selector: ([series, time]) => sampleKey(series, time),
    maxLength: 60,
    size: 'max',
  });
  await fc.assert(
    fc.property(samples, (all) => {
      const host = storeOf({ retention: '10s', outOfOrder: '10s' });
      for (const [series, time, value] of all) {
        put(host, series, time, value);
        rest(host);
      }
      host.disk.sync();
      const again = driven(
        host.engine,
        host.disk.crashed(() => 'lost'),
      );
      const expected = all.map(([series, time, value]) => [sampleKey(series, time), value] as const);
      expect(again.engine.scan(again)).toEqual(expected.sort(([a], [b]) => (a < b ? -1 : 1)));
      for (const [series, time, value] of all) expect(valueAt(again, series, time)).toEqual(value);
    }),
  );
});

test.each([
  ['a key that names no instant', 'cpu', 1, /"cpu" is not a sample key/],
  ['a value that is no number', sampleKey('cpu', 1), '1', /string.*a number/],
])('%s is rejected', (_name, key, value, message) => {
  const host = storeOf();
  expect(refusal(() => host.engine.write(host, [[key, value]]))).toMatchObject({
    code: 'not-a-sample',
    message: expect.stringMatching(message),
  });
});

test('a restart replays only the samples outside blocks, however long the store has run', () => {
  const host = storeOf({ retention: '100s' });
  const replayed: number[] = [];
  for (let time = 0; time < 3_000; time += 10) {
    put(host, 'cpu', time, time);
    rest(host);
    host.disk.sync();
    const { head, blocks } = driven(
      host.engine,
      host.disk.crashed(() => 'lost'),
    ).state;
    expect(blocks).toEqual(host.state.blocks);
    replayed.push(head.get('cpu')?.samples.size ?? 0);
  }
  // One and a half intervals of ten samples each.
  expect(Math.max(...replayed)).toBe(15);
  const segments = Array.from({ length: 50 }, (_, i) => host.disk.log(`wal-${i}`)).filter(({ length }) => length > 0);
  expect(segments).toHaveLength(1);
});

test('a damaged block is not served', () => {
  const host = storeOf();
  for (const time of [10, 210]) put(host, 'cpu', time, 1);
  rest(host);
  const [block] = host.state.blocks;
  expect(driven(host.engine, host.disk.rot(`block-${block?.file}`)).state.refused).toMatch(/block-1/);
});

test.each([
  [{ interval: '1500us' }, /timeSeries\.interval.*1500us.*whole milliseconds/s],
  [{ interval: '0ms' }, /timeSeries\.interval/],
  [{ retention: '1h' }, /timeSeries\.retention.*1h.*from 120m/s],
  [{ outOfOrder: '400h' }, /timeSeries\.outOfOrder/],
  [{ outOfOrderWindow: '1s' }, /outOfOrder/],
  [{ maxSeries: 0 }, /timeSeries\.maxSeries/],
  [{ duplicates: 'keep' }, /timeSeries\.duplicates.*refuse, replace/s],
])("options %j are rejected with the option's name", (options, message) => {
  expect(() => timeSeries(options as TimeSeriesOptions)).toThrow(message);
});
