/**
 * Back-of-the-envelope capacity estimates: request rate, storage and server count from the number of users. Each step
 * includes its formula. Numbers are rounded only for display.
 */
import { checkOptions, ConfigError, maths, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { availabilitySteps, type Measurement } from './availability-steps.ts';
import { readParts, type EstimatedCause, type EstimatedPart } from './parts.ts';
import {
  countText,
  DAY,
  rateText,
  readCount,
  readName,
  readRate,
  readShare,
  readSize,
  readTime,
  shareText,
  sizeText,
  timeText,
  YEAR,
  type Quantity,
} from './quantities.ts';
import { withReleasedName } from './step-names.ts';

/** A kind of data that users write and read, such as posts or photos. */
export interface EstimatedItem {
  /** The name that labels the item's steps. @defaultValue `'item'` */
  readonly name?: string;
  /** The write rate: a count per active user per day (`2`), or a total rate for all users (`500/min`). */
  readonly writes: Quantity;
  /**
   * The read rate, in the same form as `writes`.
   * @defaultValue `0`
   */
  readonly reads?: Quantity;
  /**
   * The size of one item.
   * @defaultValue `0`
   */
  readonly size?: Quantity;
  /**
   * The fraction of items that have this size, such as `90 %` if that many posts contain text.
   * @defaultValue `'100 %'`
   */
  readonly share?: Quantity;
}

export interface EstimateOptions {
  /**
   * The number of monthly users.
   * @defaultValue `0`
   */
  readonly users?: Quantity;
  /**
   * The fraction of monthly users who are active on a given day.
   * @defaultValue `'100 %'`
   */
  readonly active?: Quantity;
  /**
   * The ratio of the load in the busiest hour to the mean load.
   * @defaultValue `2`
   */
  readonly peak?: number;
  /** The kinds of data that users write and read. @defaultValue Load is not estimated. */
  readonly items?: readonly EstimatedItem[];
  /**
   * The retention period of the data.
   * @defaultValue `'5 years'`
   */
  readonly keep?: Quantity;
  /**
   * The yearly growth of the write volume, such as `30 %`.
   * @defaultValue `0`
   */
  readonly growth?: Quantity;
  /**
   * The replication factor: how many copies of the data are stored.
   * @defaultValue `3`
   */
  readonly replicas?: number;
  /**
   * The request rate that one server can sustain, such as `1k/s`.
   * @defaultValue The server count is not estimated.
   */
  readonly server?: Quantity;
  /**
   * The fraction of one day's reads that the cache should hold.
   * @defaultValue No cache.
   */
  readonly cache?: Quantity;
  /**
   * The components that must all be up to serve a request.
   * @defaultValue Availability is not estimated.
   */
  readonly parts?: readonly EstimatedPart[];
  /**
   * Common causes of failure, each of which takes down several components at once.
   * @defaultValue Components fail independently.
   */
  readonly causes?: readonly EstimatedCause[];
  /**
   * Simulates the components for this long, from 1 to 100 whole years, to measure their availability.
   * @defaultValue Availability is only calculated.
   */
  readonly measure?: Quantity;
  /**
   * The seed from which the simulated failures are generated.
   * @defaultValue `'estimate'`
   */
  readonly seed?: string;
}

const OPTIONS: OptionFields<EstimateOptions> = {
  users: true,
  active: true,
  peak: true,
  items: true,
  keep: true,
  growth: true,
  replicas: true,
  server: true,
  cache: true,
  parts: true,
  causes: true,
  measure: true,
  seed: true,
};
const ITEM: OptionFields<EstimatedItem> = {
  writes: 'a write count or rate',
  name: true,
  reads: true,
  size: true,
  share: true,
};

export interface EstimateStep {
  /** The stable name of the quantity. */
  readonly name: string;
  /** The name to display, if it differs from `name`. */
  readonly title?: string;
  /** The exact value in base units: a count, bytes, seconds, or one of these per second. */
  readonly value: number;
  /** The value, rounded and formatted with its unit. */
  readonly text: string;
  readonly formula: string;
  /**
   * The simulated result, if `measure` was given. `years` lists each year's downtime in seconds, in ascending order.
   */
  readonly measured?: { readonly value: number; readonly text: string; readonly years?: readonly number[] };
}

/**
 * Estimates request rate, storage, bandwidth, server count and availability from assumptions, and returns each step
 * with its formula.
 * @throws ConfigError if an option is invalid.
 */
export function estimate(options: EstimateOptions): readonly EstimateStep[] {
  checkOptions(options, OPTIONS, 'estimate');
  const { peak = 2, replicas = 3 } = options;
  const items = listOf(options.items, 'estimate.items');
  const parts = listOf(options.parts, 'estimate.parts');
  if (items.length + parts.length === 0)
    throw new ConfigError(
      'estimate',
      options,
      'items (to estimate load and storage) or parts (to estimate availability)',
    );
  numberWithin(peak, 'estimate.peak', { min: 1 });
  wholeNumber(replicas, 'estimate.replicas');
  const system = readParts(parts, listOf(options.causes, 'estimate.causes'));
  return [
    ...(items.length === 0 ? [] : loadOf(options, items).steps),
    ...availabilitySteps(system, measurementOf(options, parts.length)),
  ].map(withReleasedName);
}

/** The client workload in the busiest hour. */
export interface EstimatedLoad {
  /** The number of requests per second, for `openLoop`. */
  readonly rate: number;
  /** The fraction of requests that are reads, for `requestMix`. */
  readonly reads: number;
}

/**
 * Returns the peak workload that follows from the assumptions.
 * @throws ConfigError if an option is invalid.
 */
export function estimatedLoad(options: EstimateOptions): EstimatedLoad {
  checkOptions(options, OPTIONS, 'estimate');
  const peak = numberWithin(options.peak ?? 2, 'estimate.peak', { min: 1 });
  const { reads, writes } = loadOf(options, listOf(options.items, 'estimate.items')).sum;
  if (reads + writes === 0)
    throw new ConfigError('estimate.items', options.items, 'at least one item with writes or reads');
  return { rate: (reads + writes) * peak, reads: reads / (reads + writes) };
}

function measurementOf({ measure, seed = 'estimate' }: EstimateOptions, parts: number): Measurement | undefined {
  if (measure === undefined) return undefined;
  if (parts === 0)
    throw new ConfigError('estimate.measure', measure, 'parts to simulate: add parts, or remove measure');
  if (typeof seed !== 'string' || seed === '') throw new ConfigError('estimate.seed', seed, 'a non-empty string');
  const years = readTime(measure, 'estimate.measure') / YEAR;
  if (Number.isInteger(years) && years >= 1 && years <= 100) return { years, seed };
  throw new ConfigError('estimate.measure', measure, 'a whole number of years from 1 to 100, such as 100 years');
}

/** Validates a list of objects, because options that come from a file can have any type. */
function listOf<T>(value: readonly T[] | undefined, field: string): readonly T[] {
  if (value === undefined) return [];
  if (Array.isArray(value) && value.every((one) => typeof one === 'object' && one !== null)) return value;
  throw new ConfigError(field, value, 'a list of objects');
}

/** The totals over all items. All are per second, except `bytes`, which is the amount stored per day. */
interface Sum {
  writes: number;
  reads: number;
  bytes: number;
  readBytes: number;
}

/** Records a step and returns its value. */
type Note = (name: string, value: number, textOf: (value: number) => string, formula: string) => number;

function loadOf(options: EstimateOptions, items: readonly EstimatedItem[]): { steps: EstimateStep[]; sum: Sum } {
  const steps: EstimateStep[] = [];
  const note: Note = (name, value, textOf, formula) => {
    if (!Number.isFinite(value))
      throw new ConfigError(`estimate: ${name}`, value, `a finite result of ${formula}: lower the assumptions`);
    steps.push({ name, value, text: textOf(value), formula });
    return value;
  };
  const users = readCount(options.users ?? 0, 'estimate.users');
  const share = readShare(options.active ?? 1, 'estimate.active');
  const daily =
    users === 0 ? 0 : note('daily active users', users * share, countText, `${countText(users)} × ${shareText(share)}`);
  const sum: Sum = { writes: 0, reads: 0, bytes: 0, readBytes: 0 };
  for (const [i, item] of items.entries()) addItem(sum, item, { daily, field: `estimate.items[${i}]`, note });
  noteTotals(sum, options, note);
  return { steps, sum };
}

function addItem(
  sum: Sum,
  item: EstimatedItem,
  { daily, field, note }: { readonly daily: number; readonly field: string; readonly note: Note },
): void {
  checkOptions(item, ITEM, field);
  const { size = 0, share = 1 } = item;
  const name = readName(item.name, `${field}.name`, 'item');
  const perSecond = (what: 'writes' | 'reads'): number => {
    const given = item[what] ?? 0;
    if (typeof given === 'string' && given.includes('/'))
      return note(`${name}: ${what}`, readRate(given, `${field}.${what}`), rateText, `${given} for all users combined`);
    const each = readCount(given, `${field}.${what}`);
    if (each === 0) return 0;
    if (daily === 0)
      throw new ConfigError(
        `${field}.${what}`,
        given,
        'a rate such as 500/min, because the number of users is not given',
      );
    const formula = `${countText(daily)} × ${countText(each)} ÷ 86,400 s`;
    return note(`${name}: ${what}`, (daily * each) / DAY, rateText, formula);
  };
  const writes = perSecond('writes');
  const reads = perSecond('reads');
  const bytes = readSize(size, `${field}.size`);
  const kept = readShare(share, `${field}.share`);
  sum.writes += writes;
  sum.reads += reads;
  sum.readBytes += reads * kept * bytes;
  if (bytes === 0) return;
  const some = kept === 1 ? '' : ` × ${shareText(kept)}`;
  const formula = `${countText(writes * DAY)} per day${some} × ${sizeText(bytes)}`;
  sum.bytes += note(`${name}: written per day`, writes * kept * bytes * DAY, sizeText, formula);
}

function noteTotals({ writes, reads, bytes, readBytes }: Sum, options: EstimateOptions, note: Note): void {
  const { peak = 2, cache, server } = options;
  const bandwidthText = (value: number): string => `${sizeText(value)}/s`;
  const both = `(${rateText(writes)} + ${rateText(reads)})`;
  const requests = note('peak request rate', (writes + reads) * peak, rateText, `${both} × ${peak}`);
  if (bytes > 0) noteStorage(bytes, options, note);
  if (bytes > 0) note('bandwidth in', (bytes / DAY) * peak, bandwidthText, `${sizeText(bytes)} ÷ 86,400 s × ${peak}`);
  if (readBytes > 0) note('bandwidth out', readBytes * peak, bandwidthText, `bytes read per second × ${peak}`);
  if (cache !== undefined) {
    const cached = readShare(cache, 'estimate.cache');
    const aDay = readBytes * DAY;
    note('cache', aDay * cached, sizeText, `${shareText(cached)} of ${sizeText(aDay)} read per day`);
  }
  if (server === undefined) return;
  const capacity = readRate(server, 'estimate.server');
  if (capacity === 0) throw new ConfigError('estimate.server', server, 'a rate above 0');
  note(
    'servers',
    Math.ceil(requests / capacity),
    countText,
    `${rateText(requests)} ÷ ${rateText(capacity)}, rounded up`,
  );
}

function noteStorage(bytes: number, { growth = 0, keep = '5 years', replicas = 3 }: EstimateOptions, note: Note): void {
  const more = readShare(growth, 'estimate.growth', 100);
  const years = readTime(keep, 'estimate.keep') / YEAR;
  // The first year has today's volume, and each later year grows by the given rate. Sum the whole years and the
  // fraction of the last one.
  const last = maths.pow(1 + more, Math.floor(years));
  const grown = more === 0 ? years : (last - 1) / more + last * (years % 1);
  const growing = more === 0 ? '' : `, growing ${shareText(more)} per year`;
  const formula = `${sizeText(bytes)} per day for ${timeText(years * YEAR)}${growing}`;
  const stored = note('stored', bytes * 365 * grown, sizeText, formula);
  note('stored with replication', stored * replicas, sizeText, `${sizeText(stored)} × ${replicas}`);
}
