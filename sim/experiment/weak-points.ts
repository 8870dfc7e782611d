/**
 * Finds single points of failure. Each component is killed, paused, slowed and isolated in turn, then each shared
 * resource, then each pair of components. The impact is measured at the clients.
 *
 * Every run has the same seed and one long fault in the middle, and is compared with the baseline run without it. A
 * component is a single point of failure if a class of a client group's requests, or of the work that they owe, is down
 * during the second half of the fault, when a failover has had time to complete. The scan also reports lost data.
 * Clients, operators, embedded load balancers and hosted nodes are never faulted. A managed service is only paused.
 */
import { withExtension } from '../base/run-seed.ts';
import { AFTER_WAIT } from '../faults/nemesis/topology.ts';
import { countBelow } from '../base/binary-search.ts';
import { ConfigError } from '../base/errors.ts';
import { oneOf } from '../base/one-of.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parsePeriod, type Duration, type Micros } from '../base/time.ts';
import { isExemptRole } from '../faults/nemesis/limits.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import { classKey } from '../history/request-classes.ts';
import type { LedgerRow, WorkProgress } from '../run/audit.ts';
import { afterFailover, baselineService, defaultWindow, isDown, serviceDuring } from '../run/outage.ts';
import type { BaselineService, ClassService, ServedRun } from '../run/outage.ts';
import { readParams } from '../run/params.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { topologyOf } from '../run/topology-of.ts';
import { dataLossOf, type DataLoss } from './data-loss.ts';
import { pairsOf, runWithFault, withProgress, type FaultScan } from './fault-scan.ts';
import { faultsAt, sharedResourceFaults, type InjectedFault } from './injected-faults.ts';
import { harmIn, notesOf, type RunNotes } from './run-notes.ts';

/** The options of `weakPoints` and `baselineRun`. */
export interface WeakPointsOptions {
  /**
   * The seed of every run.
   * @defaultValue The scenario's seed.
   */
  readonly seed?: string;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * The time at which each fault starts.
   * @defaultValue A quarter of the run's duration.
   */
  readonly at?: Duration;
  /**
   * The duration of each fault.
   * @defaultValue Two fifths of the run's duration.
   */
  readonly for?: Duration;
  /**
   * Shared dependencies that the topology does not show, each with the nodes that use it:
   * `{ certificate: ['lb1', 'lb2'] }`.
   * @defaultValue None.
   */
  readonly shared?: Readonly<Record<string, readonly string[]>>;
  /**
   * The client groups whose requests count.
   * @defaultValue Every group, each evaluated separately.
   */
  readonly clients?: readonly string[];
}

const WEAK_POINTS_OPTIONS: OptionFields<WeakPointsOptions> = {
  seed: true,
  params: true,
  at: true,
  for: true,
  shared: true,
  clients: true,
};

/**
 * A summary of the run without faults, and the time window of the faults that are compared with it. It is plain data.
 */
export interface BaselineRun extends FaultScan, RunNotes {
  readonly end: Micros;
  /** The times at which requests succeeded, in ascending order. */
  readonly answers: readonly Micros[];
  /** The same times for each client group that counts. */
  readonly groups: Readonly<Record<string, readonly Micros[]>>;
  /** The outcomes of each client group that counts, and of each class of its requests and their work. */
  readonly service: readonly BaselineService[];
  readonly shared: NonNullable<WeakPointsOptions['shared']>;
  /** The client nodes, which are never faulted. */
  readonly clients: readonly string[];
  /** The checks that are violated even without a fault. */
  readonly violated: readonly string[];
  /** The ledger, with the losses that occur even without a fault. */
  readonly ledger?: readonly LedgerRow[];
  /** The checks that the scenario expects or allows to be violated. */
  readonly excused?: readonly string[];
}

