/**
 * Back-of-the-envelope numbers: what so many users come to in requests, bytes and machines. Each step says how it was made; numbers are rounded only when they
 * are shown.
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

/** Something that users write and read: posts, photos. */
export interface EstimatedItem {
  readonly name?: string;
  /** Of each active user a day (`2`), or of all together (`500/min`). */
  readonly writes: Quantity;
  /** The same. Default 0. */
  readonly reads?: Quantity;
  /** Of one. Default 0. */
  readonly size?: Quantity;
  /** How many of them have this size, such as `90 %` of the posts that have text. Default all. */
  readonly share?: Quantity;
}

export interface EstimateOptions {
  /** Users a month. Default 0. */
  readonly users?: Quantity;
  /** Share of them that comes each day. Default all. */
  readonly active?: Quantity;
  /** By which the busiest hour exceeds the mean. Default 2. */
  readonly peak?: number;
  readonly items?: readonly EstimatedItem[];
  /** How long things are kept. Default 5 years. */
  readonly keep?: Quantity;
  /** More written each year: `30 %`. Default 0. */
  readonly growth?: Quantity;
  /** Copies of everything. Default 3. */
  readonly replicas?: number;
  /** Requests that one server bears: `1k/s`. Default: servers are not counted. */
  readonly server?: Quantity;
  /** Share of what is read in a day that is to be in memory. Default: no cache. */
  readonly cache?: Quantity;
  /** What is all needed for an answer. Default: availability is not asked for. */
  readonly parts?: readonly EstimatedPart[];
  /** What takes several parts at once. Default: they fail independently. */
  readonly causes?: readonly EstimatedCause[];
  /** So long a system with these parts runs, to see what it really has: 1 to 100 years. Default: it is only reckoned. */
  readonly measure?: Quantity;
  /** From which its failures derive. Default `estimate`. */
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
  writes: 'how many are written',
  name: true,
  reads: true,
  size: true,
  share: true,
};

export interface EstimateStep {
  readonly name: string;
  /** In users, bytes, seconds, or a second of them. */
  readonly value: number;
  /** Rounded. */
  readonly text: string;
  readonly formula: string;
  /** What a run had, when one was asked for; `years`: seconds away in each, the best first. */
  readonly measured?: { readonly value: number; readonly text: string; readonly years?: readonly number[] };
}

/** Throws ConfigError naming the field. */
export function estimate(options: EstimateOptions): readonly EstimateStep[] {
  checkOptions(options, OPTIONS, 'estimate');
  const { peak = 2, replicas = 3 } = options;
  const items = listOf(options.items, 'estimate.items');
  const parts = listOf(options.parts, 'estimate.parts');
  if (items.length + parts.length === 0)
    throw new ConfigError('estimate', options, 'items that are written, or parts whose availability counts');
  numberWithin(peak, 'estimate.peak', { least: 1 });
  wholeNumber(replicas, 'estimate.replicas');
  const system = readParts(parts, listOf(options.causes, 'estimate.causes'));
  return [
    ...(items.length === 0 ? [] : loadOf(options, items).steps),
    ...availabilitySteps(system, measurementOf(options, parts.length)),
  ];
}

/** What clients ask in the busiest hour. */
export interface EstimatedLoad {
  /** Requests a second, for `openLoop`. */
  readonly rate: number;
  /** Share of them that read, for `asks`. */
  readonly reads: number;
}

/** The workload that the assumptions come to. Throws ConfigError naming the field. */
export function estimatedLoad(options: EstimateOptions): EstimatedLoad {
  checkOptions(options, OPTIONS, 'estimate');
  const peak = numberWithin(options.peak ?? 2, 'estimate.peak', { least: 1 });
  const { reads, writes } = loadOf(options, listOf(options.items, 'estimate.items')).sum;
  if (reads + writes === 0) throw new ConfigError('estimate.items', options.items, 'something that is written or read');
  return { rate: (reads + writes) * peak, reads: reads / (reads + writes) };
}

function measurementOf({ measure, seed = 'estimate' }: EstimateOptions, parts: number): Measurement | undefined {
  if (measure === undefined) return undefined;
  if (parts === 0) throw new ConfigError('estimate.measure', measure, 'parts that can be measured');
  if (typeof seed !== 'string' || seed === '') throw new ConfigError('estimate.seed', seed, 'a text');
  const years = readTime(measure, 'estimate.measure') / YEAR;
  if (Number.isInteger(years) && years >= 1 && years <= 100) return { years, seed };
  throw new ConfigError('estimate.measure', measure, 'whole years, 1 to 100, such as 100 years');
}

