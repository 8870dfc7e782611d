/** Runs one trial of a change, and reduces its result to the metrics by which changes are compared. */
import { sum } from '../../sim/base/collections.ts';
import { ruleOf } from '../../sim/base/diagnostics/diagnostic.ts';
import { isAboutWork } from '../../sim/base/diagnostics/warning.ts';
import {
  clientNodeOf,
  ConfigError,
  Histogram,
  latencyStart,
  run,
  SimulationError,
  userRequests,
} from '../../sim/internal.ts';
import type { Fault, Operation, RequestOutcome, RunResult, Scenario, Verdict } from '../../sim/internal.ts';
import type { Values } from '../core/design.ts';

export interface Trial {
  readonly seed: string;
  readonly params: Values;
  /** Faults that replace those of the design. */
  readonly faults?: readonly Fault[] | undefined;
  /** A run with more events is given up. */
  readonly maxEvents?: number;
}

export interface TrialMetrics extends RequestOutcome {
  readonly digest: string;
  /** The share of the requests that had ended when the run did. `errorRate` is that of these. */
  readonly endedShare: number;
  readonly events: number;
  readonly verdicts: readonly Pick<Verdict, 'check' | 'kind' | 'type' | 'status'>[];
  /** The nodes and components that the violations, the faults and the queues point to. */
  readonly suspects: readonly string[];
  /** The nodes at which requests have queued for a resource during much of the run. */
  readonly overloaded: readonly string[];
  /** The targets of the faults if one is a slowdown, and if one is of any other kind. */
  readonly slowed: readonly string[];
  readonly failing: readonly string[];
  /** The outcome of the requests that ended before the first fault. */
  readonly calm: RequestOutcome;
  /** The successful requests of each client group, endpoint and kind of request. */
  readonly completedBy: Readonly<Record<string, number>>;
  /** The requests per second that each node served. */
  readonly rates: Readonly<Record<string, number>>;
  /** The sums of the ledger, and the number of stale reads. */
  readonly work: Readonly<
    Record<'done' | 'lost' | 'optionalLost' | 'deadLettered' | 'repeated' | 'pending' | 'stale', number>
  >;
  /** The codes of the warnings about work. */
  readonly warnings: readonly string[];
}

export const isNodeOf = (node: string, component: string): boolean =>
  node === component || node.startsWith(`${component}.`);

/** The faults that make a node or a link slower by a factor or a delay. */
export const SLOWDOWNS: readonly string[] = ['slow', 'link-delay', 'disk-slow', 'noisy-neighbour'];

const isOk = ({ outcome }: Operation): boolean => outcome === 'ok';

function outcomeOf(requests: readonly Operation[]): RequestOutcome {
  const latencies = new Histogram();
  for (const one of requests) if (isOk(one)) latencies.record(one.completedAt - latencyStart(one));
  const ended = requests.filter(({ outcome }) => outcome !== 'pending').length;
  return {
    completed: latencies.count,
    errorRate: ended === 0 ? 0 : (ended - latencies.count) / ended,
    p99Us: latencies.count === 0 ? 0 : latencies.quantile(0.99),
  };
}

const overloadedIn = ({ metrics }: RunResult): readonly string[] =>
  metrics.gauges.filter(({ name, mean }) => name.endsWith('.queue') && mean > 1).map(({ scope }) => scope);

/** Returns the targets of the faults, if one of the faults is of this sort. */
function faultedIn({ schedule, faults }: RunResult, isSlowdown: boolean): readonly string[] {
  const isPresent = (schedule as readonly Fault[]).some(({ kind }) => SLOWDOWNS.includes(kind) === isSlowdown);
  return isPresent ? faults.flatMap(({ nodes }) => nodes) : [];
}

function suspectsOf(result: RunResult): readonly string[] {
  const { verdicts, faults } = result;
  const failed = verdicts.filter(({ status }) => status !== 'held');
  return [
    ...failed.flatMap(({ scope = [], components = [scope].flat(), witness }) => [
      ...components,
      ...(witness?.nodes ?? []),
    ]),
    ...faults.flatMap(({ nodes }) => nodes),
    ...overloadedIn(result),
  ];
}

