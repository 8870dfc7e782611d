/**
 * Repro files: everything that is needed to run a run again, and to see whether it is still the same.
 *
 * The schedule is written out in full: pin the schedule, not the seed, to keep a bug.
 */
import * as v from 'valibot';
import { recordOf } from '../base/record-schema.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { checkIdOf, isCheckNamed } from '../check/core/check-id.ts';
import { parseSchedule } from '../faults/core/schedule.ts';
import type { Alike } from '../faults/schemas/same-type.ts';
import type { Streams } from '../random/seed-key.ts';
import type { RunResult } from './result.ts';
import { run, type RunOptions } from './run.ts';
import type { Scenario } from './scenario.ts';
import { following, orderRules, type Director, type OrderOptions } from '../world/director.ts';
import { VERSION } from './version.ts';
import type { OperationLimits } from '../world/operation-limits.ts';

/** Version 1 (engine 0.1.0) has no `streams`: it is of the first ones. */
const REPRO_SCHEMA_VERSION = 2;

/** Everything that is needed to run a run again, as plain data. */
export type Repro = {
  schemaVersion: 1 | typeof REPRO_SCHEMA_VERSION;
  /** The scenario's name. */
  scenario: string;
  /** The user's own scenario file, when it is not a bundled one: relative to the repro, with `/` between folders. */
  file?: string | undefined;
  /** The same as it was named on the command line. */
  given?: string | undefined;
  params: { [name: string]: unknown };
  seed: string;
  /** How the seed becomes draws. A repro of version 1 has the streams 1. */
  streams?: Streams | undefined;
  /** The faults, each as JSON. */
  schedule: unknown[];
  /** Latencies at their nominal values. */
  noise?: 'nominal' | undefined;
  /** Operations that clients may begin, when not all. */
  limited?: ReproLimits | undefined;
  /** Progress is owed from this instant on, µs, when not from where the last fault has healed. */
  owedFrom?: number | undefined;
  /** What a director decided, when there was one. */
  order?: ReproOrder | undefined;
  status: 'held' | 'violated' | 'undecided';
  /** Ids of the violated checks, sorted. A title is a valid id too. */
  violated: string[];
  /** How many operations clients began. */
  operations: number;
  /** Of the whole run: 16 hexadecimal digits. */
  digest: string;
  /** Version of the engine that ran it. */
  engine: string;
  /** Digest of the scenario's code, when it came from a file. */
  code?: string | undefined;
  /** What else the run depends on, such as the files of its programs, each with its version or digest. */
  uses?: { [name: string]: string } | undefined;
};

type ReproLimits = {
  /** No operation begins at this instant or later, µs. */
  before?: number | undefined;
  /** How many operations each client may begin, by its name. */
  perClient?: { [client: string]: number } | undefined;
};

/** The director's rules (see `OrderRules`), and its decisions. */
type ReproOrder = {
  timers: 'clock' | 'node' | 'any';
  latency: { atLeast: number; atMost?: number | undefined };
  drops: number;
  duplicates: number;
  choices: number;
  /** The index of what was chosen at each decision; zeros at the end are left out. */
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

/** Where a scenario came from that is not a bundled one: see the fields of a repro with these names. */
export interface ReproSource {
  readonly file?: string | undefined;
  readonly given?: string | undefined;
  readonly code?: string | undefined;
}

const REPRO_SOURCE: OptionFields<ReproSource> = { file: true, given: true, code: true };

/** The repro of a run. */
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
    schedule: [...result.schedule],
    ...(result.noise === undefined ? {} : { noise: result.noise }),
    ...(result.limited === undefined ? {} : { limited: result.limited }),
    ...(result.owedFrom === undefined ? {} : { owedFrom: result.owedFrom }),
    ...(result.order === undefined ? {} : { order: { ...result.order, taken: [...result.order.taken] } }),
    status: result.status,
    violated: violatedIn(result),
    operations: result.operations.length,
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
    : 'this field to be there';
}

/** The streams of a repro: version 1 says nothing of them. */
const streamsOf = ({ schemaVersion, streams }: Pick<Repro, 'schemaVersion' | 'streams'>): Streams =>
  streams ?? (schemaVersion === 1 ? 1 : 2);

/** Reads a repro of any version, and gives one of today's. Throws ConfigError naming the field. */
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
      status === 'violated' ? 'the checks that were' : `none, as status is ${status}`,
    );
  try {
    parseSchedule(parsed.output.schedule);
  } catch (error) {
    if (error instanceof ConfigError) error.message = `${where}: ${error.message}`;
    throw error;
  }
  const repro = parsed.output satisfies Alike<Repro, typeof parsed.output>;
  return { ...repro, schemaVersion: REPRO_SCHEMA_VERSION, streams: streamsOf(repro) };
}

/** What of a run's options is neither seed nor parameters nor faults: pass it on when a result or a repro is run again. */
export function variationOf({
  noise,
  streams,
  limited,
  owedFrom,
  order,
}: Pick<Repro, 'noise' | 'streams' | 'limited' | 'owedFrom' | 'order'>): Pick<
  RunOptions,
  'noise' | 'streams' | 'operations' | 'owedFrom' | 'director'
> {
  const operations: OperationLimits | undefined = limited && {
    ...(limited.before === undefined ? {} : { before: limited.before }),
    ...(limited.perClient === undefined ? {} : { perClient: limited.perClient }),
  };
  return {
    ...(noise === undefined ? {} : { noise }),
    ...(streams === undefined ? {} : { streams }),
    ...(operations === undefined ? {} : { operations }),
    ...(owedFrom === undefined ? {} : { owedFrom }),
    ...(order === undefined ? {} : { director: directorOf(order) }),
  };
}

function directorOf(order: NonNullable<Repro['order']>, options: { readonly lenient?: boolean } = {}): Director {
  const { taken, ...rules } = order;
  return following({ ...orderRules(rules as OrderOptions), taken }, options);
}

export type ReplayOutcome = 'identical' | 'same verdict, different trace' | 'passes now' | 'another failure';

export interface Replay {
  readonly outcome: ReplayOutcome;
  readonly result: RunResult;
}

const REPLAY_OPTIONS: OptionFields<Pick<RunOptions, 'record' | 'limits'>> = { record: true, limits: true };

/**
 * Runs a repro again and says what has become of it. Where a changed design does not have what the recorded order chose, it goes on
 * as usual there.
 */
export function replay(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'record' | 'limits'> = {}): Replay {
  checkOptions(options, REPLAY_OPTIONS, 'replay');
  const faults = parseSchedule(repro.schedule);
  const { order, seed, params } = repro;
  const director = order === undefined ? {} : { director: directorOf(order, { lenient: true }) };
  const result = run(scenario, {
    ...options,
    ...variationOf(repro),
    streams: streamsOf(repro),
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
  const recorded = repro.violated.filter((name) => !notApplicable.some((one) => isCheckNamed(one, name)));
  const violated = verdicts.filter((one) => one.status === 'violated');
  if (violated.length !== recorded.length) return false;
  if (!recorded.every((name) => violated.some((one) => isCheckNamed(one, name)))) return false;
  // The recorded status may be that of a check that does not apply to this run.
  return status === repro.status || notApplicable.length > 0;
}
