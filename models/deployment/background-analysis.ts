/** Runs a canary analysis in the background of a release step. */
import { s, type Flow } from '../../sim/index.ts';
import type { RequestCounts, CanaryAnalysis, Measurement } from './canary-analysis.ts';
import type { Fleet } from './fleet.ts';
import type { Release, ReleaseEnd } from './strategy.ts';

/** A duration longer than any release. */
export const FOR_EVER = s(1_000_000_000);

/** Returns the cumulative request counts of a group of servers, such as the new version or the baseline. */
export type Count = () => Flow<RequestCounts>;

/** Returns the result of `work`, unless the analysis aborts it first. */
export function* withAnalysis(
  fleet: Fleet,
  analysis: CanaryAnalysis | undefined,
  count: Count,
  work: Flow<ReleaseEnd>,
  baseline?: Count,
): Flow<ReleaseEnd> {
  if (analysis === undefined) return yield* work;
  return yield* fleet.ctx.race([work, evaluate(fleet, analysis, count, baseline)]);
}

/** Takes periodic measurements, and returns only if the version does not pass. */
function* evaluate(fleet: Fleet, analysis: CanaryAnalysis, count: Count, baseline?: Count): Flow<ReleaseEnd> {
  const measurements: Measurement[] = [];
  const since = (now: RequestCounts, then: RequestCounts): RequestCounts => ({
    served: now.served - then.served,
    failed: now.failed - then.failed,
  });
  let before = yield* count();
  let usualBefore = baseline && (yield* baseline());
  for (;;) {
    yield* fleet.sleep(analysis.interval);
    const now = yield* count();
    const usual = baseline && (yield* baseline());
    const latest = since(now, before);
    measurements.push(analysis.measure(latest, usual && since(usual, usualBefore as RequestCounts)));
    before = now;
    usualBefore = usual;
    const verdict = analysis.assess(measurements);
    if (verdict === 'successful') yield* fleet.sleep(FOR_EVER);
    if (verdict === 'running' || verdict === 'successful') continue;
    fleet.ctx.note(
      `the analysis ends as ${verdict}: ${latest.failed} of the last ${latest.served} requests failed or were late${baseline === undefined ? ', compared with no baseline' : ''}`,
    );
    return verdict === 'inconclusive' ? 'stuck' : 'bad';
  }
}

/** Sums the request counts of several nodes, allowing for counters that reset to 0 on restart. */
export class RequestTotals {
  private readonly last = new Map<string, RequestCounts>();
  all: RequestCounts = { served: 0, failed: 0 };

  count(by: string, { served, failed }: RequestCounts): void {
    const known = this.last.get(by);
    const since = known !== undefined && known.served <= served ? known : { served: 0, failed: 0 };
    this.all = {
      served: this.all.served + served - since.served,
      failed: this.all.failed + failed - since.failed,
    };
    this.last.set(by, { served, failed });
  }
}

/** Creates a counter of the requests to version `to`, limited to the `first` servers that run it. */
export function requestCounter({ fleet, to }: Pick<Release, 'fleet' | 'to'>, first = Infinity): Count {
  const sum = new RequestTotals();
  const counted = new Set<string>();
  return function* () {
    for (const observation of yield* fleet.look()) {
      if (observation.version !== to) continue;
      if (counted.size < first) counted.add(observation.server.id);
      if (counted.has(observation.server.id)) sum.count(observation.server.id, observation);
    }
    return sum.all;
  };
}
