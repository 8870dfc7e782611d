/**
 * What a system bears, and how available that makes it: its machines fail one after another, alone and in pairs, a data centre goes, a crowd comes.
 *
 * Machines fail so rarely that a run would have to last for years to see what their failures cost. So each failure is forced in a run of its own, with the same
 * seed, and counts as often as it happens (stratified sampling): with machines that fail independently of each other, availability is the sum over who is down
 * of how likely that is, times the share of requests that is answered then. What stands in for each other are the copies of one part; parts multiply. Three
 * copies down at once count as nobody answered. What a failover itself costs is told, and is nothing beside an outage of an hour.
 */
import { pow } from '../base/maths.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { s, type Micros } from '../base/time.ts';
import { crash, trafficSpike } from '../faults/index.ts';
import { schedule, type FaultSchedule } from '../faults/core/schedule.ts';
import { clientGroups, clientNodeOf, userRequests } from '../history/client-groups.ts';
import { awaitedFrom } from '../metrics/latency-start.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { figuresOf } from './run-metrics.ts';

/** The copies of one part, which stand in for each other. Plain data. */
export interface PartCopies {
  readonly part: string;
  readonly nodes: readonly string[];
  /** Share of the time that each of them is up, 0…1. 1: its failures are somebody else's. */
  readonly up: number;
  /** None has a role of its own, so that it does not matter which of them fails. */
  readonly alike: boolean;
}

/** Machines that go together: a data centre. */
export interface DataCentre {
  readonly name: string;
  readonly nodes: readonly string[];
}

export interface EnduranceOptions {
  readonly machines: readonly PartCopies[];
  readonly sites: readonly DataCentre[];
  /** So many times the load comes at once. Default 5. */
  readonly crowd?: number;
  /** Default: the scenario's. */
  readonly seed?: string;
  readonly params?: Readonly<Record<string, unknown>>;
  /** Counters of nodes that say what a fault costs besides answers. */
  readonly counters?: readonly string[];
}

const OPTIONS: OptionFields<EnduranceOptions> = {
  machines: 'a list of parts with their machines',
  sites: 'a list of data centres',
  crowd: true,
  seed: true,
  params: true,
  counters: true,
};

/** What became of one fault. */
export interface FaultTrial {
  readonly kind: 'machines' | 'site' | 'crowd';
  /** The part or the data centre; empty for a crowd. */
  readonly name: string;
  /** Machines that were down. */
  readonly nodes: readonly string[];
  /** Share of the requests that was answered when whoever takes over had had the time to do so. */
  readonly answered: number;
  /** The same share for each client group. `answered` is the lowest of them. */
  readonly answeredByGroup: Readonly<Record<string, number>>;
  /** Requests that failed, from the beginning of the fault to the end of the run, and would not have without it. */
  readonly lost: number;
  /** Of so many. */
  readonly of: number;
  /** By how much the counters grew that were asked for. */
  readonly counted: Readonly<Record<string, number>>;
}

export interface Endurance {
  /** Share of the requests that is answered while nothing fails. */
  readonly answered: number;
  /** The p99 latency of the slowest client group while nothing fails, µs. */
  readonly p99: Micros;
  /** Requests a second. */
  readonly load: number;
  /** The part whose processors have most to do, and which share of their time. */
  readonly busiest: { readonly part: string; readonly share: number } | undefined;
  /** The share of requests that succeed in the long run, given the machines' failure rates, in the worst client group. */
  readonly availability: number;
  readonly trials: readonly FaultTrial[];
  /** The run in which nothing fails. */
  readonly calm: RunResult;
}

/** Nobody asks before groups have elected their leaders. */
const WARM_UP = s(1);

