/** [G1c] The handling of a damaged log in each recovery mode. */
import { describe, expect, test } from '@jest/globals';
import { lsm, type LogRecovery } from '../../../models/index.ts';
import type { CrashingDisk } from './crashing-disk.ts';
import { driven } from './driven-engine.ts';

/** Writes records 1 to 3 and 4 to 6 to two segments, each after the segment's header. */
function written(): { disk: CrashingDisk; segments: readonly [string, string] } {
  const engine = lsm();
  const first = driven(engine);
  for (const key of ['a', 'b', 'c']) engine.write(first, [[key, 1]]);
  first.disk.sync();
  const second = driven(
    engine,
    first.disk.crashed(() => 'lost'),
  );
  for (const key of ['d', 'e', 'f']) engine.write(second, [[key, 1]]);
  second.disk.sync();
  return { disk: second.disk, segments: ['wal-1', 'wal-2'] };
}

const keysOr = (disk: CrashingDisk, recovery: LogRecovery): string => {
  const engine = lsm({ recovery });
  const host = driven(engine, disk);
  if (host.state.refused !== undefined) return host.state.refused;
  const keys = engine
    .scan(host)
    .map(([key]) => key)
    .join('');
  // Discarded records must not reappear.
  const again = driven(
    engine,
    host.disk.crashed(() => 'kept'),
  );
  expect(
    again.state.refused ??
      engine
        .scan(again)
        .map(([key]) => key)
        .join(''),
  ).toBe(keys);
  return keys;
};

describe('[G1c] a log whose last record is damaged', () => {
  test.each([
    ['point-in-time', 'abcde'],
    ['tolerate-tail', 'abcde'],
    ['absolute', 'the log is damaged: wal-2 after record 5'],
    ['skip-damaged', 'abcde'],
  ] as const)('%s', (mode, left) => {
    const { disk, segments } = written();
    expect(keysOr(disk.rot(segments[1], 3), mode)).toBe(left);
  });
});

describe('[G1c] a log with a damaged record in the middle', () => {
  test.each([
    ['point-in-time', 'a'],
    ['tolerate-tail', 'the log is damaged, and not at its end: wal-1 after record 1'],
    ['absolute', 'the log is damaged: wal-1 after record 1'],
    ['skip-damaged', 'adef'],
  ] as const)('%s', (mode, left) => {
    const { disk, segments } = written();
    expect(keysOr(disk.rot(segments[0], 2), mode)).toBe(left);
  });
});

test('an intact log is read completely in every mode', () => {
  for (const mode of ['point-in-time', 'tolerate-tail', 'absolute', 'skip-damaged'] as const)
    expect(keysOr(written().disk, mode)).toBe('abcdef');
});
