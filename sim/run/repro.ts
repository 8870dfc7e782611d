/**
 * Repro files. A repro holds everything needed to repeat a run and to check that the result is unchanged. It contains
 * the full fault schedule, because a schedule reproduces a bug more reliably than the seed that generated it.
 */
import * as v from 'valibot';
import { recordOf } from '../base/record-schema.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { checkIdOf, isCheckNamed } from '../check/core/check-id.ts';
import { parseSchedule } from '../faults/core/schedule.ts';
import type { SameFields } from '../faults/schemas/same-type.ts';
import type { Streams } from '../random/seed-key.ts';
import type { RunResult } from './result.ts';
import { run, type RunOptions } from './run.ts';
import type { Scenario } from './scenario.ts';
import { replayOrder, orderRules, type Director, type OrderOptions } from '../world/director.ts';
import { VERSION } from './version.ts';
import type { OperationLimits } from '../world/operation-limits.ts';

/** Version 1 (engine 0.1.0) has no `streams` field, and implies `streams: 1`. */
const REPRO_SCHEMA_VERSION = 2;

/** Everything needed to reproduce a run, as plain data. */
export type Repro = {
  schemaVersion: 1 | typeof REPRO_SCHEMA_VERSION;
  /** The scenario's name. */
  scenario: string;
  /**
   * The path of the scenario file, unless the scenario is bundled. It is relative to the repro and uses `/` as its
   * separator.
   */
  file?: string | undefined;
  /** The path of the scenario file as it was given on the command line. */
  given?: string | undefined;
  params: { [name: string]: unknown };
  seed: string;
  /** The version of the algorithm that derives random streams from the seed. It is 1 for a version 1 repro. */
  streams?: Streams | undefined;
  /** Set if Node programs run as version 0.2.0 documented. A repro of engine 0.2.0 implies it. */
  legacyPrograms?: true | undefined;
  /** The fault schedule, as JSON. */
  schedule: unknown[];
  /** Set if network latencies were fixed at their means. */
  noise?: 'nominal' | undefined;
  /** The limits on client operations, if any. */
  limited?: ReproLimits | undefined;
  /** The time from which liveness is required, in µs, if it is not the time at which the last fault healed. */
  owedFrom?: number | undefined;
  /** The event order that a director chose, if there was one. */
  order?: ReproOrder | undefined;
  status: 'held' | 'violated' | 'undecided';
  /** The sorted ids of the violated checks. A title is a valid id too. */
  violated: string[];
  /** The number of operations that clients started. */
  operations: number;
  /** The digest of the whole run, as 16 hexadecimal digits. */
  digest: string;
  /** The version of the engine that recorded the run. */
  engine: string;
  /** The digest of the scenario's code, if it came from a file. */
  code?: string | undefined;
  /** Other inputs of the run, such as program files, each with its version or digest. */
  uses?: { [name: string]: string } | undefined;
};

type ReproLimits = {
  /** No operation starts at or after this time, in µs. */
  before?: number | undefined;
  /** The maximum number of operations for each client, by name. */
  perClient?: { [client: string]: number } | undefined;
};

/** The director's rules (see `OrderRules`), and its decisions. */
type ReproOrder = {
  timers: 'clock' | 'node' | 'any';
  latency: { atLeast: number; atMost?: number | undefined };
  drops: number;
  duplicates: number;
  choices: number;
  /** The index of the alternative chosen at each decision. Trailing zeros are omitted. */
  taken: number[];
};

const text = v.pipe(v.string(), v.minLength(1));
const wholeNumber = v.pipe(v.number(), v.integer(), v.minValue(0));

