/** What the members of a fleet tell each other. What arrives is looked at before it is believed, and then used as it came. */
import * as v from 'valibot';
import { parseRepro, parseSchedule } from '../../sim/index.ts';
import { recordOf } from '../../sim/base/record-schema.ts';
import type { Repeated } from '../search/double-run.ts';
import { count, coverage, divergence, finding, schedule } from '../search/search-schema.ts';
import type { Inquiry, Investigation, Schedules, SearchSetting } from '../search/search-task.ts';
import type { Code } from './code-digest.ts';

/** The queue of a search. */
export const queueOf = (search: string): string => `orrery-search-${search}`;

/** What a seal is for: the search itself, one of its tasks, or the answer to it. */
export const placeOf = (search: string, task = '', direction: 'task' | 'answer' | 'search' = 'search'): string =>
  [search, task, direction].join(' ');

/** A search that wants workers. */
export interface Announcement {
  readonly code: Code;
  readonly setting: Omit<SearchSetting, 'source' | 'stop' | 'base'>;
  /** From the folder of the scenario's file to the one that the search was begun in: errors name their places from there. */
  readonly way: string;
}

export type FleetTask =
  | { readonly kind: 'schedules'; readonly indices: readonly number[]; readonly patience: number }
  | { readonly kind: 'investigate'; readonly inquiry: Inquiry; readonly patience: number }
  | { readonly kind: 'repeat'; readonly index: number };

/** What becomes of a task. */
export type Result =
  | { readonly kind: 'schedules'; readonly done: Schedules }
  | { readonly kind: 'investigate'; readonly done: Investigation }
  | { readonly kind: 'repeat'; readonly done: Repeated }
  /** It has cost its thread: a LostWorker. */
  | { readonly kind: 'lost'; readonly why: string; readonly begun: number }
  /** The scenario or the setting makes no sense. */
  | { readonly kind: 'refused'; readonly why: string }
  /** A fault of orrery. */
  | { readonly kind: 'failed'; readonly why: string };

export interface Answer {
  /** Who has worked, and on how many threads. */
  readonly worker: string;
  readonly threads: number;
  readonly result: Result;
}

const texts = v.array(v.string());
const code = v.strictObject({ scenario: v.string(), engine: v.string(), packages: v.string(), v8: v.string() });

const announcement = v.strictObject({
  code,
  setting: v.strictObject({
    scenario: v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/)),
    seed: v.pipe(v.string(), v.minLength(1)),
    params: recordOf(v.unknown()),
    profiles: v.pipe(texts, v.minLength(1)),
  }),
  way: v.string(),
});

const milliseconds = v.pipe(v.number(), v.minValue(1));
const inquiry = v.strictObject({ index: count, property: v.string(), minimiseRuns: count, futures: count });
const task = v.variant('kind', [
  v.strictObject({
    kind: v.literal('schedules'),
    indices: v.pipe(v.array(count), v.minLength(1)),
    patience: milliseconds,
  }),
  v.strictObject({ kind: v.literal('investigate'), inquiry, patience: milliseconds }),
  v.strictObject({ kind: v.literal('repeat'), index: count }),
]);

const outcome = v.strictObject({
  index: count,
  seed: v.string(),
  schedule,
  status: v.picklist(['held', 'violated', 'undecided', 'unjudged', 'broke']),
  ...{ violated: texts, ways: texts, undecided: texts, unjudged: texts },
  error: v.optional(v.string()),
  ...{ virtualTime: count, events: count, ineffective: texts, digest: v.string() },
  operations: v.strictObject({ begun: count, ok: count }),
  coverage,
});

const why = v.string();
const answer = v.strictObject({
  worker: v.string(),
  threads: v.pipe(count, v.minValue(1)),
  result: v.variant('kind', [
    v.strictObject({
      kind: v.literal('schedules'),
      done: v.strictObject({ outcomes: v.array(outcome), took: v.pipe(v.number(), v.minValue(0)) }),
    }),
    v.strictObject({
      kind: v.literal('investigate'),
      done: v.strictObject({ begun: v.boolean(), finding: v.optional(finding), runs: count }),
    }),
    v.strictObject({
      kind: v.literal('repeat'),
      done: v.strictObject({
        divergence: v.optional(divergence),
        digest: v.string(),
        reached: v.optional(v.array(v.string())),
      }),
    }),
    v.strictObject({ kind: v.literal('lost'), why, begun: v.pipe(count, v.minValue(1)) }),
    v.strictObject({ kind: v.picklist(['refused', 'failed']), why }),
  ]),
});

/** The value itself: what a parser makes of it has its fields in another order, and reports would show that. */
const asItCame =
  <T>(schema: v.GenericSchema) =>
  (value: unknown): T | undefined =>
    v.is(schema, value) ? (value as T) : undefined;

export const readAnnouncement = asItCame<Announcement>(announcement);
export const readTask = asItCame<FleetTask>(task);

const readAnyAnswer = asItCame<Answer>(answer);

/** An answer to this task of a search with this seed; undefined: to another one, or to none. */
export function readAnswer(value: unknown, asked: FleetTask, seed: string): Answer | undefined {
  const read = readAnyAnswer(value);
  if (read === undefined) return undefined;
  const { result } = read;
  if (result.kind === 'lost' || result.kind === 'refused' || result.kind === 'failed') return read;
  return result.kind === asked.kind && isAnswered(result, asked, seed) ? read : undefined;
}

function isAnswered(result: Result, asked: FleetTask, seed: string): boolean {
  try {
    if (result.kind === 'schedules' && asked.kind === 'schedules') return isWhole(result.done, asked.indices, seed);
    if (result.kind !== 'investigate' || asked.kind !== 'investigate') return true;
    const { finding: found } = result.done;
    if (found?.repro !== undefined) parseRepro(found.repro, 'an answer');
    return found === undefined || (found.index === asked.inquiry.index && found.property === asked.inquiry.property);
  } catch {
    return false;
  }
}

/** One outcome for each schedule, in their order. Throws ConfigError for faults that are none. */
function isWhole({ outcomes }: Schedules, indices: readonly number[], seed: string): boolean {
  return (
    outcomes.length === indices.length &&
    outcomes.every((one, i) => {
      if (one.violated.length > 0) parseSchedule(one.schedule);
      return one.index === indices[i] && one.seed === `${seed}/${one.index}` && one.ways.length === one.violated.length;
    })
  );
}

/** The failure reason of a task that a worker hands back because it is shutting down. */
export const HANDED_BACK = 'the worker leaves';
