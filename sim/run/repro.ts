/**
 * Repro files. A repro holds everything needed to repeat a run and to check that the result is unchanged. It contains
 * the full fault schedule, because a schedule reproduces a bug more reliably than the seed that generated it.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { checkIdOf } from '../check/core/check-id.ts';
import type { Choices } from '../trace/exercise-record.ts';
import type { RunResult } from './result.ts';
import type { RunOptions } from './run-options.ts';
import { replayOrder, orderRules, type Director, type OrderOptions } from '../world/directed/director.ts';
import type { OperationLimits } from '../world/clients/operation-limits.ts';
import type { ExperimentTask } from '../world/clients/experiment.ts';
import type { RequestSequence } from '../world/clients/request-sequence.ts';

export const REPRO_SCHEMA_VERSION = 2;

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
  /** The request sequences that the load replayed. */
  sequences?: RequestSequence[] | undefined;
  /** The experiment that the load performed. */
  experiment?: ExperimentTask | undefined;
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
  /** For a failure of programs, the ids of the faults that had an effect, and the routes that succeeded. */
  exercised?: { faults: string[]; routes: string[] } | undefined;
  /** Set if a search has written the repro. A replay ignores it. */
  finding?: ReproFinding | undefined;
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

/** The facts with which a search finds the failure again after the code has changed. */
type ReproFinding = {
  /** The id of the check for which the run was shrunk. */
  check: string;
  /** The names of the parameters that did not have their defaults. */
  params: string[];
  /** The faults of `schedule` that started or ended right after a step, stated by those steps. */
  steps?: unknown[] | undefined;
  /** The storm in which it was found: the search's seed, the name of the profile, and the number of the storm. */
  storm?: { seed: string; profile: string; k: number } | undefined;
};

/** An operation's number, and if its client needs them its time in µs, its user and the random values drawn before it. */
type ReproOperation = { n: number; at?: number | undefined; user?: number | undefined; draws?: number | undefined };

/** A call, a use of a fake, an outage or a clock step. Times are in milliseconds, and a negative wait is in microtasks. */
type ReproChoice = {
  action?: string | undefined;
  key?: string | undefined;
  after?: string | undefined;
  at?: number | undefined;
  gap?: number | undefined;
  for?: number | undefined;
  microtasks?: number | undefined;
  by?: number | undefined;
  cancel?: number | 'before' | undefined;
  ends?: number | undefined;
  wait?: number | undefined;
  reply?: number | undefined;
  late?: true | undefined;
  fails?: true | undefined;
  down?: true | undefined;
};

type ReproLimits = {
  /** No operation starts at or after this time, in µs. */
  before?: number | undefined;
  /** The maximum number of operations for each client, by name. */
  perClient?: { [client: string]: number } | undefined;
  /** The only operations that each of these clients performs. */
  only?: { [client: string]: ReproOperation[] } | undefined;
  /** Whether background jobs are exempt. */
  keepsJobs?: boolean | undefined;
  /** For an exercise, its only calls, waits, failures and cancellations. */
  choices?: { [name: string]: ReproChoice } | undefined;
};

/** The director's rules (see `OrderRules`), and its decisions. */
type ReproOrder = {
  timers: 'clock' | 'node' | 'any';
  latency: { atLeast: number; atMost?: number | undefined };
  drops: number;
  duplicates: number;
  choices: number;
  randomValues?: number | undefined;
  /** The index of the alternative chosen at each decision. Trailing zeros are omitted. */
  taken: number[];
};

const violatedIn = (result: RunResult): string[] =>
  result.verdicts
    .filter((verdict) => verdict.status === 'violated')
    .map(checkIdOf)
    .sort();

const exercisedIn = ({ faults, sessions = [] }: RunResult): Repro['exercised'] => ({
  faults: faults.flatMap(({ id, effects }) => (effects > 0 ? id : [])),
  routes: sessions.flatMap(({ routes }) => routes.flatMap(({ route, succeeded }) => (succeeded > 0 ? route : []))),
});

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
    ...(result.experiment && { experiment: result.experiment }),
    ...(result.sequences && { sequences: [...result.sequences] }),
    schedule: [...result.schedule],
    ...(result.noise === undefined ? {} : { noise: result.noise }),
    ...(result.limited === undefined ? {} : { limited: result.limited as ReproLimits }),
    ...(result.owedFrom === undefined ? {} : { owedFrom: result.owedFrom }),
    ...(result.order === undefined ? {} : { order: { ...result.order, taken: [...result.order.taken] } }),
    status: result.status,
    violated: violatedIn(result),
    ...(result.status === 'violated' && result.uses && !result.experiment && { exercised: exercisedIn(result) }),
    operations: result.tallies?.reduce((sum, { count }) => sum + count, 0) ?? result.operations.length,
    digest: result.digest,
    engine: result.version,
    ...(source.code === undefined ? {} : { code: source.code }),
    ...(result.uses === undefined ? {} : { uses: result.uses }),
  };
}

/**
 * Returns the run options of a result or repro other than seed, parameters and faults. Pass them to `run` to repeat the
 * run.
 */
export function replayOptionsOf({
  noise,
  sequences,
  experiment,
  limited,
  owedFrom,
  order,
}: Pick<Repro, 'noise' | 'limited' | 'owedFrom' | 'order' | 'experiment'> & {
  readonly sequences?: readonly RequestSequence[] | undefined;
}): Pick<RunOptions, 'noise' | 'sequences' | 'experiment' | 'operations' | 'owedFrom' | 'director'> {
  const operations: OperationLimits | undefined = limited && {
    ...(limited.before === undefined ? {} : { before: limited.before }),
    ...(limited.perClient === undefined ? {} : { perClient: limited.perClient }),
    ...(limited.only && { only: limited.only }),
    ...(limited.keepsJobs && { keepsJobs: true }),
    ...(limited.choices && { choices: limited.choices as Choices }),
  };
  return {
    ...(noise === undefined ? {} : { noise }),
    ...(sequences && { sequences }),
    ...(experiment && { experiment }),
    ...(operations === undefined ? {} : { operations }),
    ...(owedFrom === undefined ? {} : { owedFrom }),
    ...(order === undefined ? {} : { director: directorOf(order) }),
  };
}

/** Returns a director that repeats a recorded order. */
export function directorOf(order: NonNullable<Repro['order']>, options: { readonly lenient?: boolean } = {}): Director {
  const { taken, ...rules } = order;
  return replayOrder({ ...orderRules(rules as OrderOptions), taken }, options);
}