const schema = v.strictObject({
  schemaVersion: v.picklist([1, REPRO_SCHEMA_VERSION]),
  scenario: text,
  file: v.optional(text),
  given: v.optional(text),
  params: recordOf(v.unknown()),
  seed: text,
  streams: v.optional(v.picklist([1, 2])),
  legacyPrograms: v.optional(v.literal(true)),
  schedule: v.array(v.unknown()),
  noise: v.optional(v.literal('nominal')),
  limited: v.optional(
    v.strictObject({
      before: v.optional(wholeNumber),
      perClient: v.optional(recordOf(wholeNumber)),
    }),
  ),
  owedFrom: v.optional(wholeNumber),
  order: v.optional(
    v.strictObject({
      timers: v.picklist(['clock', 'node', 'any']),
      latency: v.strictObject({ atLeast: wholeNumber, atMost: v.optional(wholeNumber) }),
      drops: wholeNumber,
      duplicates: wholeNumber,
      choices: wholeNumber,
      taken: v.array(wholeNumber),
    }),
  ),
  status: v.picklist(['held', 'violated', 'undecided']),
  violated: v.array(v.string()),
  operations: wholeNumber,
  digest: v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/, '16 hexadecimal digits')),
  engine: v.string(),
  code: v.optional(v.string()),
  uses: v.optional(recordOf(v.string())),
});

const violatedIn = (result: RunResult): string[] =>
  result.verdicts
    .filter((verdict) => verdict.status === 'violated')
    .map(checkIdOf)
    .sort();

/** The origin of a scenario that is not bundled. See the fields of `Repro` with the same names. */
export interface ReproSource {
  readonly file?: string | undefined;
  readonly given?: string | undefined;
  readonly code?: string | undefined;
}

const REPRO_SOURCE: OptionFields<ReproSource> = { file: true, given: true, code: true };

/** Creates a repro from the result of a run. */
export function reproOf(result: RunResult, source: ReproSource = {}): Repro {
  checkOptions(source, REPRO_SOURCE, 'reproOf');
  return {
    schemaVersion: REPRO_SCHEMA_VERSION,
    scenario: result.scenario,
    ...(source.file === undefined ? {} : { file: source.file }),
    ...(source.given === undefined ? {} : { given: source.given }),
    params: result.params,
    seed: result.seed,
    streams: result.streams ?? 2,
    ...(result.legacyPrograms && { legacyPrograms: true }),
    schedule: [...result.schedule],
    ...(result.noise === undefined ? {} : { noise: result.noise }),
    ...(result.limited === undefined ? {} : { limited: result.limited }),
    ...(result.owedFrom === undefined ? {} : { owedFrom: result.owedFrom }),
    ...(result.order === undefined ? {} : { order: { ...result.order, taken: [...result.order.taken] } }),
    status: result.status,
    violated: violatedIn(result),
    operations: result.tallies?.reduce((sum, { count }) => sum + count, 0) ?? result.operations.length,
    digest: result.digest,
    engine: result.version,
    ...(source.code === undefined ? {} : { code: source.code }),
    ...(result.uses === undefined ? {} : { uses: result.uses }),
  };
}

function expectedBy(issue: v.BaseIssue<unknown>): string {
  if (issue.type === 'regex') return issue.message;
  if (v.getDotPath(issue) === 'schemaVersion')
    return `${REPRO_SCHEMA_VERSION} or 1, the versions that this engine (${VERSION}) reads`;
  if (issue.type !== 'strict_object') return issue.expected ?? issue.message;
  return issue.expected === 'never'
    ? `one of the fields ${Object.keys(schema.entries).join(', ')}`
    : 'a value for this required field';
}

/** Returns the streams version of a repro. A version 1 repro does not record it. */
const streamsOf = ({ schemaVersion, streams }: Pick<Repro, 'schemaVersion' | 'streams'>): Streams =>
  streams ?? (schemaVersion === 1 ? 1 : 2);

const legacyOf = ({ legacyPrograms, engine, uses }: Repro): { legacyPrograms?: true } =>
  legacyPrograms === true || (engine === '0.2.0' && uses?.['Node'] !== undefined) ? { legacyPrograms: true } : {};

/**
 * Parses a repro of any schema version and upgrades it to the current one.
 * @throws ConfigError if a field is invalid.
 */
