/** Decides whether "still on its way" is an excuse. It is one only if something will process the work and the backlog is not growing. */
import type { QueueState } from '../../models/queue/queue-state.ts';
import { sum } from '../../sim/base/collections.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { overloadText } from '../../sim/check/steady-state/backlog-growth.ts';
import {
  backlogGrowth,
  durationText,
  maths,
  s,
  type BacklogSample,
  type Micros,
  type Operation,
  type RunView,
} from '../../sim/internal.ts';
import { partiesOf, waitingIn, type BacklogSource, type QueueBacklog } from './backlog.ts';
import { jobsFrom, type Entry } from './entry.ts';
import { Contacts } from '../../sim/check/consistency/replica-faults.ts';
import { faultsOn } from '../observation/fault-span.ts';
import { pollIntervalAdvice, stuckPartition } from './group-statuses.ts';
import { keyOfSource, type WorkStatus } from './work-statuses.ts';

/** The number of times in a run at which the backlogs are measured. */
const SAMPLES = 32;
/** Clients stop a second before the end. After a longer pause, the backlog must have begun to drain. */
const LONGEST_PAUSE = s(2);
/** A smaller backlog that does not move can be that of a few long jobs. */
const LEAST_STALLED = 10;
/** The failure rate of jobs is estimated from this many of the latest. */
const RECENT_JOBS = 40;
/** The expected number of dropped messages above which failed ones are not excused. */
const TOLERATED_RISK = 0.05;

/** Redeliveries reach a steady level within this many visibility timeouts. */
const SETTLING_TIMEOUTS = 6;

const wholeSeconds = (time: Micros): string => durationText(s(Math.ceil(time / s(1))));

interface FlowSample extends BacklogSample {
  /** The number of items that have arrived so far. */
  readonly arrived: number;
}

export class BacklogRisks {
  private readonly view: RunView;
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly sources: readonly BacklogSource[];
  private readonly samples = new Map<string, FlowSample[]>();
  private nextSampleAt: Micros = 0;

  constructor(view: RunView, entries: ReadonlyMap<string, Entry>, sources: readonly BacklogSource[]) {
    this.view = view;
    this.entries = entries;
    this.sources = [...new Map(sources.map((source) => [keyOfSource(source), source])).values()];
  }

  /** Call it for each new request, so that the samples cover the load. */
  sample(at: Micros): void {
    if (at < this.nextSampleAt) return;
    this.nextSampleAt = at + this.view.end / SAMPLES;
    for (const source of this.sources) {
      const size = this.sizeOf(source);
      if (size !== undefined)
        this.samples.getOrInsert(keyOfSource(source), []).push({ at, size, arrived: this.arrivalsAt(source, size) });
    }
  }

  /** Returns why the pending work of one source may never be done, or undefined. `done` counts the work that has been. */
  about(source: BacklogSource, pending: readonly WorkStatus[], done: number): Warning | undefined {
    const { name, consumers } = partiesOf(source);
    if (consumers?.length === 0)
      return diagnostic('stuck-work', name, `nothing consumes ${name}; add workers`, { cause: 'no-consumer' });
    if (consumers?.every((node) => this.view.node(node).status !== 'up') === true)
      return diagnostic(
        'stuck-work',
        name,
        `${source.kind === 'queue' ? `every consumer of ${name}` : name} is down at the end of the run`,
        { cause: 'consumers-down' },
      );
    if (source.kind === 'processor')
      return stuckPartition(source, this.view, this.entries) ?? this.growth(source, done);
    return this.growth(source, done) ?? (source.kind === 'queue' ? this.failures(source, pending) : undefined);
  }

  /** A dead-letter queue keeps a message whose jobs fail, but the components behind the workers never get it. */
  aboutJobs(source: BacklogSource): Warning | undefined {
    if (source.kind !== 'queue') return undefined;
    const recent = this.finishedJobs(source).slice(-LEAST_STALLED);
    const areFailing = recent.length === LEAST_STALLED && recent.every(({ outcome }) => outcome !== 'ok');
    return areFailing
      ? diagnostic('stuck-work', source.node.id, `every job from ${source.node.id} fails at the end of the run`, {
          cause: 'failing-jobs',
        })
      : undefined;
  }