function metricsOf(result: RunResult): TrialMetrics {
  const { digest, engine, ledger = [], staleness = [], diagnostics, metrics } = result;
  const requests = userRequests(result.operations);
  const firstFaultAt = result.faults.reduce((first, { at }) => Math.min(first, at), engine.reached);
  const classes = Map.groupBy(requests.filter(isOk), (one) => [clientNodeOf(one), one.endpoint, one.f].join(' '));
  const served = metrics.counters.filter(({ name }) => ['served', 'offered', 'done'].includes(name));
  return {
    ...outcomeOf(requests),
    endedShare: requests.filter(({ outcome }) => outcome !== 'pending').length / Math.max(1, requests.length),
    digest,
    events: engine.events,
    verdicts: result.verdicts.map(({ check, kind, type, status }) => ({ check, kind, status, ...(type && { type }) })),
    suspects: [...new Set(suspectsOf(result))],
    overloaded: overloadedIn(result),
    slowed: faultedIn(result, true),
    failing: faultedIn(result, false),
    calm: outcomeOf(requests.filter(({ completedAt }) => completedAt < firstFaultAt)),
    completedBy: Object.fromEntries([...classes].map(([name, own]) => [name, own.length])),
    rates: Object.fromEntries(served.map(({ scope, value }) => [scope, (value * 1e6) / engine.reached])),
    work: {
      done: sum(ledger.map((row) => row.done + row.repeated)),
      lost: sum(ledger.map((row) => row.lost)),
      optionalLost: sum(ledger.map((row) => row.optionalLost)),
      deadLettered: sum(ledger.map((row) => row.deadLettered)),
      repeated: sum(ledger.map((row) => row.repeated)),
      pending: sum(ledger.map((row) => row.pending)),
      stale: sum(staleness.map(({ unit, count }) => (unit === 'reads' ? count : 0))),
    },
    warnings: diagnostics.filter(isAboutWork).map(({ code }) => code),
  };
}

/** Returns undefined if the design rejects the parameters, or the run exceeds a limit. */
export function measure(scenario: Scenario, { seed, params, faults, maxEvents }: Trial): TrialMetrics | undefined {
  try {
    const limits = maxEvents === undefined ? {} : { limits: { maxEvents } };
    const result = run(scenario, { seed, params, reruns: false, ...(faults && { faults }), ...limits });
    return result.engine.events >= (maxEvents ?? Infinity) ? undefined : metricsOf(result);
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError) return undefined;
    throw error;
  }
}

/** A default check has a verdict only if it does not hold. */
const isDefault = ({ type = '' }: Pick<Verdict, 'type'>): boolean => ruleOf(type).severity !== 'advice';

/** Returns whether every check that `original` evaluates held in `changed`. */
export const holdsAll = (changed: TrialMetrics, original: TrialMetrics): boolean =>
  original.verdicts.every((verdict) => {
    const after = changed.verdicts.find(({ check }) => check === verdict.check);
    return after === undefined ? isDefault(verdict) : after.status === 'held';
  });

/** Fewer requests or messages than this say nothing about a change. */
const FEW = 20;
/** The least part of the original's work that must still be done: of all work, and of each class of requests. */
const ALL_WORK = 0.8;
const CLASS_WORK = 0.5;

/** Returns whether the checks held only because less happened, or because the change does harm that no check covers. */
export function hasSideEffects(after: TrialMetrics, before: TrialMetrics): boolean {
  const falls = (now: number, earlier: number, share: number): boolean => earlier >= FEW && now < share * earlier;
  const grows = (key: keyof TrialMetrics['work'], slack: number): boolean =>
    after.work[key] > 1.2 * before.work[key] + slack;
  // A limiter that admitted too much is meant to reject more.
  const mustReject = before.verdicts.some(({ type, status }) => type === 'rate limit' && status === 'violated');
  // A request whose work was lost is better refused.
  const saved = Math.max(0, before.work.lost - after.work.lost);
  const doesLess =
    falls(after.completed + saved, before.completed, ALL_WORK) ||
    falls(after.work.done, before.work.done, ALL_WORK) ||
    Object.entries(before.completedBy).some(([name, count]) =>
      falls((after.completedBy[name] ?? 0) + saved, count, CLASS_WORK),
    ) ||
    after.calm.errorRate > before.calm.errorRate + 0.01;
  // A dead-letter queue may take the work that was lost or stuck.
  const savesWork =
    after.work.deadLettered > 0 && after.work.lost + after.work.pending < before.work.lost + before.work.pending;
  return (
    (mustReject ? after.completed === 0 : doesLess) ||
    grows('lost', 0) ||
    grows('optionalLost', 0) ||
    (grows('deadLettered', 0) && !savesWork) ||
    grows('repeated', 0) ||
    grows('pending', 5) ||
    grows('stale', 5) ||
    after.verdicts.some((one) => isDefault(one) && one.status === 'violated') ||
    after.warnings.some((code) => !before.warnings.includes(code))
  );
}