export function parseRepro(value: unknown, where = 'repro'): Repro {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ConfigError(where, value, 'a repro: an object with scenario, seed, schedule and more');
  }
  const parsed = v.safeParse(schema, value);
  if (!parsed.success) {
    const issue = parsed.issues[0];
    const path = v.getDotPath(issue);
    throw new ConfigError(
      path === null ? where : `${where}.${path}`,
      issue.path?.at(-1)?.value ?? issue.input,
      expectedBy(issue),
    );
  }
  const { status, violated } = parsed.output;
  if ((status === 'violated') !== violated.length > 0)
    throw new ConfigError(
      `${where}.violated`,
      violated,
      status === 'violated' ? 'the ids of the violated checks' : `none, as status is ${status}`,
    );
  try {
    parseSchedule(parsed.output.schedule);
  } catch (error) {
    if (error instanceof ConfigError) error.message = `${where}: ${error.message}`;
    throw error;
  }
  const repro = parsed.output satisfies SameFields<Repro, typeof parsed.output>;
  return { ...repro, schemaVersion: REPRO_SCHEMA_VERSION, streams: streamsOf(repro), ...legacyOf(repro) };
}

/**
 * Returns the run options of a result or repro other than seed, parameters and faults. Pass them to `run` to repeat the
 * run.
 */
export function replayOptionsOf({
  noise,
  streams,
  legacyPrograms,
  limited,
  owedFrom,
  order,
}: Pick<Repro, 'noise' | 'streams' | 'legacyPrograms' | 'limited' | 'owedFrom' | 'order'>): Pick<
  RunOptions,
  'noise' | 'streams' | 'legacyPrograms' | 'operations' | 'owedFrom' | 'director'
> {
  const operations: OperationLimits | undefined = limited && {
    ...(limited.before === undefined ? {} : { before: limited.before }),
    ...(limited.perClient === undefined ? {} : { perClient: limited.perClient }),
  };
  return {
    ...(noise === undefined ? {} : { noise }),
    ...(streams === undefined ? {} : { streams }),
    ...(legacyPrograms && { legacyPrograms }),
    ...(operations === undefined ? {} : { operations }),
    ...(owedFrom === undefined ? {} : { owedFrom }),
    ...(order === undefined ? {} : { director: directorOf(order) }),
  };
}

function directorOf(order: NonNullable<Repro['order']>, options: { readonly lenient?: boolean } = {}): Director {
  const { taken, ...rules } = order;
  return replayOrder({ ...orderRules(rules as OrderOptions), taken }, options);
}

/** The result of comparing a replay with its repro. */
export type ReplayOutcome = 'identical' | 'same verdict, different trace' | 'passes now' | 'another failure';

/** The result of `replay`. */
export interface Replay {
  readonly outcome: ReplayOutcome;
  readonly result: RunResult;
}

const REPLAY_OPTIONS: OptionFields<Pick<RunOptions, 'record' | 'limits'>> = { record: true, limits: true };

/**
 * Runs a repro again and reports whether the outcome has changed. If the design has changed and a recorded ordering
 * choice is no longer available, the default choice is used.
 */
export function replay(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'record' | 'limits'> = {}): Replay {
  checkOptions(options, REPLAY_OPTIONS, 'replay');
  const faults = parseSchedule(repro.schedule);
  const { order, seed, params } = repro;
  const director = order === undefined ? {} : { director: directorOf(order, { lenient: true }) };
  const result = run(scenario, {
    ...options,
    ...replayOptionsOf(repro),
    streams: streamsOf(repro),
    ...legacyOf(repro),
    ...director,
    seed,
    params,
    faults,
  });
  if (hasSameVerdict(result, repro)) {
    return { outcome: result.digest === repro.digest ? 'identical' : 'same verdict, different trace', result };
  }
  return { outcome: result.status === 'held' ? 'passes now' : 'another failure', result };
}

function hasSameVerdict({ verdicts, status, notApplicable = [] }: RunResult, repro: Repro): boolean {
  const skipped = notApplicable.filter(({ idle }) => idle !== true);
  const recorded = repro.violated.filter((name) => !skipped.some((one) => isCheckNamed(one, name)));
  const violated = verdicts.filter((one) => one.status === 'violated');
  if (violated.length !== recorded.length) return false;
  if (!recorded.every((name) => violated.some((one) => isCheckNamed(one, name)))) return false;
  // The recorded status may be that of a check that does not apply to this run.
  return status === repro.status || skipped.length > 0;
}
