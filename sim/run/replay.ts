/** Reads and replays repros. HTML reports only create them, so their simulator does not include this module. */
import * as v from 'valibot';
import { recordOf } from '../base/record-schema.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { isCheckNamed } from '../check/core/check-id.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { parseSchedule } from '../faults/core/schedule.ts';
import type { SameFields } from '../faults/schemas/same-type.ts';
import { migrateRepro } from '../migration/index.ts';
import type { RunResult } from './result.ts';
import { run } from './run.ts';
import type { RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';
import { directorOf, replayOptionsOf, REPRO_SCHEMA_VERSION, type Repro } from './repro.ts';
import { experimentSchema, sequencesSchema } from './sequences-schema.ts';
import { VERSION } from './version.ts';
import { ENDS_WITHOUT_ERROR, orAborted } from './aborted-run.ts';

const text = v.pipe(v.string(), v.minLength(1));
const wholeNumber = v.pipe(v.number(), v.integer(), v.minValue(0));

/** A wait in milliseconds, or in microtasks if it is negative. */
const wait = v.pipe(v.number(), v.integer(), v.minValue(-10_000), v.maxValue(2 ** 31 - 1));

const choice = v.strictObject({
  action: v.optional(v.string()),
  key: v.optional(v.string()),
  after: v.optional(v.string()),
  at: v.optional(wholeNumber),
  gap: v.optional(wholeNumber),
  for: v.optional(wholeNumber),
  microtasks: v.optional(v.pipe(wholeNumber, v.maxValue(10_000))),
  by: v.optional(v.pipe(v.number(), v.integer())),
  cancel: v.optional(v.union([wait, v.literal('before')])),
  ends: v.optional(wholeNumber),
  wait: v.optional(wait),
  reply: v.optional(wait),
  late: v.optional(v.literal(true)),
  fails: v.optional(v.literal(true)),
  down: v.optional(v.literal(true)),
});

const keptOperation = v.strictObject({
  n: wholeNumber,
  at: v.optional(v.number()),
  user: v.optional(wholeNumber),
  draws: v.optional(v.pipe(wholeNumber, v.maxValue(100_000_000))),
});

const schema = v.strictObject({
  schemaVersion: v.picklist([1, REPRO_SCHEMA_VERSION]),
  scenario: text,
  file: v.optional(text),
  given: v.optional(text),
  params: recordOf(v.unknown()),
  seed: text,
  sequences: v.optional(sequencesSchema),
  experiment: v.optional(experimentSchema),
  schedule: v.array(v.unknown()),
  noise: v.optional(v.literal('nominal')),
  limited: v.optional(
    v.strictObject({
      before: v.optional(wholeNumber),
      perClient: v.optional(recordOf(wholeNumber)),
      only: v.optional(recordOf(v.array(keptOperation))),
      keepsJobs: v.optional(v.boolean()),
      choices: v.optional(recordOf(choice)),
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
      randomValues: v.optional(wholeNumber),
      taken: v.array(wholeNumber),
    }),
  ),
  status: v.picklist(['held', 'violated', 'undecided']),
  violated: v.array(v.string()),
  exercised: v.optional(v.strictObject({ faults: v.array(v.string()), routes: v.array(v.string()) })),
  finding: v.optional(
    v.strictObject({
      check: v.string(),
      params: v.array(v.string()),
      steps: v.optional(v.array(v.unknown())),
      storm: v.optional(v.strictObject({ seed: text, profile: text, k: wholeNumber })),
    }),
  ),
  operations: wholeNumber,
  digest: v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/, '16 hexadecimal digits')),
  engine: v.string(),
  code: v.optional(v.string()),
  uses: v.optional(recordOf(v.string())),
});

function expectedBy(issue: v.BaseIssue<unknown>): string {
  if (issue.type === 'regex') return issue.message;
  if (v.getDotPath(issue) === 'schemaVersion')
    return `${REPRO_SCHEMA_VERSION} or 1, the versions that this engine (${VERSION}) reads`;
  if (issue.type !== 'strict_object') return issue.expected ?? issue.message;
  return issue.expected === 'never'
    ? `one of the fields ${Object.keys(schema.entries).join(', ')}`
    : 'a value for this required field';
}

