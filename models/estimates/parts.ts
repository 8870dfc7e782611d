/** The parts whose availability counts, and causes that take several of them: as people write them, and read. */
import { checkOptions, ConfigError, nearest, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { repaired } from './availability.ts';
import { readName, readShare, readTime, timeText, type Quantity } from './quantities.ts';

/** How often something fails, and for how long: a share such as `99.9 %`, or how long it runs. */
interface Failing {
  readonly name?: string;
  /** Of one. Default: what `mtbf` and `mttr` come to. */
  readonly availability?: Quantity;
  /** Mean time from a repair to the next failure, such as `1000 h`. Default: what `availability` and `mttr` come to. */
  readonly mtbf?: Quantity;
  /** Mean time to repair, until somebody has noticed included. Default 1 hour. */
  readonly mttr?: Quantity;
}

/** A part of the system, or several alike. */
export interface EstimatedPart extends Failing {
  /** Default 1. */
  readonly count?: number;
  /** How many have to be up. Default 1. */
  readonly needed?: number;
  /** Until a spare one has taken over from one that fails. Default 0. */
  readonly failover?: Quantity;
}

/** What several parts depend on: a zone, a rack, a switch, a release. */
export interface EstimatedCause extends Failing {
  /** What is down with it, by name: all of a part (`web`), or one of them (`web.1`). */
  readonly takes: readonly string[];
}

const PART: OptionFields<EstimatedPart> = {
  name: true,
  availability: true,
  mtbf: true,
  mttr: true,
  count: true,
  needed: true,
  failover: true,
};
const CAUSE: OptionFields<EstimatedCause> = {
  takes: 'a list of parts that are down with it, such as [web.1, database.1]',
  name: true,
  availability: true,
  mtbf: true,
  mttr: true,
};

/** Seconds and shares. */
interface Failure {
  readonly name: string;
  readonly share: number;
  /** Infinity: it never fails. */
  readonly mtbf: number;
  readonly mttr: number;
  /** Where the share is from. */
  readonly formula: string;
}

export interface Part extends Failure {
  readonly count: number;
  readonly needed: number;
  readonly failover: number;
}

export interface Cause extends Failure {
  /** By part, then by copy. */
  readonly takes: readonly (readonly boolean[])[];
}

export interface PartsAndCauses {
  readonly parts: readonly Part[];
  readonly causes: readonly Cause[];
}

/** What goes wrong together is reckoned for each combination of causes. */
const MOST_CAUSES = 12;
const MAX_INSTANCES = 100_000;

/** Throws ConfigError naming the field. */
export function readParts(parts: readonly EstimatedPart[], causes: readonly EstimatedCause[]): PartsAndCauses {
  const read = parts.map((part, i) => partFrom(part, `estimate.parts[${i}]`));
  const instances = read.reduce((sum, { count }) => sum + count, 0);
  if (instances > MAX_INSTANCES) throw new ConfigError('estimate.parts', instances, 'at most 100,000 instances in all');
  if (causes.length > MOST_CAUSES)
    throw new ConfigError('estimate.causes', causes.length, `at most ${MOST_CAUSES} causes`);
  return { parts: read, causes: causes.map((cause, i) => causeFrom(cause, read, `estimate.causes[${i}]`)) };
}

function partFrom(part: EstimatedPart, field: string): Part {
  checkOptions(part, PART, field);
  const { count = 1, needed = 1, failover = 0 } = part;
  wholeNumber(count, `${field}.count`, { most: 1_000 });
  wholeNumber(needed, `${field}.needed`);
  if (needed > count) throw new ConfigError(`${field}.needed`, needed, `at most its count, which is ${count}`);
  return { ...failureOf(part, 'part', field), count, needed, failover: readTime(failover, `${field}.failover`) };
}

function failureOf({ name, availability, mtbf, mttr = '1 h' }: Failing, what: string, field: string): Failure {
  const repair = readTime(mttr, `${field}.mttr`);
  const common = { name: readName(name, `${field}.name`, what), mttr: repair };
  if (mtbf === undefined) {
    if (availability === undefined)
      throw new ConfigError(`${field}.availability`, availability, 'a share such as 99.9 %, or mtbf, such as 1000 h');
    const share = readShare(availability, `${field}.availability`);
    if (repair === 0 && share < 1)
      throw new ConfigError(`${field}.mttr`, mttr, 'a time above 0: what is repaired at once is always available');
    const lives = share === 1 ? Infinity : (repair * share) / (1 - share);
    return { ...common, share, mtbf: lives, formula: String(availability) };
  }
  if (availability !== undefined)
    throw new ConfigError(`${field}.availability`, availability, 'either that or mtbf, which says how available it is');
  const lives = readTime(mtbf, `${field}.mtbf`);
  if (lives === 0) throw new ConfigError(`${field}.mtbf`, mtbf, 'a time above 0, such as 1000 h');
  const formula = `${timeText(lives)} ÷ (${timeText(lives)} + ${timeText(repair)})`;
  return { ...common, share: repaired({ mtbf: lives, mttr: repair }), mtbf: lives, formula };
}

function causeFrom(cause: EstimatedCause, parts: readonly Part[], field: string): Cause {
  checkOptions(cause, CAUSE, field);
  const known = parts.flatMap(({ name, count }) => [
    name,
    ...(count === 1 ? [] : Array.from({ length: count }, (_, copy) => `${name}.${copy + 1}`)),
  ]);
  const listed = cause.takes.map((taken, i) => readName(taken, `${field}.takes[${i}]`, ''));
  for (const [i, taken] of listed.entries()) {
    if (known.includes(taken)) continue;
    const near = nearest(taken, known);
    const names = parts.map(({ name }) => name).join(', ');
    const meant = near === undefined ? '' : `; did you mean ${near}?`;
    throw new ConfigError(`${field}.takes[${i}]`, taken, `a part (${names}) or one of its copies${meant}`);
  }
  const takes = parts.map(({ name, count }) =>
    Array.from({ length: count }, (_, copy) => [name, `${name}.${copy + 1}`].some((taken) => listed.includes(taken))),
  );
  return { ...failureOf(cause, 'cause', field), takes };
}
