/**
 * The test for a single point of failure, which scans and searches share. A component fails for a long time in the
 * middle of the run, and service is measured in the second half of that time, when a failover has had time to complete.
 * Each client group is evaluated as a whole, for each endpoint, for reads and writes, and for the keys of each shard.
 * So is the work that its requests leave to queues and consumers.
 */
import { s, type Micros } from '../base/time.ts';
import {
  DEGRADED_BELOW,
  DOWN_BELOW,
  failsMoreOften,
  isBelow,
  isWorseThanOthers,
  plus,
  sizeOf,
  successRate,
} from '../check/core/service-level.ts';
import type { Sample } from '../check/core/service-level.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import {
  areSiblings,
  ByRequestClass,
  classKey,
  isWhole,
  shardOfNode,
  withAllKeys,
} from '../history/request-classes.ts';
import type { RequestClass } from '../history/request-classes.ts';
import type { ServiceLevel } from '../metrics/recovery-outcome.ts';
import type { WorkProgress } from './audit.ts';
import type { RunResult } from './result.ts';

/** The requests of a run and, if it has a ledger, the progress of their work. */
export interface ServedRun extends Pick<RunResult, 'seed' | 'operations'> {
  readonly progress?: readonly WorkProgress[];
}

/** The start and the duration of a fault. */
export interface FaultWindow {
  readonly at: Micros;
  readonly for: Micros;
}

/** Returns the fault window for a run of this duration: it starts after a quarter and lasts two fifths of it. */
export const defaultWindow = (end: Micros): FaultWindow => ({ at: Math.floor(end / 4), for: Math.floor(end * 0.4) });

/** Returns the second half of a fault window. */
export const afterFailover = ({ at, for: length }: FaultWindow): readonly [from: Micros, to: Micros] => [
  at + length / 2,
  at + length,
];

/** A class of one client group's requests in the run without faults. */
export interface BaselineService extends RequestClass {
  readonly client: string;
  /** The outcomes in the second half of the fault window. */
  readonly late: Sample;
  /** The outcomes in the whole run. */
  readonly overall: Sample;
  /** For work, the time from which it is measured. */
  readonly from?: Micros;
}

/** The service that a class of one client group's requests gets in the second half of a fault. */
export interface ClassService extends RequestClass, Readonly<Sample> {
  readonly client: string;
  /** It is `undecided` if there was no request, or if the requests failed but are too few to show that the class is down. */
  readonly level: ServiceLevel | 'undecided';
}

class Outcomes {
  readonly late: Sample = { ok: 0, failed: 0 };
  readonly overall: Sample = { ok: 0, failed: 0 };
  private readonly from: Micros;
  private readonly to: Micros;

  constructor(window: FaultWindow) {
    [this.from, this.to] = afterFailover(window);
  }

  add({ outcome, invokedAt, completedAt }: Operation): void {
    const { from, to, late, overall } = this;
    if (outcome === 'ok') overall.ok++;
    else if (outcome !== 'pending') overall.failed++;
    if (outcome === 'ok' && completedAt < to) late.ok += Number(completedAt >= from);
    else if (invokedAt >= from && invokedAt < to)
      // A request that had to wait for the end of the fault was not served during it.
      late.failed += Number(outcome !== 'ok' || to - invokedAt > Math.min(s(1), (to - from) / 2));
  }
}

function outcomesIn({ operations }: ServedRun, window: FaultWindow): ReadonlyMap<string, ByRequestClass<Outcomes>> {
  const groups = [...clientGroups(userRequests(operations))].map(([client, requests]) => {
    const classes = new ByRequestClass(() => new Outcomes(window));
    for (const request of requests) classes.add(request);
    return [client, classes] as const;
  });
  return new Map(groups);
}

/** Work is measured for this many times its longest stall without faults, which long jobs and batches cause. */
const STALLS_MEASURED = 1.5;

function baselineWork(progress: WorkProgress, window: FaultWindow): BaselineService | [] {
  const [middle, to] = afterFailover(window);
  const from = Math.max(window.at, Math.min(middle, to - STALLS_MEASURED * progress.longestStall()));
  const late = progress.between(from, to);
  const isDone = late.ok > 0 || (late.failed === 0 && progress.between(0, Infinity).ok > 0);
  return isDone ? { client: progress.client, ...progress.of, late, overall: late, from } : [];
}

/** Returns the classes that are served in a run without faults. */
export const baselineService = (run: ServedRun, window: FaultWindow): readonly BaselineService[] => [
  ...[...outcomesIn(run, window)].flatMap(([client, classes]) =>
    [[{}, classes.whole] as const, ...classes.parts()]
      .filter(([, { overall }]) => classes.whole.late.ok > 0 && overall.ok > 0)
      .map(([of, { late, overall }]) => ({ client, ...of, late, overall })),
  ),
  ...(run.progress ?? []).flatMap((progress) => baselineWork(progress, window)),
];