  private growth(source: BacklogSource, done: number): Warning | undefined {
    const { name, consumers = [] } = partiesOf(source);
    const { end } = this.view;
    const samples = this.samples.get(keyOfSource(source)) ?? [];
    const last = samples.at(-1);
    if (last === undefined) return undefined;
    const size = this.sizeOf(source) ?? 0;
    if (end - last.at > LONGEST_PAUSE + end / SAMPLES)
      return size >= Math.max(last.size, LEAST_STALLED) && (done === 0 || this.isStalled(source))
        ? diagnostic('stuck-work', name, `the backlog of ${name} has not shrunk since the load ended`, {
            cause: 'stalled',
          })
        : undefined;
    if (backlogGrowth(samples) === undefined) return undefined;
    // The consumers have had work ever since the backlog was smallest.
    const first = samples.slice(0, -1).reduce((lowest, one) => (one.size <= lowest.size ? one : lowest));
    const rateOf = (count: number): number => (Math.max(0, count) * s(1)) / (last.at - first.at);
    const arrived = last.arrived - first.arrived;
    const growth = last.size - first.size;
    const jobs = sum(consumers.map(({ id }) => this.view.metrics.total(id, 'done')));
    const repeats = jobs - (last.arrived - last.size);
    const advice = source.kind === 'processor' ? source.overloadAdvice : undefined;
    const slowBatches = source.kind === 'processor' ? pollIntervalAdvice(source, this.view) : undefined;
    const cause = slowBatches ?? (repeats >= growth ? 'repeated jobs account for the difference' : advice);
    const rates = overloadText(rateOf(arrived), rateOf(arrived - growth), cause);
    return diagnostic('overload', name, `the backlog of ${name} grows: ${rates}`);
  }

  private arrivalsAt(source: BacklogSource, size: number): number {
    const { metrics } = this.view;
    if (source.kind === 'queue') return metrics.total(source.node.id, 'queue.enqueued');
    const { consumers = [] } = partiesOf(source);
    const waiting = metrics.findGauge(consumers[0]?.id ?? '', 'waiting')?.value ?? size;
    return waiting + sum(consumers.map(({ id }) => metrics.total(id, 'consumed')));
  }

  /** A message that has been delivered several times is part of the backlog while it is invisible, too. */
  private sizeOf(source: BacklogSource): number | undefined {
    const waiting = waitingIn(source, this.view)?.length;
    if (waiting === undefined || source.kind !== 'queue') return waiting;
    const { node, visibilityTimeout = Infinity } = source;
    // In a shorter run, the number of such messages has not yet settled.
    if (SETTLING_TIMEOUTS * visibilityTimeout > this.view.end) return waiting;
    const inFlight = Object.values(this.view.state<QueueState>(node)?.inFlight ?? {});
    return waiting + inFlight.filter(({ message }) => message.attempts > 1).length;
  }

  /** The last sample can be long before the last request, so a queue is also asked for its last finished job. */
  private isStalled(source: BacklogSource): boolean {
    if (source.kind !== 'queue') return true;
    const since = this.view.end - LONGEST_PAUSE;
    return !this.finishedJobs(source).some(({ outcome, completedAt }) => outcome === 'ok' && completedAt > since);
  }

  /** A message whose job has failed is dropped if its remaining attempts fail too. */
  private failures(source: QueueBacklog, pending: readonly WorkStatus[]): Warning | undefined {
    const { node, maxAttempts = Infinity, visibilityTimeout = 0, deadLetters } = source;
    const failed = pending.filter(({ failedJob }) => failedJob !== undefined);
    if (failed.length === 0 || deadLetters !== undefined) return undefined;
    const recent = this.finishedJobs(source).slice(-RECENT_JOBS);
    const rate = recent.filter(({ outcome }) => outcome !== 'ok').length / recent.length;
    const connected = [...new Contacts(this.view).around([node.id])].map((id) => ({ id }));
    // While a fault lasts, a message that has failed because of it fails again.
    const chance = faultsOn(connected, this.view).healedAt === undefined && rate > 0 ? 1 : rate;
    const risks = failed.map(({ failedJob, attempts = 0 }) =>
      failedJob?.error === 'poison-message' || chance === 1 ? 1 : maths.pow(chance, maxAttempts - attempts),
    );
    if (sum(risks) < TOLERATED_RISK) return undefined;
    const time = this.view.end + maxAttempts * visibilityTimeout;
    const advice = time < s(86_400) ? `; run for at least ${wholeSeconds(time)} to see whether it drops them` : '';
    return diagnostic(
      'stuck-work',
      node.id,
      `${failed.length} messages of ${node.id} have failed and may keep failing${advice}`,
      { cause: 'failing-jobs' },
    );
  }

  private finishedJobs({ node }: QueueBacklog): readonly Operation[] {
    return [...this.entries.values()]
      .flatMap((entry) => jobsFrom(entry, node))
      .filter(({ outcome }) => outcome !== 'pending')
      .sort((a, b) => a.completedAt - b.completedAt);
  }
}