/** An injected fault and its effect on clients, compared with the baseline run. */
export interface FaultImpact extends InjectedFault, RunNotes {
  /** The number of successful requests lost compared with the baseline, from the start of the fault. */
  readonly lost: number;
  /** The number of successful requests of the baseline in that period. */
  readonly of: number;
  /** Whether a client group, one of its endpoints, its reads, its writes, the keys of a shard or the work behind a queue are down. */
  readonly takesDown: boolean;
  /** The service level of each client group, and of each class of its requests and their work. */
  readonly service?: readonly ClassService[];
  /** The longest period in which some of these were degraded or down, in µs. */
  readonly longestOutage?: Micros;
  /** The client groups that lose service, if others are still served. */
  readonly downFor?: readonly string[];
  /** The recovery time of the slowest client group. `never`: it does not recover in this run. `unknown`: it cannot be measured. */
  readonly backAfter: Micros | 'never' | 'unknown';
  /** The names of the checks that the fault caused to be violated. */
  readonly broke: readonly string[];
  /** The checks that held with the fault, although they are undecided without one. */
  readonly decided?: readonly string[];
  /** The largest loss of acknowledged data that the fault caused, if any. */
  readonly dataLoss?: DataLoss;
}

/**
 * Runs the scenario without its faults, as the baseline of a weak-point scan.
 * @throws ConfigError if an option is invalid, or if no request succeeds during the second half of the fault window.
 */
export function baselineRun(scenario: Scenario, options: WeakPointsOptions = {}): BaselineRun {
  checkOptions(options, WEAK_POINTS_OPTIONS, 'weakPoints');
  const { seed = scenario.seed, params = {}, shared = {} } = options;
  const { end, nodes } = topologyOf(scenario, params);
  const names = nodes.map(({ id }) => id);
  for (const [name, users] of Object.entries(shared)) {
    if (!Array.isArray(users) || users.length === 0)
      throw new ConfigError(`weakPoints.shared.${name}`, users, 'a list of nodes');
    for (const user of users) oneOf(user, names, `weakPoints.shared.${name}`);
  }
  const at = options.at === undefined ? defaultWindow(end).at : parsePeriod(options.at, 'weakPoints.at');
  const length = options.for === undefined ? defaultWindow(end).for : parsePeriod(options.for, 'weakPoints.for');
  if (at + length >= end) {
    const [field, given] = options.at === undefined ? ['for', options.for] : ['at', options.at];
    const time = `${durationText(at)} plus ${durationText(length)}`;
    throw new ConfigError(
      `weakPoints.${field}`,
      given,
      `a fault that ends before the run does: ${time} is not less than ${durationText(end)}`,
    );
  }
  const result = withProgress(scenario, (observed) => run(observed, { seed, params, faults: [], reruns: false }));
  const asking = [...clientGroups(userRequests(result.operations)).keys()];
  for (const name of options.clients ?? []) oneOf(name, asking, 'weakPoints.clients');
  const groups = answersIn(result, options.clients ?? asking);
  const answers = merged(groups);
  if (between(answers, ...afterFailover({ at, for: length })) === 0)
    throw new ConfigError(
      'scenario',
      scenario.name,
      'a scenario with successful requests during the fault window; without them no impact can be measured',
    );
  const byRole = nodes.filter(({ role }) => role === 'client').map(({ id }) => id);
  const clients = byRole.some((id) => asking.includes(id)) ? byRole : asking;
  const service = baselineService(result, { at, for: length }).filter(({ client }) => Object.hasOwn(groups, client));
  return {
    seed,
    params,
    at,
    for: length,
    end,
    answers,
    groups,
    service,
    shared,
    clients,
    violated: violatedIn(result),
    excused: result.expectation.met
      ? violatedIn(result)
      : [...(result.expectation.checks ?? []), ...(result.expectation.allowed ?? [])],
    ...notesOf(result),
    ...(result.ledger && { ledger: result.ledger }),
  };
}

/** Returns the sorted times at which the requests of each of these client groups succeeded. */
function answersIn({ operations }: RunResult, names: readonly string[]): BaselineRun['groups'] {
  const succeeded = clientGroups(operations.filter(({ outcome }) => outcome === 'ok'));
  const instantsOf = (name: string): Micros[] => (succeeded.get(name) ?? []).map(({ completedAt }) => completedAt);
  return Object.fromEntries(names.map((name) => [name, instantsOf(name).sort((a, b) => a - b)]));
}

