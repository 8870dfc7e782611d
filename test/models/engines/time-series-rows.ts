/**
 * Adapts a time-series engine for tests with arbitrary rows, by mapping keys and values to samples in the same order.
 */
import {
  sampleKey,
  timeSeries,
  type EngineRow,
  type EngineState,
  type ScanRange,
  type StorageEngine,
} from '../../../models/index.ts';
import { canonicalJson } from '../../../sim/base/values/json.ts';

/**
 * All keys that the tests use, in order. Some map to one series, far enough apart to produce chunks, blocks and merges.
 */
const KEYS = [...'abcdefghijklmnop', '', 'constructor', '__proto__', 'é', '\u{1f600}'].sort();
const TIMES = 7;

const keyOf = (row: string): string => {
  const place = KEYS.indexOf(row);
  if (place < 0) throw new Error(`${row} is not a sample key of these tests`);
  return sampleKey(String.fromCharCode(65 + Math.floor(place / TIMES)), (place % TIMES) * 3);
};
const ROWS = new Map(KEYS.map((row) => [keyOf(row), row]));

/** The values, indexed by the number that represents them. */
const values: unknown[] = [];
const numberOf = (value: unknown): number => {
  const text = canonicalJson(value);
  const place = values.findIndex((other) => canonicalJson(other) === text);
  return place < 0 ? values.push(value) - 1 : place;
};

const rangeOf = ({ from, before, ...others }: ScanRange = {}): ScanRange => ({
  ...others,
  ...(from === undefined ? {} : { from: keyOf(from) }),
  ...(before === undefined ? {} : { before: keyOf(before) }),
});
const valueOf = (number: unknown): unknown => (number === undefined ? undefined : values[number as number]);
const rowsOf = (rows: readonly EngineRow[]): readonly EngineRow[] =>
  rows.map(([key, number]) => [ROWS.get(key) as string, valueOf(number)]);

const engine = timeSeries({
  interval: '2ms',
  retention: '200ms',
  outOfOrder: '200ms',
  duplicates: 'replace',
}) as unknown as StorageEngine<EngineState>;

export const timeSeriesOfRows: StorageEngine<EngineState> = {
  ...engine,
  get: (host, row) => valueOf(engine.get(host, keyOf(row))),
  write: (host, changes) =>
    engine.write(
      host,
      changes.map(([row, value]) => [keyOf(row), value === undefined ? undefined : numberOf(value)]),
    ),
  scan: (host, range) => rowsOf(engine.scan(host, rangeOf(range))),
  removeRange: (host, range) => engine.removeRange(host, rangeOf(range)),
  snapshot: (host) => {
    const then = engine.snapshot(host);
    return { get: (row) => valueOf(then.get(keyOf(row))), scan: (range) => rowsOf(then.scan(rangeOf(range))) };
  },
};
