/** Parses the components and the common causes of failure in an availability estimate. */
import { checkOptions, ConfigError, nearest, wholeNumber, type OptionFields } from '../../sim/internal.ts';
import { repaired } from './availability.ts';
import { readName, readShare, readTime, timeText, type Quantity } from './quantities.ts';

/** Describes how often something fails and for how long, either as an availability such as `99.9 %` or as an MTBF. */
interface Failing {
  /** The name that labels its steps and that `takes` refers to. @defaultValue `'part'` or `'cause'`. */
  readonly name?: string;
  /**
   * The availability of one instance.
   * @defaultValue Calculated from `mtbf` and `mttr`.
   */
  readonly availability?: Quantity;
  /**
   * The mean time from a repair to the next failure, such as `1000 h`.
   * @defaultValue Calculated from `availability` and `mttr`.
   */
  readonly mtbf?: Quantity;
  /**
   * The mean time to repair, including the time to detect the failure.
   * @defaultValue `'1 h'`
   */
  readonly mttr?: Quantity;
}

/** A component of the system, with one or more identical instances. */
export interface EstimatedPart extends Failing {
  /**
   * The number of instances.
   * @defaultValue `1`
   */
  readonly count?: number;
  /**
   * The number of instances that must be up.
   * @defaultValue `1`
   */
  readonly needed?: number;
  /**
   * The time that a spare instance needs to take over from a failed one.
   * @defaultValue `0`
   */
  readonly failover?: Quantity;
}

/** A common cause of failure: something that several components depend on, such as a zone, rack, switch or release. */
export interface EstimatedCause extends Failing {
  /** The names of the components (`web`) or single instances (`web.1`) that go down with this cause. */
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
  takes: 'a list of components that go down with it, such as [web.1, database.1]',
  name: true,
  availability: true,
  mtbf: true,
  mttr: true,
};

/** Parsed failure parameters. Times are in seconds, and `share` is the availability. */
interface Failure {
  readonly name: string;
  readonly share: number;
  /** Infinity if it never fails. */
  readonly mtbf: number;
  readonly mttr: number;
  /** The formula from which the availability was calculated. */
  readonly formula: string;
}

export interface Part extends Failure {
  readonly count: number;
  readonly needed: number;
  readonly failover: number;
}

export interface Cause extends Failure {
  /** Whether the cause takes down an instance, indexed by component and then by instance. */
  readonly takes: readonly (readonly boolean[])[];
}

export interface PartsAndCauses {
  readonly parts: readonly Part[];
  readonly causes: readonly Cause[];
}

/** The number of causes is limited because availability is calculated for every combination of them. */
const MAX_CAUSES = 12;
const MAX_INSTANCES = 100_000;

/**
 * Parses and validates components and causes.
 * @throws ConfigError if a field is invalid.
 */
export function readParts(parts: readonly EstimatedPart[], causes: readonly EstimatedCause[]): PartsAndCauses {
  const read = parts.map((part, i) => partFrom(part, `estimate.parts[${i}]`));
  const instances = read.reduce((sum, { count }) => sum + count, 0);
  if (instances > MAX_INSTANCES)
    throw new ConfigError('estimate.parts', instances, 'at most 100,000 instances in total');
  if (causes.length > MAX_CAUSES)
    throw new ConfigError('estimate.causes', causes.length, `at most ${MAX_CAUSES} causes`);
  return { parts: read, causes: causes.map((cause, i) => causeFrom(cause, read, `estimate.causes[${i}]`)) };
}

function partFrom(part: EstimatedPart, field: string): Part {
  checkOptions(part, PART, field);
  const { count = 1, needed = 1, failover = 0 } = part;
  wholeNumber(count, `${field}.count`, { max: 1_000 });
  wholeNumber(needed, `${field}.needed`);
  if (needed > count) throw new ConfigError(`${field}.needed`, needed, `at most its count, which is ${count}`);
  return { ...failureOf(part, 'part', field), count, needed, failover: readTime(failover, `${field}.failover`) };
}

function failureOf({ name, availability, mtbf, mttr = '1 h' }: Failing, what: string, field: string): Failure {
  const repair = readTime(mttr, `${field}.mttr`);
  const common = { name: readName(name, `${field}.name`, what), mttr: repair };
  if (mtbf === undefined) {
    if (availability === undefined)
      throw new ConfigError(
        `${field}.availability`,
        availability,
        'a percentage such as 99.9 %, or an mtbf such as 1000 h',
      );
    const share = readShare(availability, `${field}.availability`);
    if (repair === 0 && share < 1)
      throw new ConfigError(
        `${field}.mttr`,
        mttr,
        'a time above 0, because a component that is repaired instantly is always available',
      );
    const lives = share === 1 ? Infinity : (repair * share) / (1 - share);
    return { ...common, share, mtbf: lives, formula: String(availability) };
  }
  if (availability !== undefined)
    throw new ConfigError(`${field}.availability`, availability, 'either availability or mtbf, but not both');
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
    throw new ConfigError(`${field}.takes[${i}]`, taken, `a component (${names}) or one of its instances${meant}`);
  }
  const takes = parts.map(({ name, count }) =>
    Array.from({ length: count }, (_, copy) => [name, `${name}.${copy + 1}`].some((taken) => listed.includes(taken))),
  );
  return { ...failureOf(cause, 'cause', field), takes };
}
