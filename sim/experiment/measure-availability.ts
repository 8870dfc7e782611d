/**
 * Measures availability by fault injection: machines fail singly and in pairs, a data centre fails, and a traffic spike
 * arrives.
 *
 * Machine failures are so rare that a run would have to simulate years to observe them. Instead, each failure is forced
 * in a separate run with the same seed, and weighted by its probability (stratified sampling). Machines are assumed to
 * fail independently. Availability is then the sum, over the sets of failed machines, of the set's probability times
 * the success rate while it is down. The instances of one component are redundant, and the availabilities of components
 * multiply. Three failed instances count as a total outage. Requests lost during failover are reported but not
 * included, because they are negligible next to an outage of an hour.
 */
import { pow } from '../base/maths.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { s, type Micros } from '../base/time.ts';
import { trafficSpike } from '../faults/index.ts';
import { clientGroups, clientNodeOf, userRequests } from '../history/client-groups.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { RunResult } from '../run/result.ts';
import { readParams } from '../run/params.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { afterFailover, defaultWindow } from '../run/outage.ts';
import { withWorld } from '../run/with-world.ts';
import { pairsOf, runWithFault } from './fault-scan.ts';
import { runMetrics } from './run-metrics.ts';
import { harmIn, type RunNotes } from './run-notes.ts';

/** The redundant instances of one component, as plain data. */
export interface ComponentInstances {
  readonly part: string;
  readonly nodes: readonly string[];
  /** The fraction of time that each instance is up, from 0 to 1. Use 1 if its failures are accounted for elsewhere. */
  readonly up: number;
  /** Whether the instances are interchangeable, so that it does not matter which one fails. */
  readonly alike: boolean;
}

/** A data centre: a group of machines that fail together. */
export interface DataCentre {
  readonly name: string;
  readonly nodes: readonly string[];
}

/** The options of `measureAvailability`. */
export interface MeasureAvailabilityOptions {
  /** The components to fail, each with its instances and their uptime. */
  readonly machines: readonly ComponentInstances[];
  /** The data centres to fail. Their trials are reported, but do not count towards the availability. */
  readonly sites: readonly DataCentre[];
  /**
   * The factor by which the traffic spike multiplies the load.
   * @defaultValue `5`
   */
  readonly spikeFactor?: number;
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
   * The names of node counters to report for each fault, to show costs other than failed requests.
   * @defaultValue None.
   */
  readonly counters?: readonly string[];
}

const OPTIONS: OptionFields<MeasureAvailabilityOptions> = {
  machines: 'a list of components with their machines',
  sites: 'a list of data centres',
  spikeFactor: true,
  seed: true,
  params: true,
  counters: true,
};

/** The result of one injected fault. */
export interface FaultTrial extends Pick<RunNotes, 'warnings'> {
  readonly kind: 'machines' | 'site' | 'crowd';
  /** The name of the component or data centre. It is empty for a traffic spike. */
  readonly name: string;
  /** The machines that were down. */
  readonly nodes: readonly string[];
  /**
   * The fraction of requests that succeeded in the second half of the fault, after a failover has had time to complete.
   */
  readonly answered: number;
  /** The same fraction for each client group. `answered` is the lowest of them. */
  readonly answeredByGroup: Readonly<Record<string, number>>;
  /** The number of failed requests in excess of the baseline, from the start of the fault to the end of the run. */
  readonly lost: number;
  /** The total number of requests in that period. */
  readonly of: number;
  /** The increase of each requested counter over the baseline. */
  readonly counted: Readonly<Record<string, number>>;
}

/** The result of `measureAvailability`. */
export interface AvailabilityResult {
  /** The fraction of requests that succeed without faults. */
  readonly answered: number;
  /** The p99 latency of the slowest client group without faults, in µs. */
  readonly p99: Micros;
  /** The load in requests per second. */
  readonly load: number;
  /** The component with the highest CPU utilisation, and that utilisation. */
  readonly busiest: { readonly part: string; readonly share: number } | undefined;
  /** The long-run fraction of requests that succeed in the worst client group, given the machines' failure rates. */
  readonly availability: number;
  readonly trials: readonly FaultTrial[];
  /** The baseline run, without faults. */
  readonly calm: RunResult;
}

