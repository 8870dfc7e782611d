/** Measures completion time: from the publish of a message to the end of its first successful job, across redeliveries. */
import { clientOfRequest } from '../../sim/history/request-ids.ts';
import {
  checkOptions,
  type Audit,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { advice, hangLimit, undecidedIfHeld } from '../../sim/internal.ts';
import type { Subscription } from './consumer-lag.ts';
import { DELAY_OPTIONS, DelayObjective, Delays, type DelayOptions } from './delay-objective.ts';

/** The jobs to measure. */
export interface JobSource {
  /** A `workQueue` with at-least-once delivery, or a consumer of a log, an event store or an outbox. */
  readonly of: NodeRef | Subscription;
  /**
   * The clients whose messages count. A message belongs to the client whose `requestMix` request caused it.
   * @defaultValue All messages count.
   */
  readonly clients?: readonly NodeRef[];
}

const SOURCE: OptionFields<JobSource> = { of: 'the node of a workQueue, or a subscription', clients: true };

interface Job {
  readonly publishedAt: Micros;
  /** The start of its latest attempt. */
  takenAt: Micros;
  /** Whether its publisher was acknowledged. A crash may lose any other message. */
  isStored: boolean;
  /** The time at which it was dead-lettered, skipped or given up. An attempt that is still running can finish it even then. */
  droppedAt?: Micros;
}

/** The jobs that have not finished so far. */
interface OpenJobs {
  /** Returns their publish times, without those of dropped jobs. */
  unfinished(): readonly Micros[];
  dropped(): readonly Readonly<Job>[];
}

const isSubscription = (of: JobSource['of']): of is Subscription => 'consumers' in of;

const nodesOf = ({ of }: JobSource): readonly string[] =>
  (isSubscription(of) ? of.consumers : [of]).map(({ id }) => id);

/** Reports each job once when it finishes, and once if it is dropped before that. */
export function followJobs(
  view: RunView,
  { of, clients }: JobSource,
  finished: (job: Readonly<Job>) => void,
  dropped?: () => void,
): OpenJobs {
  const open = new Map<string, Job>();
  const begin = (id: string): void => {
    if (!open.has(id) && (clients?.some((client) => client.id === clientOfRequest(id)) ?? true))
      open.set(id, { publishedAt: view.now, takenAt: view.now, isStored: false });
  };
  const advance = (event: string, id: string): void => {
    const job = open.get(id);
    if (job === undefined) return;
    if (event === 'stored') job.isStored = true;
    else if (event === 'taken') job.takenAt = view.now;
    else if (event === 'dropped' && job.droppedAt === undefined) {
      job.droppedAt = view.now;
      dropped?.();
    } else if (event === 'finished') {
      open.delete(id);
      finished(job);
    }
  };
  if (isSubscription(of)) {
    // A retry stores a message again, and a consumer can take one before it is acknowledged.
    const seen = new Set<string>();
    const observe = (event: string, id: string): void => {
      if (!seen.has(id)) begin(id);
      seen.add(id);
      advance(event, id);
    };
    for (const node of of.from)
      view.observeMessages?.(node, (event, id, type) => {
        if (event === 'stored' && (of.type ?? type) === type) observe(event, id);
      });
    for (const node of [...of.consumers, ...(of.sharedWith ?? [])])
      view.observeMessages?.(node, (event, id) => event !== 'stored' && observe(event, id));
  } else {
    view.observeMessages?.(of, (event, id) => (event === 'enqueued' ? begin(id) : advance(event, id)));
    // The job is done even if its acknowledgement is lost, or comes after the visibility timeout.
    view.observe?.(of, (event, { message, payload }) => {
      if (event === 'sent' && message === 'acknowledge') advance('finished', (payload as { id: string }).id);
    });
  }
  return {
    unfinished: () =>
      [...open.values()].flatMap((job) => (job.isStored && job.droppedAt === undefined ? job.publishedAt : [])),
    dropped: () => [...open.values()].filter(({ droppedAt }) => droppedAt !== undefined),
  };
}

/**
 * Records the histogram `completion.time` for a queue, or for the first node of a consumer. An unfinished job is in it with its
 * age. The counters `completion.finished` and `completion.dropped` count the jobs that ended, and
 * `completion.finished-after-drop` those that are in both. Pass it to a scenario's `audits`.
 */
export function completionMeter(source: JobSource): Audit {
  const [scope = ''] = nodesOf(checkOptions(source, SOURCE, 'completionMeter'));
  return {
    recordsMetrics: true,
    begin(view) {
      const { metrics } = view;
      const times = metrics.histogram(scope, 'completion.time');
      const finished = metrics.counter(scope, 'completion.finished');
      const dropped = metrics.counter(scope, 'completion.dropped');
      const finishedLate = metrics.counter(scope, 'completion.finished-after-drop');
      const finish = ({ publishedAt, droppedAt }: Readonly<Job>): void => {
        times.record(view.now - publishedAt);
        finished.add();
        if (droppedAt !== undefined) finishedLate.add();
      };
      const open = followJobs(view, source, finish, () => dropped.add());
      metrics.includeOpenWaits(scope, 'completion.time', { values: open.unfinished });
      return () => ({});
    },
  };
}

/** The options of `completionTime`. */
export interface CompletionTimeOptions extends DelayOptions, JobSource {}

const OPTIONS: OptionFields<CompletionTimeOptions> = { ...DELAY_OPTIONS, ...SOURCE };

/** The advice rounds its duration, which must still reach beyond the deadline. */
const MARGIN = 1.1;

/** `stuck` are the publish times of the jobs that are not yet overdue, but far older than any that has finished. */
function unlessStuck(
  verdict: Verdict,
  stuck: readonly Micros[],
  { count, late }: Delays,
  { share, within }: DelayObjective,
): Verdict {
  if (stuck.length === 0 || (count - late) / (count + stuck.length) >= share) return verdict;
  const dueAt = stuck.reduce((a, b) => Math.max(a, b)) + within;
  const fact = `${stuck.length} unfinished ${stuck.length === 1 ? 'job is' : 'jobs are'} far older than any that finished`;
  return undecidedIfHeld(
    verdict,
    'worsening',
    `met so far, but ${fact}; ${advice(MARGIN * dueAt)} to see whether it is missed`,
  );
}

/**
 * Checks an SLO on the time from the publish of a message to the end of its first successful job. A message that is dead-lettered,
 * dropped, or overdue when the run ends counts as late. One that could still be finished in time is ignored, but leaves
 * the check undecided if it is far older than any finished job and the budget depends on it.
 */
export function completionTime(options: CompletionTimeOptions): Check {
  const { of } = checkOptions(options, OPTIONS, 'completionTime');
  const nodes = nodesOf(options);
  const name = isSubscription(of) ? nodes[0]?.replace(/\.\d+$/, '') : of.id;
  const objective = new DelayObjective(options, 'completionTime', {
    items: 'messages',
    done: 'completed',
    place: `of ${name}`,
    nothing: `no job of ${name} ended`,
    nodes,
    overloadAdvice: isSubscription(of) ? of.overloadAdvice : undefined,
    isCompletion: true,
  });
  return {
    ...objective.description,
    begin(view) {
      const delays = new Delays(objective, view);
      const open = followJobs(view, options, ({ publishedAt }) => delays.record(publishedAt, view.now));
      return {
        finish() {
          const stuckBefore = view.end - hangLimit(delays.longest);
          for (const { publishedAt, droppedAt = view.end } of open.dropped())
            delays.record(publishedAt, droppedAt, true);
          const unfinished = open.unfinished();
          for (const publishedAt of unfinished) delays.recordUnfinished(publishedAt, view.end);
          const stuck = unfinished.filter((at) => at < stuckBefore && view.end - at <= objective.within);
          const verdict = unlessStuck(objective.verdict(delays), stuck, delays, objective);
          return isSubscription(of) && delays.count + delays.pending === 0 ? { ...verdict, irrelevant: true } : verdict;
        },
      };
    },
  };
}
