/** The messages between fleet members. Incoming messages are validated and then used unchanged. */
import * as v from 'valibot';
import { parseRepro, parseSchedule } from '../../sim/index.ts';
import { recordOf } from '../../sim/base/record-schema.ts';
import { proofName, type ExperimentRequest } from '../../sim/search/results/experiment-log.ts';
import { conditionsOf } from '../../sim/base/run-seed.ts';
import { isRunSeed, SEARCH_STRATEGIES, type EffectiveStrategy } from '../../sim/search/strategies/strategy.ts';
import { LOSS_CODES, type LossCode } from '../../harness/threads/watchdog.ts';
import type { Repeated } from '../search/base/double-run.ts';
import {
  code,
  count,
  coverage,
  divergence,
  experimentOrigin,
  experimentOutcome,
  finding,
  identities,
  identity,
  violation,
  runCounts,
  runsByPurpose,
  schedule,
  stage,
  uses,
} from '../../harness/search/search-schema.ts';
import type {
  Experimented,
  Investigation,
  ScheduleJson,
  Schedules,
  SearchSetting,
} from '../search/base/search-task.ts';
import type { InvestigationRequest } from '../../sim/search/tasks.ts';
import type { Code } from '../../harness/search/shard-record.ts';
import { experimentSchema, sequencesSchema } from '../../sim/run/sequences-schema.ts';

/** Returns the name of a search's task queue. */
export const queueOf = (search: string): string => `orrery-search-${search}`;

/** Returns the context that a signature covers: the search itself, one of its tasks, or that task's result. */
export const signatureContext = (
  search: string,
  task = '',
  direction: 'task' | 'answer' | 'search' = 'search',
): string => [search, task, direction].join(' ');

/** Advertises a search to workers. */
export interface Announcement {
  readonly code: Code;
  readonly setting: Omit<SearchSetting, 'source' | 'stop' | 'base'>;
  /**
   * The path from the scenario file's folder to the coordinator's working directory. Error locations are relative to
   * that directory.
   */
  readonly way: string;
  /** The timeout of one run, in milliseconds. Earlier versions announce none. */
  readonly limit?: number;
}

export type FleetTask = {
  /** The workers that have run other code and must leave the search, each with the difference. */
  readonly rejected?: Readonly<Record<string, string>>;
} & (
  | { readonly kind: 'schedules'; readonly indices: readonly number[]; readonly patience: number }
  | { readonly kind: 'investigate'; readonly inquiry: InvestigationRequest; readonly patience: number }
  | { readonly kind: 'experiment'; readonly request: ExperimentRequest; readonly patience: number }
  | { readonly kind: 'repeat'; readonly index: number }
);

/** The result of a task. */
export type Result =
  | { readonly kind: 'schedules'; readonly done: Schedules }
  | { readonly kind: 'investigate'; readonly done: Investigation }
  | { readonly kind: 'experiment'; readonly done: Experimented }
  | { readonly kind: 'repeat'; readonly done: Repeated }
  /** The task killed its thread (see LostWorker). */
  | {
      readonly kind: 'lost';
      readonly why: string;
      readonly begun: number;
      readonly schedule?: ScheduleJson | undefined;
      readonly code: LossCode;
    }
  /** The scenario or the search settings are invalid. */
  | { readonly kind: 'refused'; readonly why: string }
  /** An internal error in orrery. */
  | { readonly kind: 'failed'; readonly why: string };

export interface TaskResponse {
  /** The worker's name. `threads` is its number of threads. */
  readonly worker: string;
  readonly threads: number;
  readonly result: Result;
}

const texts = v.array(v.string());

const announcement = v.strictObject({
  code,
  setting: v.strictObject({
    scenario: v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/)),
    seed: v.pipe(v.string(), v.minLength(1)),
    params: recordOf(v.unknown()),
    profiles: v.pipe(texts, v.minLength(1)),
    // Earlier versions announce none. Their searches are skipped for their different code, with that reason.
    strategy: v.optional(v.picklist(SEARCH_STRATEGIES)),
    needsDigests: v.optional(v.boolean()),
    sequences: v.optional(sequencesSchema),
    known: identities,
  }),
  way: v.string(),
  limit: v.optional(v.number()),
});

const milliseconds = v.pipe(v.number(), v.minValue(1));
const inquiry = v.strictObject({
  index: count,
  property: v.string(),
  stage,
  schedule: v.optional(schedule),
  minimiseRuns: count,
  countsEvents: v.optional(v.boolean()),
  followsCost: v.optional(v.boolean()),
  futures: count,
});
const request = v.strictObject({
  name: v.string(),
  seedSuffix: v.string(),
  task: experimentSchema,
  proves: v.optional(v.object({ ...experimentOrigin.entries, violation: v.optional(violation) })),
});
const rejected = v.optional(recordOf(v.string()));
const task = v.variant('kind', [
  v.strictObject({
    kind: v.literal('schedules'),
    indices: v.pipe(v.array(count), v.minLength(1)),
    patience: milliseconds,
    rejected,
  }),
  v.strictObject({ kind: v.literal('investigate'), inquiry, patience: milliseconds, rejected }),
  v.strictObject({ kind: v.literal('experiment'), request, patience: milliseconds, rejected }),
  v.strictObject({ kind: v.literal('repeat'), index: count, rejected }),
]);