/** The time that replica groups get to elect their leaders before requests count. */
const WARM_UP = s(1);

/**
 * Estimates the availability of a scenario by failing its machines and data centres in turn. The scenario's own faults
 * are ignored.
 * @throws ConfigError if an option is invalid.
 */
export function measureAvailability(scenario: Scenario, options: MeasureAvailabilityOptions): AvailabilityResult {
  checkOptions(options, OPTIONS, 'measureAvailability');
  const { machines, sites, spikeFactor = 5, seed = scenario.seed, params = {}, counters = [] } = options;
  const own = new Set(machines.flatMap(({ nodes }) => nodes));
  // Components that send requests themselves, such as workers, are not users.
  const ofUsers = (result: RunResult): RunResult => ({
    ...result,
    operations: userRequests(result.operations).filter((one) => !own.has(clientNodeOf(one))),
  });
  const calm = ofUsers(run(scenario, { seed, params, faults: [], traffic: true, reruns: false }));
  // Availability depends on the service after a failover, which must therefore complete during the fault.
  const fast = scenario.fastFailover?.(readParams(scenario.params, params));
  const scan = { seed, params: { ...params, ...fast }, ...defaultWindow(calm.engine.reached) };
  const { at } = scan;
  const settled = afterFailover(scan);
  const usual = answeredIn(calm, settled);
  const groups = [...clientGroups(requestsIn(calm, ...settled)).keys()];
  const trial = (kind: FaultTrial['kind'], name: string, nodes: readonly string[], faulted: RunResult): FaultTrial => {
    const result = ofUsers(faulted);
    const [failed, failedAnyway] = [result, calm].map((one) => failedFrom(one, at)) as [number, number];
    return {
      kind,
      name,
      nodes,
      answered: answeredIn(result, settled),
      answeredByGroup: Object.fromEntries(groups.map((group) => [group, answeredIn(result, settled, group)])),
      lost: Math.max(0, failed - failedAnyway),
      of: requestsIn(result, at, Infinity).length,
      counted: Object.fromEntries(counters.map((counter) => [counter, total(result, counter) - total(calm, counter)])),
      ...harmIn(result),
    };
  };
  // A repair takes much longer than this run. Its short fault stands for the time in which the failure is known.
  const known = withWorld(scenario, (world) => {
    world.links({ resetOnCrash: true });
    world.exceptions.set('ineffective-setting links.resetOnCrash', 'intended');
  });
  const down = (kind: FaultTrial['kind'], name: string, nodes: readonly string[]): FaultTrial =>
    trial(kind, name, nodes, runWithFault(known, scan, { kind: 'kill', nodes }));
  const failures = machines.flatMap((part) => setsDown(part).map((nodes) => down('machines', part.part, nodes)));
  const spike = [trafficSpike({ at, for: scan.for, factor: spikeFactor })];
  const figures = runMetrics(calm, { warmUp: WARM_UP });
  return {
    answered: usual,
    p99: Math.max(
      ...['', ...groups.map((group) => `${group}/`)].flatMap(
        (scope) => figures.get(`${scope}latency.p99`) ?? (scope === '' ? NaN : []),
      ),
    ),
    load: loadOf(calm),
    busiest: busiestOf(calm, machines),
    availability:
      groups.length === 0
        ? 0
        : Math.min(
            ...groups.map((group) => availabilityOf(group, answeredIn(calm, settled, group), machines, failures)),
          ),
    trials: [
      ...failures,
      ...sites.map(({ name, nodes }) => down('site', name, nodes)),
      trial('crowd', '', [], run(scenario, { seed, params, faults: spike, reruns: false })),
    ],
    calm,
  };
}