/** Strikes a scenario, whose own faults are left out. Throws ConfigError. */
export function measureAvailability(scenario: Scenario, options: EnduranceOptions): Endurance {
  checkOptions(options, OPTIONS, 'measureAvailability');
  const { machines, sites, crowd = 5, seed = scenario.seed, params = {}, counters = [] } = options;
  const own = new Set(machines.flatMap(({ nodes }) => nodes));
  // Parts that ask for something themselves, such as workers, are no users.
  const runWith = (faults: FaultSchedule, traffic = false): RunResult => {
    const result = run(scenario, { seed, params, faults, traffic });
    return {
      ...result,
      operations: userRequests(result.operations).filter((one) => !own.has(clientNodeOf(one))),
    };
  };
  const calm = runWith([], true);
  const end = calm.engine.reached;
  const [at, length] = [Math.floor(end / 4), Math.floor(end * 0.4)];
  const settled = [at + length / 2, at + length] as const;
  const usual = answeredIn(calm, settled);
  const groups = [...clientGroups(requestsIn(calm, ...settled)).keys()];
  const trial = (
    kind: FaultTrial['kind'],
    name: string,
    nodes: readonly string[],
    faults: FaultSchedule,
  ): FaultTrial => {
    const result = runWith(faults);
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
    };
  };
  const down = (kind: FaultTrial['kind'], name: string, nodes: readonly string[]): FaultTrial =>
    trial(kind, name, nodes, schedule(nodes.map((node) => crash({ node, at, for: length }))));
  const failures = machines.flatMap((part) => setsDown(part).map((nodes) => down('machines', part.part, nodes)));
  const figures = figuresOf(calm, { warmUp: WARM_UP });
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
      trial('crowd', '', [], schedule([trafficSpike({ at, for: length, factor: crowd })])),
    ],
    calm,
  };
}

/** Which machines of a part are tried together: one, then two; each of them where it matters which. */
function setsDown({ nodes, alike, up }: PartCopies): readonly (readonly string[])[] {
  if (up === 1) return nodes.map((node) => [node]).slice(0, alike ? 1 : undefined);
  if (alike) return [nodes.slice(0, 1), ...(nodes.length > 1 ? [nodes.slice(0, 2)] : [])];
  const pairs = nodes.flatMap((first, i) => nodes.slice(i + 1).map((second) => [first, second]));
  return [...nodes.map((node) => [node]), ...pairs];
}

/** `usual` is the share of the group's requests that succeed without any failure. */
function availabilityOf(
  group: string,
  usual: number,
  machines: readonly PartCopies[],
  failures: readonly FaultTrial[],
): number {
  const trials = failures.map((trial) => ({ ...trial, answered: trial.answeredByGroup[group] ?? 0 }));
  return machines.reduce(
    (product, part) => product * (expected(part, trials, usual) / Math.max(usual, Number.MIN_VALUE)),
    usual,
  );
}

/** The share that is answered, on average over how many of the part's machines are down. */
function expected({ nodes, up }: PartCopies, trials: readonly FaultTrial[], usual: number): number {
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
  operations.filter((one) => awaitedFrom(one) >= from && awaitedFrom(one) < to);

/** The share of requests that succeeded, in the worst client group or in the group `name`. */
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

/** From the first request to the last: nobody asks in the last second. */
function spanOf({ operations }: RunResult): Micros {
  const [first, last] = [operations[0], operations.at(-1)];
  return first === undefined || last === undefined ? 0 : Math.max(1, awaitedFrom(last) - awaitedFrom(first));
}

const loadOf = (result: RunResult): number => (result.operations.length * s(1)) / Math.max(1, spanOf(result));

function busiestOf(result: RunResult, machines: readonly PartCopies[]): Endurance['busiest'] {
  const busy = result.metrics.gauges.flatMap(({ scope, name, mean, capacity = Infinity }) => {
    const part = machines.find(({ nodes }) => nodes.includes(scope))?.part;
    if (name !== 'cpu.busy' || part === undefined || capacity === Infinity) return [];
    return [{ part, share: (mean * result.engine.reached) / spanOf(result) / capacity }];
  });
  return busy.toSorted((a, b) => b.share - a.share)[0];
}
