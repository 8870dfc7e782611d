/** [G4b] Block ranges and disk usage, compared with Prometheus' documentation. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { blockRanges, sampleKey, timeSeries, type EngineChange, type TimeSeriesState } from '../../../models/index.ts';
import { RandomStream } from '../../../sim/random/stream.ts';
import { driven, rest, type Driven } from './driven-engine.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const RETENTION = 15 * DAY;

test.each([
  ['a tenth of the retention', 15 * DAY, [2, 6, 18]],
  ['31 days', 1_000 * DAY, [2, 6, 18, 54, 162, 486]],
  ['no more than one interval', DAY, [2]],
])('blocks of 2 h are merged up to %s', (_name, retention, hours) => {
  expect(blockRanges({ interval: 2 * HOUR, retention })).toEqual(hours.map((range) => range * HOUR));
});

describe('20 days of ten series, one sample per minute, with the defaults', () => {
  const random = new RandomStream('machines', 'values');
  const counters = [0, 0, 0];
  let host: Driven<TimeSeriesState>;
  /** The age of each deleted block's newest sample at the time of deletion, and the longest time span on disk. */
  const agesAtTheEnd: number[] = [];

  /**
   * As in the paper, half of the values repeat the previous one. The others are slowly growing request counters and
   * integer load percentages.
   */
  const valuesAt = (): readonly number[] => {
    for (const i of counters.keys()) counters[i]! += random.int(10);
    return [1, 0, 16, 8_192, 1, ...counters, 20 + random.int(40), random.int(101)];
  };

  beforeAll(() => {
    host = driven(timeSeries());
    for (let minute = 0; minute < (20 * DAY) / MINUTE; minute++) {
      const time = minute * MINUTE;
      const before = host.state.blocks;
      host.engine.write(
        host,
        valuesAt().map((value, i): EngineChange => [sampleKey(`m${i}`, time), value]),
      );
      rest(host);
      if (host.state.blocks === before) continue;
      const oldest = host.state.blocks[0]?.from ?? 0;
      for (const block of before) if (block.before <= oldest) agesAtTheEnd.push(time - block.before);
    }
  });

  test('a block is deleted soon after all its samples have expired', () => {
    expect(agesAtTheEnd.length).toBeGreaterThan(3);
    expect(Math.min(...agesAtTheEnd)).toBeGreaterThanOrEqual(RETENTION);
    expect(Math.max(...agesAtTheEnd)).toBeLessThanOrEqual(RETENTION + 4 * HOUR);
  });

  test('a sample takes 1 to 2 bytes, and disk usage is retention · sample rate · sample size, plus up to one block', () => {
    const { blocks } = host.state;
    const bytes = blocks.reduce((sum, block) => sum + block.bytes, 0);
    const covered = (blocks.at(-1)?.before ?? 0) - (blocks[0]?.from ?? 0);
    const each = bytes / ((covered / MINUTE) * 10);
    expect(each).toBeGreaterThanOrEqual(1);
    expect(each).toBeLessThanOrEqual(2);
    const planned = (RETENTION / 1_000) * (10 / 60) * each;
    expect(bytes).toBeGreaterThanOrEqual(planned);
    expect(bytes).toBeLessThanOrEqual(planned * (1 + (18 * HOUR) / RETENTION));
  });
});
