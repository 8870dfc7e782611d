/** Extends the `recovery` check from responses to deferred work: after a fault, something must process the queues again. */
import { className, covers, shardOfNode } from '../../sim/history/request-classes.ts';
import {
  checkOptions,
  disturbedSpan,
  durationText,
  instantText,
  ms,
  s,
  withDisturbances,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Stall,
  type Verdict,
} from '../../sim/internal.ts';
import { ConsumerProgress } from '../ledger/consumer-progress.ts';
import type { Timeline } from '../ledger/progress.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { followLag, type Subscription } from './consumer-lag.ts';

/** The options of `withWorkRecovery`. */
export interface WorkRecoveryOptions {
  readonly ledger: RequestLedger;
  /** The longest acceptable recovery time, in µs. */
  readonly within: Micros;
  /**
   * The consumers of logs, streams and outboxes.
   * @defaultValue None.
   */
  readonly subscriptions?: readonly Subscription[];
  /**
   * The clients whose work is checked.
   * @defaultValue All work is checked.
   */
  readonly clients?: readonly NodeRef[];
  /**
   * The times at which capacity is lowered, in µs. Work must resume after those too.
   * @defaultValue None.
   */
  readonly reductions?: readonly Micros[];
}

const OPTIONS: OptionFields<WorkRecoveryOptions> = {
  ledger: 'a requestLedger',
  within: 'the longest recovery time',
  subscriptions: true,
  clients: true,
  reductions: true,
};

/** With less new work than this, a stall can be a few failed or long jobs. */
const LEAST_WAITING = 3;
/** The same for a part of the work, which can also wait behind the rest, and for a stall that begins long after the faults. */
const LEAST_WAITING_OF_PART = 10;

interface Finding {
  readonly timeline: Timeline;
  readonly stall: Stall;
  readonly status: 'violated' | 'undecided';
}

const areDown = (nodes: readonly { readonly id: string }[], view: RunView): boolean =>
  nodes.length > 0 && nodes.every(({ id }) => view.node(id).status !== 'up');

function findingOf(timeline: Timeline, view: RunView, start: Micros, within: Micros): Finding | [] {
  const { of, consumers } = timeline;
  const { end, firstFaultAt = 0 } = view;
  const stalls = timeline.stalls();
  const lengthOf = ({ from, until }: Stall): Micros => Math.min(until, end) - Math.max(from, start);
  const last = stalls.at(-1);
  const open = last?.until === Infinity ? last : undefined;
  const isAbandoned = areDown(consumers ?? [], view) && timeline.between(0, Infinity).failed > 0;
  const shard = view.nodes.filter(({ id }) => shardOfNode(id) === of.shard);
  if (isAbandoned || (open !== undefined && areDown(shard, view))) {
    const stall = open ?? { from: start, until: Infinity, waiting: 0 };
    return { timeline, stall, status: end - start > within ? 'violated' : 'undecided' };
  }
  const isPart = (of.endpoint ?? of.shard) !== undefined;
  // Long jobs and batches cause stalls without any fault.
  const usual = timeline.longestStall(firstFaultAt);
  const hasBaseline = timeline.between(0, firstFaultAt).ok > 0;
  const isEvident = ({ from, waiting }: Stall): boolean =>
    waiting >= (isPart || from > start + within ? LEAST_WAITING_OF_PART : LEAST_WAITING);
  const late = stalls.find((stall) => lengthOf(stall) > within + usual && isEvident(stall));
  if (late !== undefined && hasBaseline) return { timeline, stall: late, status: 'violated' };
  const isUnfinished = open !== undefined && open.waiting >= LEAST_WAITING && lengthOf(open) > s(2) + 2 * usual;
  return isUnfinished ? { timeline, stall: open, status: 'undecided' } : [];
}

const roundedText = (time: Micros): string => durationText(Math.round(time / ms(100)) * ms(100));

function verdictOf(
  { check, kind }: Verdict,
  finding: Finding,
  start: Micros,
  within: Micros,
  cause: 'fault' | 'disturbance',
): Verdict {
  const { timeline, stall, status } = finding;
  const time = stall.until === Infinity ? null : stall.until - start;
  const until = time === null ? 'the end of the run' : instantText(stall.until);
  const fact = `no ${className(timeline.of)} were processed from ${instantText(stall.from)} to ${until}`;
  if (status === 'undecided') return { check, kind, status, message: `${fact}; make the run longer` };
  const message = `work did not resume within ${roundedText(within)} after the last ${cause}: ${fact}`;
  return {
    check,
    kind,
    status,
    message,
    witness: {
      sentence: message,
      at: Math.max(start, stall.from) + within,
      operations: [],
      facts: { stalledWork: className(timeline.of) },
    },
    measured: { metric: 'recovery time', value: time, comparison: '<=', threshold: within, unit: 'us' },
  };
}

/** Returns the finding for the widest class among those with the worst status. */
function worstFinding(findings: readonly Finding[]): Finding | undefined {
  const violations = findings.filter(({ status }) => status === 'violated');
  const worst = violations.length > 0 ? violations : findings;
  const widest = worst.filter(
    ({ timeline }) => !worst.some(({ timeline: { of } }) => covers(of, timeline.of) && !covers(timeline.of, of)),
  );
  return widest.find(({ timeline }) => timeline.consumers !== undefined) ?? widest[0];
}

function readConsumer(view: RunView, subscription: Subscription): () => readonly Timeline[] {
  const progress = new ConsumerProgress(view, subscription);
  const waiting = followLag(view, subscription, progress);
  return () => progress.finish(waiting());
}

/**
 * Returns a recovery check that is also violated if, after the last fault, new work waits for longer than `within` and none is done.
 * This covers the work that successful requests owe through a queue, a log, an outbox or an asynchronous call.
 */
export function withWorkRecovery(options: WorkRecoveryOptions, check: Check): Check {
  const {
    ledger,
    within,
    clients,
    subscriptions = [],
    reductions = [],
  } = checkOptions(options, OPTIONS, 'withWorkRecovery');
  const isChecked = ({ client }: Timeline): boolean => clients?.some(({ id }) => id === client) ?? true;
  const span = disturbedSpan(
    reductions.map((at) => ({ at })),
    'withWorkRecovery.reductions',
  );
  return {
    ...check,
    begin(view) {
      const readers = [ledger.readProgress(view), ...subscriptions.map((one) => readConsumer(view, one))];
      let timelines: readonly Timeline[] | undefined;
      const run = check.begin(view);
      const after = (verdict: Verdict, disturbed: RunView): Verdict => {
        const start = disturbed.healedAt ?? disturbed.recoveryFrom;
        if (verdict.status === 'violated' || disturbed.firstFaultAt === undefined || start === undefined)
          return verdict;
        timelines ??= readers.flatMap((read) => read()).filter(isChecked);
        const finding = worstFinding(timelines.flatMap((timeline) => findingOf(timeline, disturbed, start, within)));
        if (finding === undefined || finding.status === verdict.status) return verdict;
        return verdictOf(verdict, finding, start, within, disturbed === view ? 'fault' : 'disturbance');
      };
      const withWork = (verdict: Verdict): Verdict =>
        span === undefined ? after(verdict, view) : after(after(verdict, view), withDisturbances(view, span));
      let responses: Verdict;
      return {
        ...run,
        finish: () => withWork((responses = run.finish())),
        withoutFaults(faultless) {
          const excused = responses.status === 'violated' ? run.withoutFaults?.(faultless) : undefined;
          return excused && withWork(excused);
        },
      };
    },
  };
}