/** A file can hold anything. */
function listOf<T>(value: readonly T[] | undefined, field: string): readonly T[] {
  if (value === undefined) return [];
  if (Array.isArray(value) && value.every((one) => typeof one === 'object' && one !== null)) return value;
  throw new ConfigError(field, value, 'a list, each with its fields by name');
}

/** What all items come to: a second, but for `bytes`, which are kept each day. */
interface Sum {
  writes: number;
  reads: number;
  bytes: number;
  readBytes: number;
}

/** Notes a step and gives its value back. */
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
    users === 0 ? 0 : note('active users a day', users * share, countText, `${countText(users)} × ${shareText(share)}`);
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
      return note(`${name}: ${what}`, readRate(given, `${field}.${what}`), rateText, `${given} of all users together`);
    const each = readCount(given, `${field}.${what}`);
    if (each === 0) return 0;
    if (daily === 0)
      throw new ConfigError(`${field}.${what}`, given, 'a rate such as 500/min, since there are no users');
    const formula = `${countText(daily)} × ${countText(each)} ÷ 86,400 s`;
    return note(`${name}: ${what}`, (daily * each) / DAY, rateText, formula);
  };
  const [writes, reads] = [perSecond('writes'), perSecond('reads')];
  const [bytes, kept] = [readSize(size, `${field}.size`), readShare(share, `${field}.share`)];
  sum.writes += writes;
  sum.reads += reads;
  sum.readBytes += reads * kept * bytes;
  if (bytes === 0) return;
  const some = kept === 1 ? '' : ` × ${shareText(kept)}`;
  const formula = `${countText(writes * DAY)} a day${some} × ${sizeText(bytes)}`;
  sum.bytes += note(`${name}: written a day`, writes * kept * bytes * DAY, sizeText, formula);
}

function noteTotals({ writes, reads, bytes, readBytes }: Sum, options: EstimateOptions, note: Note): void {
  const { peak = 2, cache, server } = options;
  const bandwidthText = (value: number): string => `${sizeText(value)}/s`;
  const both = `(${rateText(writes)} + ${rateText(reads)})`;
  const requests = note('requests at the peak', (writes + reads) * peak, rateText, `${both} × ${peak}`);
  if (bytes > 0) noteStorage(bytes, options, note);
  if (bytes > 0) note('bandwidth in', (bytes / DAY) * peak, bandwidthText, `${sizeText(bytes)} ÷ 86,400 s × ${peak}`);
  if (readBytes > 0) note('bandwidth out', readBytes * peak, bandwidthText, `what is read each second × ${peak}`);
  if (cache !== undefined) {
    const cached = readShare(cache, 'estimate.cache');
    const aDay = readBytes * DAY;
    note('cache', aDay * cached, sizeText, `${shareText(cached)} of ${sizeText(aDay)} that are read in a day`);
  }
  if (server === undefined) return;
  const bears = readRate(server, 'estimate.server');
  if (bears === 0) throw new ConfigError('estimate.server', server, 'a rate above 0');
  note('servers', Math.ceil(requests / bears), countText, `${rateText(requests)} ÷ ${rateText(bears)}, rounded up`);
}

function noteStorage(bytes: number, { growth = 0, keep = '5 years', replicas = 3 }: EstimateOptions, note: Note): void {
  const more = readShare(growth, 'estimate.growth', 100);
  const years = readTime(keep, 'estimate.keep') / YEAR;
  // The first year is as today, and each later one so much larger: the whole ones, and the part of the last.
  const last = maths.pow(1 + more, Math.floor(years));
  const grown = more === 0 ? years : (last - 1) / more + last * (years % 1);
  const growing = more === 0 ? '' : `, ${shareText(more)} more each year`;
  const formula = `${sizeText(bytes)} a day for ${timeText(years * YEAR)}${growing}`;
  const stored = note('stored', bytes * 365 * grown, sizeText, formula);
  note('stored with all copies', stored * replicas, sizeText, `${sizeText(stored)} × ${replicas}`);
}