const merged = (groups: BaselineRun['groups']): Micros[] =>
  Object.values(groups)
    .flat()
    .sort((a, b) => a - b);

const violatedIn = ({ verdicts }: RunResult): string[] =>
  verdicts.flatMap(({ check, kind, status }) => (status === 'violated' && kind !== 'sometimes' ? [check] : []));

/** Returns the faults to try for each component and for each shared resource. */
export function singleFaults(scenario: Scenario, { params, clients, shared }: BaselineRun): readonly InjectedFault[] {
  const { nodes } = topologyOf(scenario, params);
  const parts = nodes.filter(
    ({ id, role, isHosted, isManaged }) => !clients.includes(id) && !isHosted && !isManaged && !isExemptRole(role),
  );
  return [
    ...parts.flatMap(({ id }) => faultsAt([id])),
    ...sharedResourceFaults(parts, nodes),
    ...Object.entries(shared).flatMap(([name, users]) => faultsAt(users, { is: 'named', name })),
  ];
}

/** Returns the faults to try for each pair of components of which neither is a single point of failure. */
export function pairFaults(singles: readonly FaultImpact[]): readonly InjectedFault[] {
  const alone = singles.filter(({ shared }) => shared === undefined);
  const weak = new Set(alone.flatMap(({ nodes, takesDown }) => (takesDown ? nodes : [])));
  // Sorted, because worker threads finish their runs in any order.
  const left = [...new Set(alone.flatMap(({ nodes }) => nodes))].filter((node) => !weak.has(node)).sort();
  return pairsOf(left).flatMap((pair) => faultsAt(pair));
}

/**
 * A timeout such as Kafka's 45 s can outlast the fault. A class that is served once failures are detected sooner is
 * waiting for a failover, so it counts as degraded.
 */
function afterSlowFailover(
  service: readonly ClassService[],
  scenario: Scenario,
  injected: InjectedFault,
  baseline: BaselineRun,
): readonly ClassService[] {
  const fast = scenario.fastFailover?.(readParams(scenario.params, baseline.params));
  const isFailing = ({ level, failed }: ClassService): boolean =>
    level === 'down' || (level === 'undecided' && failed > 0);
  if (fast === undefined || !service.some(isFailing)) return service;
  const runWith = runnerOf(scenario, injected, { ...baseline, params: { ...baseline.params, ...fast } });
  const after = serviceDuring(runWith(baseline.seed), baseline, baseline.service, injected.nodes, runWith);
  if (after.some(isFailing)) return after;
  return service.map((one) => (isFailing(one) ? { ...one, level: 'degraded' } : one));
}

/** A failover that outlasts the fault has not happened yet, so a longer fault shows whether it loses data. */
function runWithFailover(
  scenario: Scenario,
  injected: InjectedFault,
  baseline: BaselineRun,
  service: readonly ClassService[],
): RunResult | undefined {
  const waits = Object.entries(scenario.waits?.(readParams(scenario.params, baseline.params)) ?? {});
  const isHit = (name: string): boolean =>
    injected.nodes.some((id) => id.replace(/(-\d+)?\..*/, '') === name || id.startsWith(`${name}.`));
  const wait = Math.max(0, ...waits.flatMap(([name, time]) => (isHit(name) ? time : [])));
  if (injected.nodes.length > 1 || wait < baseline.for || !service.some(({ failed }) => failed > 0)) return undefined;
  const by = wait + AFTER_WAIT;
  const seed = withExtension(baseline.seed, { by, hasLoad: true });
  return runWithFault(scenario, { ...baseline, seed, for: baseline.for + by }, injected);
}

const runnerOf =
  (scenario: Scenario, injected: InjectedFault, scan: FaultScan) =>
  (seed: string): RunResult & ServedRun =>
    withProgress(scenario, (observed) => runWithFault(observed, { ...scan, seed }, injected));

