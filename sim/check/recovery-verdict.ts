/** Decides the recovery check for all requests together, for each endpoint, for reads and writes, and for the keys of each shard. */
import { durationText, ms, s, type Micros } from '../base/time.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import type { Operation } from '../history/operation.ts';
import { ByRequestClass, className, covers, isWhole, type RequestClass } from '../history/request-classes.ts';
import { answerableRequests, ClassRecovery, deadShards, isAnswerable } from './class-recovery.ts';
import { isExcessLoad, notableParts, outageLevel } from './class-recovery.ts';
import { withOperations } from './client-scope.ts';
import type { FaultlessRun, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { resumedAt } from './core/predicates.ts';
import { percentText } from './core/ratio.ts';
import { foldRequests } from './core/request-fold.ts';
import type { Verdict } from './core/verdict.ts';
import { measureRecovery, type Recovery } from './recovery-time.ts';
import { MIN_FAILURES } from './core/service-level.ts';

const roundedText = (time: Micros): string => durationText(Math.round(time / ms(1)) * ms(1));

export interface Target {
  readonly name: string;
  readonly within: Micros;
  readonly share: number;
  /** What messages call the events from which goodput recovers. */
  readonly cause: 'fault' | 'disturbance';
}

const startOf = (view: RunView): Micros | undefined => view.healedAt ?? view.recoveryFrom;

/** Counts the answerable requests around the deadline, and measures their recovery. */
class Goodput extends ClassRecovery {
  requests = 0;
  successes = 0;
  /** The requests that were open at the deadline or started after it, and the successes after it. */
  demandAfter = 0;
  successesAfter = 0;
  firstPendingAt: Micros = Infinity;
  firstEndAt: Micros = Infinity;
  private readonly view: RunView;
  private readonly deadline: Micros;

  constructor(view: RunView, { within, share }: Target, of: RequestClass, isStreamed: boolean) {
    const { firstFaultAt = 0, end } = view;
    const from = startOf(view) ?? end;
    super({ firstFaultAt, from, end, share }, of, isStreamed);
    this.view = view;
    this.deadline = from + within;
  }

  override add(request: Operation): void {
    if (!isAnswerable(request, this.view)) return;
    const { outcome, invokedAt, completedAt } = request;
    super.add(request);
    this.firstEndAt = Math.min(this.firstEndAt, completedAt);
    this.requests++;
    if (outcome === 'ok') this.successes++;
    if (outcome === 'pending') this.firstPendingAt = Math.min(this.firstPendingAt, invokedAt);
    if (completedAt < this.deadline) return;
    if (invokedAt < this.view.end) this.demandAfter++;
    if (outcome === 'ok') this.successesAfter++;
  }
}

function foldGoodput(view: RunView, target: Target): () => ByRequestClass<Goodput> {
  const fold = foldRequests(
    view,
    (isStreamed) => new ByRequestClass((of) => new Goodput(view, target, of, isStreamed)),
  );
  return () => fold().sink;
}

interface Evaluated {
  readonly sink: Goodput;
  readonly verdict: Verdict;
}

/** Call it when the check begins. */
export function followGoodput(
  view: RunView,
  target: Target,
): { finish(notBefore?: Micros): Verdict; withoutFaults(faultless: FaultlessRun): Verdict } {
  const fold = foldGoodput(view, target);
  let all: readonly Evaluated[] = [];
  return {
    finish(notBefore) {
      const classes = fold();
      const isMeasurable = view.firstFaultAt !== undefined && startOf(view) !== undefined;
      const sinks = [classes.whole, ...(isMeasurable ? relevantParts(view, classes) : [])];
      all = sinks.map((sink) => ({ sink, verdict: evaluate(view, target, sink, classes.whole, notBefore) }));
      return worstOf(all);
    },
    withoutFaults: (faultless) =>
      worstOf(
        all.map(({ sink, verdict }) => ({
          sink,
          verdict:
            verdict.status === 'violated' ? (unlessCausedByFaults(view, faultless, target, sink) ?? verdict) : verdict,
        })),
      ),
  };
}

/** A shard that is down has not recovered until a request of each class shows that it is not needed, however rare its keys are. */
function relevantParts(view: RunView, classes: ByRequestClass<Goodput>): ReadonlySet<Goodput> {
  const relevant = notableParts(classes).filter((part) => isRelevant(view, part, classes.whole));
  return new Set([...relevant, ...deadShards(classes, view).filter(({ successesAfter }) => successesAfter === 0)]);
}

/** Returns whether the requests of a class show anything about its recovery. */
function isRelevant(view: RunView, part: Goodput, whole: Goodput): boolean {
  const recovery = part.finish(view);
  // A class without a baseline that only fails may be down because of the faults.
  if (recovery.status === 'not measured')
    return part.firstEndAt >= part.span.firstFaultAt && part.demandAfter >= MIN_FAILURES && part.successesAfter === 0;
  return !isExcessLoad(recovery, whole.finish(view)) && (!recovery.isUncertain || part.demandAfter > 0);
}

/** The most classes that a verdict names for each service level. */
const MAX_NAMED = 5;

/** Returns the verdict of the class that recovers last. The first entry is that of all requests. */
function worstOf(all: readonly Evaluated[]): Verdict {
  const status = ['violated', 'undecided'].find((one) => all.some(({ verdict }) => verdict.status === one)) ?? 'held';
  const deciding = all.filter(({ verdict }) => verdict.status === status);
  const timeOf = ({ verdict }: Evaluated): number => verdict.measured?.value ?? Infinity;
  const worst = deciding.reduce((last, one) => (timeOf(one) > timeOf(last) ? one : last));
  const { verdict, sink } = worst;
  const levelOf = (one: Evaluated): unknown => one.verdict.witness?.facts?.['service'];
  const parts = deciding.filter((one) => !isWhole(one.sink.of) || levelOf(one) === 'down');
  const named = parts.filter(
    (one) =>
      !parts.some((other) => other !== one && covers(other.sink.of, one.sink.of) && levelOf(other) === levelOf(one)),
  );
  const lists = ['down', 'degraded'].flatMap((level) => {
    const names = named
      .filter((one) => levelOf(one) === level && !isWhole(one.sink.of))
      .map((one) => className(one.sink.of));
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    return names.length === 0 ? [] : `${level}: ${names.slice(0, MAX_NAMED).join(', ')}${more}`;
  });
  const suffix = status === 'undecided' && !isWhole(sink.of) ? className(sink.of) : lists.join('; ');
  if (suffix === '') return verdict;
  const message = `${verdict.message} (${suffix})`;
  return { ...verdict, message, ...(verdict.witness && { witness: { ...verdict.witness, sentence: message } }) };
}

/** Returns the time from which recovery counts. A recovery that is in time without the backoff of streams keeps its time. */
function countedFrom(
  view: RunView,
  recovery: Recovery,
  { start, notBefore, within }: Record<'start' | 'notBefore' | 'within', Micros>,
): Micros {
  const from = Math.max(start, notBefore);
  const isInTime = recovery.status === 'recovered' && start + recovery.time <= from + within;
  return isInTime ? from : Math.max(from, resumedAt(view, start));
}

/** Recovery time counts from `notBefore` if that is later than the end of the faults. */
function evaluate(view: RunView, target: Target, sink: Goodput, whole: Goodput, notBefore: Micros = 0): Verdict {
  const { firstFaultAt, end } = view;
  const { name, within, share, cause } = target;
  const start = startOf(view);
  const base = { check: name, kind: 'slo' } as const;
  if (firstFaultAt === undefined) return notEvaluated({ name, kind: 'slo' }, 'the run has no fault');
  if (start === undefined)
    return { ...base, ...undecided('fault-never-heals', `the run ends before the last ${cause} does`) };
  const recovery = sink.finish(view);
  if (recovery.status === 'not measured') {
    if (sink.of.shard !== undefined)
      return notEvaluated(
        { name, kind: 'slo' },
        'a shard is down, but too few requests had its keys; raise their rate',
      );
    const isUnaffected = sink.requests > 0 && sink.successes === sink.requests;
    return {
      ...notEvaluated({ name, kind: 'slo' }, recovery.reason.replace('fault', cause)),
      ...(isUnaffected ? { irrelevant: true } : {}),
    };
  }
  const { status, observedUntil, baselineGoodput } = recovery;
  // The last request of a rare class can be long before the end of the load.
  const overall = whole.finish(view);
  const loadEnd = overall.status === 'not measured' ? observedUntil : overall.observedUntil;
  const from = countedFrom(view, recovery, { start, notBefore, within });
  const time = from === start ? recovery.time : Math.max(0, start + recovery.time - from);
  const goal = `${percentText(share)} of its baseline of ${baselineGoodput.toFixed(1)}/s`;
  const subject = isWhole(sink.of) ? 'goodput' : `goodput of ${className(sink.of)}`;
  const value = status === 'recovered' ? time : null;
  const measured = { metric: 'recovery time', value, comparison: '<=', threshold: within, unit: 'us' } as const;
  if (status === 'recovered' && time <= within) {
    const when = time === 0 ? 'immediately' : `within ${roundedText(time)}`;
    const message = `${subject} was back at ${goal} ${when} after the last ${cause}`;
    return { ...base, status: 'held', message, measured };
  }
  if (recovery.isUncertain) {
    const why = `requests failed after the last ${cause}, but too few were sent to show an outage; raise their rate`;
    return notEvaluated({ name, kind: 'slo' }, why);
  }
  const isStuck = sink.firstPendingAt <= from + time;
  if (time <= within && !(isStuck && observedUntil > from + within)) {
    const why =
      observedUntil <= from + within && loadEnd > from + within
        ? 'goodput was not back at the last of these requests, which was before the deadline; raise their rate'
        : `the load ends less than ${durationText(within)} after the last ${cause}, before goodput is back; make the run longer`;
    return notEvaluated({ name, kind: 'slo' }, why);
  }
  const deadline = from + within;
  const perSecond = (count: number): number => (count * s(1)) / Math.max(1, end - start - within);
  const facts = {
    before: baselineGoodput,
    after: perSecond(sink.successesAfter),
    wanted: perSecond(sink.demandAfter),
    service: outageLevel(recovery),
  };
  const sentence = `${subject} ${violationText({ ...recovery, time, observedUntil: loadEnd }, goal, from, target)}`;
  const witness = { sentence, at: deadline, operations: [], facts };
  return { ...base, status: 'violated', message: sentence, witness, measured };
}

const successesFrom = (requests: readonly Operation[], from: Micros): number =>
  requests.filter(({ outcome, completedAt }) => outcome === 'ok' && completedAt >= from).length;

function violationText(
  { status, time, observedUntil }: Exclude<Recovery, { status: 'not measured' }>,
  goal: string,
  from: Micros,
  { within, cause }: Target,
): string {
  const outcome =
    status === 'recovered'
      ? `it was back at ${goal} after ${roundedText(time)}`
      : `it was still below ${goal} when measurement ended, after ${roundedText(observedUntil - from)}`;
  return `did not recover within ${durationText(within)} after the last ${cause}: ${outcome}`;
}

/**
 * Returns a view without the requests that were sent during outages of the fault-free run. An outage lasts from one
 * second before a failed or stalled request until `after` past its end.
 */
function withoutSharedOutages(view: RunView, faultless: readonly Operation[], after: Micros): RunView {
  const degraded = faultless.filter(
    ({ outcome, invokedAt, completedAt }) => outcome !== 'ok' || completedAt - invokedAt > s(1),
  );
  const outages: [from: Micros, to: Micros][] = [];
  for (const { invokedAt, completedAt } of degraded) {
    if (invokedAt < (view.firstFaultAt ?? 0)) continue;
    const last = outages.at(-1);
    const to = Math.min(completedAt, view.end) + after;
    if (last !== undefined && invokedAt - s(1) <= last[1]) last[1] = Math.max(last[1], to);
    else outages.push([invokedAt - s(1), to]);
  }
  const start = startOf(view) ?? 0;
  const isKept = ({ invokedAt }: Operation): boolean =>
    invokedAt < start || !outages.some(([from, to]) => invokedAt >= from && invokedAt <= to);
  return withOperations(view, (all) => all.filter(isKept));
}

/**
 * Returns undefined if the faults caused the violation. Outages that also occur without faults, such as a planned
 * restart, are ignored. If goodput is as low without faults, the verdict is undecided.
 */
function unlessCausedByFaults(
  view: RunView,
  faultless: FaultlessRun,
  target: Target,
  { successesAfter: withFaults, of, span }: Goodput,
): Verdict | undefined {
  const { name, within, share } = target;
  const { from } = span;
  const requests = answerableRequests(faultless, of);
  const anyway = measureRecovery({ ...span, requests, unsent: () => [] });
  if (anyway.status === 'not measured' || (anyway.status === 'recovered' && anyway.time <= within)) return undefined;
  if (anyway.status === 'recovered') {
    const narrowed = withoutSharedOutages(view, requests, within);
    const classes = foldGoodput(narrowed, target)();
    const sink = classes.get(of);
    const otherwise = sink && evaluate(narrowed, target, sink, classes.whole);
    if (otherwise !== undefined && otherwise.status !== 'undecided') return otherwise;
  }
  const without = successesFrom(requests, from + within);
  // Only a few requests may follow the deadline, so the difference must also exceed two standard deviations.
  if (withFaults < Math.min(share * without, without - 2 * Math.sqrt(without))) return undefined;
  const why = `goodput falls without the faults too: ${without} requests succeed after the deadline, and ${withFaults} with the faults`;
  return notEvaluated({ name, kind: 'slo' }, why);
}