const outcome = v.strictObject({
  index: count,
  seed: v.string(),
  schedule,
  status: v.picklist(['held', 'violated', 'undecided', 'unjudged', 'broke']),
  violated: texts,
  ways: texts,
  known: v.optional(v.array(count)),
  matched: v.optional(v.array(v.strictObject({ position: count, identity }))),
  runsByPurpose,
  undecided: texts,
  unjudged: texts,
  error: v.optional(v.string()),
  virtualTime: count,
  events: count,
  ineffective: texts,
  digest: v.string(),
  operations: v.strictObject({ begun: count, ok: count }),
  coverage,
});

const warning = v.object({ code: v.string(), subject: v.string(), message: v.string() });
const observed = { uses, warnings: v.optional(v.array(warning)) };
const why = v.string();
const answer = v.strictObject({
  worker: v.string(),
  threads: v.pipe(count, v.minValue(1)),
  result: v.variant('kind', [
    v.strictObject({
      kind: v.literal('schedules'),
      done: v.strictObject({ outcomes: v.array(outcome), took: v.pipe(v.number(), v.minValue(0)), ...observed }),
    }),
    v.strictObject({
      kind: v.literal('investigate'),
      done: v.strictObject({
        begun: v.boolean(),
        finding: v.optional(finding),
        runs: count,
        runsByPurpose,
        ...observed,
      }),
    }),
    v.strictObject({
      kind: v.literal('experiment'),
      done: v.strictObject({ outcome: experimentOutcome, ...observed }),
    }),
    v.strictObject({
      kind: v.literal('repeat'),
      done: v.strictObject({
        divergence: v.optional(divergence),
        digest: v.string(),
        runs: runCounts,
        reached: v.optional(v.array(v.string())),
      }),
    }),
    v.strictObject({
      kind: v.literal('lost'),
      why,
      begun: v.pipe(count, v.minValue(1)),
      schedule: v.optional(schedule),
      code: v.picklist(LOSS_CODES),
    }),
    v.strictObject({ kind: v.picklist(['refused', 'failed']), why }),
  ]),
});

/**
 * Validates a value and returns the original. The parser's copy has a different field order, which would show in
 * reports.
 */
const asItCame =
  <T>(schema: v.GenericSchema) =>
  (value: unknown): T | undefined =>
    v.is(schema, value) ? (value as T) : undefined;

export const readAnnouncement = asItCame<Announcement>(announcement);
export const readTask = asItCame<FleetTask>(task);

const readAnyAnswer = asItCame<TaskResponse>(answer);

/** The settings that determine the seed of each run. */
export type Seeding = Pick<SearchSetting, 'seed'> & { readonly strategy: EffectiveStrategy };

/** Returns the response if it is valid and matches this task, seed and strategy, and undefined otherwise. */
export function readResponse(value: unknown, asked: FleetTask, seeding: Seeding): TaskResponse | undefined {
  const read = readAnyAnswer(value);
  if (read === undefined) return undefined;
  const { result } = read;
  if (result.kind === 'refused' || result.kind === 'failed') return read;
  return (result.kind === 'lost' || result.kind === asked.kind) && isAnswered(result, asked, seeding)
    ? read
    : undefined;
}

function isAnswered(result: Result, asked: FleetTask, seeding: Seeding): boolean {
  try {
    if (result.kind === 'lost') parseSchedule(result.schedule ?? []);
    if (result.kind === 'schedules' && asked.kind === 'schedules') return isWhole(result.done, asked.indices, seeding);
    if (result.kind === 'experiment' && asked.kind === 'experiment') return isOutcomeOf(result.done, asked.request);
    if (result.kind !== 'investigate' || asked.kind !== 'investigate') return true;
    const { finding: found } = result.done;
    if (found?.repro !== undefined) parseRepro(found.repro, 'an answer');
    return found === undefined || (found.index === asked.inquiry.index && found.property === asked.inquiry.property);
  } catch {
    return false;
  }
}

/** @throws ConfigError if the repro is invalid. */
function isOutcomeOf(
  { outcome: { report, finding: found, failure } }: Experimented,
  asked: ExperimentRequest,
): boolean {
  if (asked.proves === undefined) return found === undefined && (report ?? failure) !== undefined;
  if (found === undefined) return report === undefined;
  parseRepro(found.repro, 'an answer');
  return found.experiment !== undefined && proofName(found.experiment) === asked.name;
}

/**
 * Returns whether there is one outcome per schedule, in order. A systematic search can end within a batch.
 * @throws ConfigError if a fault schedule is invalid.
 */
function isWhole({ outcomes }: Schedules, indices: readonly number[], { seed, strategy }: Seeding): boolean {
  return (
    (outcomes.length === indices.length || strategy === 'systematic') &&
    outcomes.every((one, i) => {
      if (one.violated.length > 0) parseSchedule(one.schedule);
      return (
        one.index === indices[i] &&
        isRunSeed(conditionsOf(one.seed).base, seed, strategy, one.index) &&
        one.ways.length === one.violated.length
      );
    })
  );
}

/** The failure reason of a task that a worker hands back because it is shutting down. */
export const HANDED_BACK = 'the worker leaves';

/** The progress of a task whose worker is still alive, although its lock may have expired. */
export const SURVIVED = 1;
