/**
 * The test for a single point of failure, which scans and searches share. A component fails for a long time in the
 * middle of the run, and service is measured in the second half of that time, when a failover has had time to complete.
 * Each client group is evaluated as a whole, for each endpoint, and for reads and writes.
 */
import { s, type Micros } from '../base/time.ts';
import {
  DEGRADED_BELOW,
  DOWN_BELOW,
  failsMoreOften,
  isBelow,
  plus,
  sizeOf,
  successRate,
} from '../check/service-level.ts';
import type { Sample } from '../check/service-level.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { ByRequestClass, isWhole, type RequestClass } from '../history/request-classes.ts';
import type { ServiceLevel } from '../metrics/recovery-outcome.ts';
import type { RunResult } from './result.ts';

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

function outcomesIn({ operations }: RunResult, window: FaultWindow): ReadonlyMap<string, ByRequestClass<Outcomes>> {
  const groups = [...clientGroups(userRequests(operations))].map(([client, requests]) => {
    const classes = new ByRequestClass(() => new Outcomes(window));
    for (const request of requests) classes.add(request);
    return [client, classes] as const;
  });
  return new Map(groups);
}

/** Returns the classes that are served in a run without faults. */
export const baselineService = (result: RunResult, window: FaultWindow): readonly BaselineService[] =>
  [...outcomesIn(result, window)].flatMap(([client, classes]) =>
    [[{}, classes.whole] as const, ...classes.parts()]
      .filter(([, { overall }]) => classes.whole.late.ok > 0 && overall.ok > 0)
      .map(([of, { late, overall }]) => ({ client, ...of, late, overall })),
  );

function levelOf(sample: Sample, baseline: BaselineService): ClassService['level'] {
  const { late, overall } = baseline;
  const usual = failsMoreOften(late, overall) || isBelow(late, DEGRADED_BELOW * successRate(overall)) ? late : overall;
  const [rate, usualRate] = [successRate(sample), successRate(usual)];
  if (isWhole(baseline)) {
    // Blocked users send nothing, so a group is measured by the number of its successes.
    if (sample.ok < DOWN_BELOW * late.ok) return 'down';
    if (sample.ok < DEGRADED_BELOW * late.ok - 3 * Math.sqrt(late.ok)) return 'degraded';
  } else if (sizeOf(sample) === 0) return 'undecided';
  // If one of two instances fails, a few requests can all reach it by chance.
  else if (rate < DOWN_BELOW * usualRate) return isBelow(sample, usualRate / 2) ? 'down' : 'undecided';
  return rate < DEGRADED_BELOW * usualRate && failsMoreOften(sample, usual) ? 'degraded' : 'up';
}

/** The most further runs for a class whose few requests have failed, and for one that has had no request. */
const MAX_REPEATS = { failing: 30, absent: 3 };

/**
 * Returns the service of each class during a fault. If only a rare class may be down, `repeat` is called for runs of the
 * same fault with other seeds, until they have enough of its requests.
 */
export function serviceDuring(
  result: RunResult,
  window: FaultWindow,
  baseline: readonly BaselineService[],
  repeat: (seed: string) => RunResult | undefined,
): readonly ClassService[] {
  const none: Sample = { ok: 0, failed: 0 };
  let services: readonly ClassService[] = [];
  for (let next: RunResult | undefined = result, repeats = 0; next !== undefined;) {
    const [outcomes, before] = [outcomesIn(next, window), services];
    services = baseline.map((one, i) => {
      const known = before[i];
      if (known !== undefined && known.level !== 'undecided') return known;
      const { late: _late, overall: _overall, ...of } = one;
      const sample = plus(known ?? none, outcomes.get(one.client)?.get(of)?.late ?? none);
      return { ...of, level: levelOf(sample, one), ...sample };
    });
    const limits = services.map(({ level, failed }) =>
      level === 'undecided' ? MAX_REPEATS[failed > 0 ? 'failing' : 'absent'] : 0,
    );
    if (isDown(services) || repeats >= Math.max(0, ...new Set(limits))) break;
    next = repeat(`${result.seed}/${++repeats}`);
  }
  return services;
}

export const isDown = (services: readonly ClassService[]): boolean => services.some(({ level }) => level === 'down');