/**
 * Parses a repro of any schema version and upgrades it to the current one.
 * @throws ConfigError if a field is invalid.
 */
export const parseRepro = (value: unknown, where = 'repro'): Repro => validateRepro(migrateRepro(value), where);

/** @throws ConfigError if a field of a migrated repro is invalid. */
export function validateRepro(value: unknown, where: string): Repro {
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
    parseSchedule(parsed.output.finding?.steps ?? []);
  } catch (error) {
    if (error instanceof ConfigError) error.message = `${where}: ${error.message}`;
    throw error;
  }
  const repro = parsed.output satisfies SameFields<Repro, typeof parsed.output>;
  return { ...repro, schemaVersion: REPRO_SCHEMA_VERSION };
}

/** The result of comparing a replay with its repro. `passes now` shows no fix: another release or other code can change the timing. */
export type ReplayOutcome =
  | 'identical'
  | 'same verdict, different trace'
  | 'passes now'
  | 'undecided now'
  | 'another failure';

/** The result of `replay`. */
export interface Replay {
  readonly outcome: ReplayOutcome;
  readonly result: RunResult;
}

const REPLAY_OPTIONS: OptionFields<Pick<RunOptions, 'record' | 'limits'>> = { record: true, limits: true };

/**
 * Runs a repro again and reports whether the outcome has changed. If the design has changed and a recorded ordering
 * choice is no longer available, the default choice is used. If the repro is that of an actor's exception, the
 * result is the run up to the exception.
 */
export function replay(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'record' | 'limits'> = {}): Replay {
  checkOptions(options, REPLAY_OPTIONS, 'replay');
  const faults = parseSchedule(repro.schedule);
  const { order, seed, params } = repro;
  const director = order === undefined ? {} : { director: directorOf(order, { lenient: true }) };
  const play = (): RunResult =>
    run(scenario, {
      ...options,
      ...replayOptionsOf(repro),
      ...director,
      seed,
      params,
      faults,
    });
  const result = repro.violated.some((name) => name.startsWith(ENDS_WITHOUT_ERROR)) ? orAborted(play) : play();
  return { outcome: replayOutcome(result, repro), result };
}

const CHANGED_OUTCOMES = { held: 'passes now', undecided: 'undecided now', violated: 'another failure' } as const;

/** Compares the result of a replay with its repro. */
export function replayOutcome(result: RunResult, repro: Repro): ReplayOutcome {
  if (hasSameVerdict(result, repro))
    return result.digest === repro.digest ? 'identical' : 'same verdict, different trace';
  return CHANGED_OUTCOMES[result.status];
}

/** The violated checks of a replay, compared with those of its repro. */
export interface ViolationChanges {
  readonly remaining: readonly string[];
  readonly gone: readonly string[];
  readonly added: readonly string[];
}

export function violationChanges({ verdicts }: RunResult, repro: Repro): ViolationChanges {
  const violated = verdicts.filter(({ status }) => status === 'violated');
  const isRecorded = (verdict: Verdict): boolean => repro.violated.some((name) => isCheckNamed(verdict, name));
  return {
    remaining: violated.filter(isRecorded).map(({ check }) => check),
    gone: repro.violated.filter((name) => !violated.some((one) => isCheckNamed(one, name))),
    added: violated.filter((one) => !isRecorded(one)).map(({ check }) => check),
  };
}

function hasSameVerdict({ verdicts, status, notApplicable = [] }: RunResult, repro: Repro): boolean {
  const skipped = notApplicable.filter(({ idle, unobserved }) => idle !== true && unobserved === undefined);
  const recorded = repro.violated.filter((name) => !skipped.some((one) => isCheckNamed(one, name)));
  const violated = verdicts.filter((one) => one.status === 'violated');
  if (violated.length !== recorded.length) return false;
  if (!recorded.every((name) => violated.some((one) => isCheckNamed(one, name)))) return false;
  // The recorded status may be that of a check that does not apply to this run.
  // That cannot explain a recorded pass, in which every check held.
  return status === repro.status || (repro.status !== 'held' && skipped.length > 0);
}
