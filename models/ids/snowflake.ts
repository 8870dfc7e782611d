/**
 * The bit layout of Snowflake IDs (Twitter, 2010) and the step from one ID to the next.
 *
 * An ID has 64 bits: a zero bit, 41 bits of milliseconds since an epoch (69.7 years), 10 bits of machine number (5 for
 * the data centre and 5 for the worker, so 1,024 machines) and 12 bits of sequence (4,096 IDs per millisecond and
 * machine). Generators need no coordination. IDs sort by time to within the clock skew between machines. They are
 * unique as long as no machine number is shared and no timestamp repeats. IDs are strings, because a JavaScript number
 * holds only 53 bits.
 */
import { ConfigError } from '../../sim/index.ts';

/** Twitter's epoch in Unix milliseconds: 4 November 2010, 01:42:54.657 UTC. */
export const TWITTER_EPOCH = 1_288_834_974_657;
export const MACHINES = 1_024;
export const SEQUENCES = 4_096;
/** The number of milliseconds that the 41-bit timestamp can represent. */
export const LIFETIME_MS = 2 ** 41;

export interface SnowflakeFields {
  /** Milliseconds since the epoch, from 0 to 2⁴¹ − 1. */
  readonly timestamp: number;
  /** The machine number (data centre × 32 + worker), from 0 to 1023. */
  readonly machine: number;
  /** The sequence number within the millisecond, from 0 to 4095. */
  readonly sequence: number;
}

const within = (value: number, below: number, field: string): void => {
  if (!(Number.isSafeInteger(value) && value >= 0 && value < below))
    throw new ConfigError(`snowflake.${field}`, value, `an integer from 0 to ${below - 1}`);
};

/**
 * Encodes the fields as a decimal Snowflake ID.
 * @throws ConfigError if a field is out of range.
 */
export function snowflakeId({ timestamp, machine, sequence }: SnowflakeFields): string {
  within(timestamp, LIFETIME_MS, 'timestamp');
  within(machine, MACHINES, 'machine');
  within(sequence, SEQUENCES, 'sequence');
  return ((BigInt(timestamp) << 22n) | (BigInt(machine) << 12n) | BigInt(sequence)).toString();
}

/**
 * Decodes a Snowflake ID into its fields.
 * @throws ConfigError if the ID is not a decimal number of at most 63 bits.
 */
export function snowflakeFields(id: string): SnowflakeFields {
  if (!/^\d{1,19}$/.test(id) || BigInt(id) >= 1n << 63n)
    throw new ConfigError('snowflake', id, 'a decimal number below 2^63');
  const bits = BigInt(id);
  return {
    timestamp: Number(bits >> 22n),
    machine: Number((bits >> 12n) & 1_023n),
    sequence: Number(bits & 4_095n),
  };
}

/** The timestamp and sequence number of the most recent ID. */
export interface SnowflakeClock {
  last: number;
  sequence: number;
}

/**
 * Advances `clock` to the next ID at `now` (milliseconds since the epoch). Returns true on success, `full` if all 4,096
 * IDs of this millisecond are used, or `back` if the clock has moved backwards.
 */
export function stepSnowflake(clock: SnowflakeClock, now: number): true | 'full' | 'back' {
  if (now < clock.last) return 'back';
  if (now > clock.last) {
    clock.last = now;
    clock.sequence = 0;
    return true;
  }
  if (clock.sequence >= SEQUENCES - 1) return 'full';
  clock.sequence++;
  return true;
}

/** Marks the millisecond `last` and all earlier ones as used up. */
export function skipTo(clock: SnowflakeClock, last: number): void {
  clock.last = last;
  clock.sequence = SEQUENCES - 1;
}