/** Runs the scenario with one injected fault, and measures its impact against the baseline. */
export function faultImpact(scenario: Scenario, injected: InjectedFault, baseline: BaselineRun): FaultImpact {
  const { at, end, violated } = baseline;
  const runWith = runnerOf(scenario, injected, baseline);
  const result = runWith(baseline.seed);
  const names = Object.keys(baseline.groups);
  const answers = merged(answersIn(result, names));
  const [of, left] = [baseline.answers, answers].map((all) => between(all, at, end)) as [number, number];
  const measured = serviceDuring(result, baseline, baseline.service, injected.nodes, runWith);
  const service = afterSlowFailover(measured, scenario, injected, baseline);
  const longer = dataLossOf(result, baseline) ? undefined : runWithFailover(scenario, injected, baseline, measured);
  const harmed = longer && dataLossOf(longer, baseline) ? longer : result;
  const dataLoss = dataLossOf(harmed, baseline);
  const downFor = names.filter((name) => isDown(service.filter(({ client }) => client === name)));
  const outages = (result.recovery ?? []).flatMap((one) =>
    names.includes(one.client) ? (one.longestOutageUs ?? []) : [],
  );
  const decided = (baseline.unmet ?? [])
    .filter(
      ({ check, status }) =>
        status === 'undecided' && result.verdicts.some((one) => one.check === check && one.status === 'held'),
    )
    .map(({ check }) => check);
  const stalled = stalledWork(result, measured);
  return {
    ...injected,
    lost: Math.max(0, of - left),
    of,
    takesDown: downFor.length > 0,
    ...(downFor.length > 0 && downFor.length < names.length ? { downFor } : {}),
    service,
    longestOutage: Math.max(0, ...outages, ...stalled.map((work) => work.longestStall())),
    backAfter: slowestRecovery(
      result,
      names,
      stalled.map((work) => resumptionAfter(work, at + baseline.for)),
    ),
    broke: violatedIn(result).filter((check) => !violated.includes(check)),
    ...harmIn(harmed),
    ...(decided.length > 0 && { decided }),
    ...(dataLoss && { dataLoss }),
  };
}

/** Counts the instants in `[from, to)`. */
const between = (instants: readonly Micros[], from: Micros, to: Micros): number =>
  countBelow(instants, to) - countBelow(instants, from);

/** Returns the classes of work that are down. */
const stalledWork = ({ progress = [] }: ServedRun, service: readonly ClassService[]): readonly WorkProgress[] =>
  progress.filter(({ client, of }) =>
    service.some((one) => one.level === 'down' && one.client === client && classKey(one) === classKey(of)),
  );

/** Returns the time from `healedAt` until work is done again, or `Infinity`. */
function resumptionAfter(work: WorkProgress, healedAt: Micros): Micros {
  const stall = work.stalls().find(({ from, until }) => from <= healedAt && healedAt < until);
  return stall === undefined ? 0 : stall.until - healedAt;
}

function slowestRecovery(
  { recovery = [] }: RunResult,
  names: readonly string[],
  resumptions: readonly Micros[],
): FaultImpact['backAfter'] {
  const groups = recovery.filter(({ client }) => names.includes(client));
  if (groups.some(({ status }) => status === 'not recovered') || resumptions.includes(Infinity)) return 'never';
  const times = groups.flatMap(({ timeUs }) => timeUs ?? []);
  return times.length === 0 ? 'unknown' : Math.max(...times, ...resumptions);
}

/** Compares fault impacts for sorting, most severe first. */
export const bySeverity = (a: FaultImpact, b: FaultImpact): number =>
  Number(b.takesDown) - Number(a.takesDown) ||
  Number(b.dataLoss !== undefined) - Number(a.dataLoss !== undefined) ||
  a.nodes.length - b.nodes.length ||
  b.lost - a.lost;

/**
 * Finds single points of failure by injecting faults into each component, shared resource and pair. Returns the
 * impacts, most severe first.
 */
export function weakPoints(scenario: Scenario, options: WeakPointsOptions = {}): readonly FaultImpact[] {
  const baseline = baselineRun(scenario, options);
  const singles = singleFaults(scenario, baseline).map((fault) => faultImpact(scenario, fault, baseline));
  const pairs = pairFaults(singles).map((fault) => faultImpact(scenario, fault, baseline));
  return [...singles, ...pairs].sort(bySeverity);
}