/**
 * Returns the sets of a component's machines to fail: one, then two. All combinations are tried unless the machines are
 * interchangeable.
 */
function setsDown({ nodes, alike, up }: ComponentInstances): readonly (readonly string[])[] {
  if (up === 1) return nodes.map((node) => [node]).slice(0, alike ? 1 : undefined);
  if (alike) return [nodes.slice(0, 1), ...(nodes.length > 1 ? [nodes.slice(0, 2)] : [])];
  return [...nodes.map((node) => [node]), ...pairsOf(nodes)];
}

/** Returns the availability for one client group. `usual` is the group's success rate without faults. */
function availabilityOf(
  group: string,
  usual: number,
  machines: readonly ComponentInstances[],
  failures: readonly FaultTrial[],
): number {
  const trials = failures.map((trial) => ({ ...trial, answered: trial.answeredByGroup[group] ?? 0 }));
  return machines.reduce(
    (product, part) => product * (expected(part, trials, usual) / Math.max(usual, Number.MIN_VALUE)),
    usual,
  );
}

/** Returns the expected success rate, averaged over the number of the component's machines that are down. */
function expected({ nodes, up }: ComponentInstances, trials: readonly FaultTrial[], usual: number): number {
  const n = nodes.length;
  const own = trials.filter((trial) => trial.nodes.every((node) => nodes.includes(node)));
  const meanOf = (k: number): number => {
    const answered = own.filter((trial) => trial.nodes.length === k).map((trial) => Math.min(trial.answered, usual));
    return answered.reduce((sum, share) => sum + share, 0) / Math.max(1, answered.length);
  };
  const down = 1 - up;
  const none = pow(up, n) * usual;
  const one = n * pow(up, n - 1) * down * meanOf(1);
  return none + one + (n > 1 ? ((n * (n - 1)) / 2) * pow(up, n - 2) * down * down * meanOf(2) : 0);
}

const requestsIn = ({ operations }: RunResult, from: Micros, to: Micros): RunResult['operations'] =>
  operations.filter((one) => latencyStart(one) >= from && latencyStart(one) < to);

/** Returns the fraction of requests that succeeded, in the worst client group or in the group `name`. */
function answeredIn(result: RunResult, [from, to]: readonly [Micros, Micros], name?: string): number {
  const groups = [...clientGroups(requestsIn(result, from, to))].filter(
    ([group]) => name === undefined || group === name,
  );
  const shares = groups.map(([, own]) => own.filter(({ outcome }) => outcome === 'ok').length / own.length);
  return shares.length === 0 ? 0 : Math.min(...shares);
}

const failedFrom = (result: RunResult, at: Micros): number =>
  requestsIn(result, at, Infinity).filter(({ outcome }) => outcome !== 'ok').length;

const total = ({ metrics }: RunResult, counter: string): number =>
  metrics.counters.reduce((sum, { name, value }) => (name === counter ? sum + value : sum), 0);

/** Returns the time from the first request to the last. Clients are idle during the last second of the run. */
function spanOf({ operations }: RunResult): Micros {
  const first = operations[0];
  const last = operations.at(-1);
  return first === undefined || last === undefined ? 0 : Math.max(1, latencyStart(last) - latencyStart(first));
}

const loadOf = (result: RunResult): number => (result.operations.length * s(1)) / Math.max(1, spanOf(result));

function busiestOf(result: RunResult, machines: readonly ComponentInstances[]): AvailabilityResult['busiest'] {
  const busy = result.metrics.gauges.flatMap(({ scope, name, mean, capacity = Infinity }) => {
    const part = machines.find(({ nodes }) => nodes.includes(scope))?.part;
    if (name !== 'cpu.busy' || part === undefined || capacity === Infinity) return [];
    return [{ part, share: (mean * result.engine.reached) / spanOf(result) / capacity }];
  });
  return busy.toSorted((a, b) => b.share - a.share)[0];
}