const NONE: Sample = { ok: 0, failed: 0 };

/** Returns a function that gives the outcomes of a class during the fault. */
function samplesIn(run: ServedRun, window: FaultWindow): (of: BaselineService) => Sample {
  const outcomes = outcomesIn(run, window);
  const work = new Map(run.progress?.map((one) => [`${one.client} ${classKey(one.of)}`, one]));
  return (of) =>
    (of.from === undefined
      ? outcomes.get(of.client)?.get(of)?.late
      : work.get(`${of.client} ${classKey(of)}`)?.between(of.from, window.at + window.for)) ?? NONE;
}

function levelOf(sample: Sample, baseline: BaselineService, faulted: readonly string[]): ClassService['level'] {
  const { late, overall, shard } = baseline;
  const usual = failsMoreOften(late, overall) || isBelow(late, DEGRADED_BELOW * successRate(overall)) ? late : overall;
  const rate = successRate(sample);
  const usualRate = successRate(usual);
  if (isWhole(baseline)) {
    // Blocked users send nothing, so a group is measured by the number of its successes.
    if (sample.ok < DOWN_BELOW * late.ok) return 'down';
    if (sample.ok < DEGRADED_BELOW * late.ok - 3 * Math.sqrt(late.ok)) return 'degraded';
  } else if (sizeOf(sample) === 0) return 'undecided';
  else if (rate < DOWN_BELOW * usualRate) {
    // If one of two instances fails, a few requests can all reach it by chance. That does not apply to the only node of a shard.
    const isOnlyNode = shard !== undefined && faulted.includes(shard);
    return isBelow(sample, usualRate / 2) || (isOnlyNode && failsMoreOften(sample, usual)) ? 'down' : 'undecided';
  }
  return rate < DEGRADED_BELOW * usualRate && failsMoreOften(sample, usual) ? 'degraded' : 'up';
}

/** Returns the classes of the shards that these nodes belong to. One that had no request in the baseline is taken to be like its siblings. */
const classesOfShards = (baseline: readonly BaselineService[], nodes: readonly string[]): readonly BaselineService[] =>
  [...new Set(nodes.map(shardOfNode))].flatMap((shard) => {
    const siblings = baseline.filter((one) => one.shard !== undefined && areSiblings(one.shard, shard));
    const alike = Map.groupBy(siblings, (one) => `${one.client} ${classKey(withAllKeys(one))}`);
    return [...alike.values()].map(
      (same) => same.find((one) => one.shard === shard) ?? { ...(same[0] as BaselineService), shard },
    );
  });

/** The most further runs for a class whose few requests have failed, and for one that has had no request. */
const MAX_REPEATS = { failing: 30, absent: 3 };

/**
 * Returns the service of each class during a fault on the nodes `faulted`. If only a rare class may be down, `repeat` is called for runs
 * of the same fault with other seeds, until they have enough of its requests.
 */
export function serviceDuring(
  run: ServedRun,
  window: FaultWindow,
  baseline: readonly BaselineService[],
  faulted: readonly string[],
  repeat: (seed: string) => ServedRun | undefined,
): readonly ClassService[] {
  const first = samplesIn(run, window);
  const ofFaulted = classesOfShards(baseline, faulted);
  // The keys of a faulted shard also belong to shards of other components, which are not to blame.
  const isNotable = (one: BaselineService): boolean =>
    one.shard === undefined || (ofFaulted.length === 0 && isWorseThanOthers(first(one), first(withAllKeys(one))));
  // The endpoints and kinds of a replicated shard are too many to repeat the run for each that has had no request.
  const isFollowed = (one: BaselineService): boolean =>
    (one.endpoint ?? one.kind) === undefined || faulted.includes(one.shard ?? '') || sizeOf(first(one)) > 0;
  const classes = [...baseline.filter(isNotable), ...ofFaulted.filter(isFollowed)];
  let services: readonly ClassService[] = [];
  for (let next: ServedRun | undefined = run, repeats = 0; next !== undefined;) {
    const sampleOf = next === run ? first : samplesIn(next, window);
    const before = services;
    services = classes.map((one, i) => {
      const known = before[i];
      if (known !== undefined && known.level !== 'undecided') return known;
      const { late: _late, overall: _overall, from: _from, ...of } = one;
      const sample = plus(known ?? NONE, sampleOf(one));
      return { ...of, level: levelOf(sample, one, faulted), ...sample };
    });
    const limits = services.map(({ level, failed }) =>
      level === 'undecided' ? MAX_REPEATS[failed > 0 ? 'failing' : 'absent'] : 0,
    );
    if (isDown(services) || repeats >= Math.max(0, ...new Set(limits))) break;
    next = repeat(`${run.seed}/${++repeats}`);
  }
  return services;
}

export const isDown = (services: readonly ClassService[]): boolean => services.some(({ level }) => level === 'down');
