/** Finds a total outage that an SLO over the whole run hides. */
import { instantText, s, type Micros, type RunView } from '../../sim/index.ts';
import { eachTarget } from '../../sim/slo/scoped-target.ts';
import type { Design } from '../core/design.ts';
import { foldRequests, LEAST_FAILURES, type Finder } from './finder.ts';

const SHORTEST_OUTAGE = s(1);
/** A fault may cause an outage. It is hidden if it is longer than a usual failover, but a negligible share of the run. */
const USUAL_FAILOVER = s(3);
const NEGLIGIBLE_SHARE = 0.01;

/** Consecutive requests that all failed. */
interface Outage {
  readonly from: Micros;
  until: Micros;
  count: number;
}

const lengthOf = ({ from, until }: Outage): Micros => until - from;

export function hiddenOutage({ checks }: Design, view: RunView): Finder {
  const hasWindow = ([, target]: readonly [string, unknown]): boolean =>
    (target as { window?: Micros }).window !== undefined;
  if (checks.some(({ name, value }) => name === 'recovery' || eachTarget(value).some(hasWindow))) return () => [];
  const outages = foldRequests(
    view,
    (): { current?: Outage | undefined; readonly long: Set<Outage> } => ({ long: new Set() }),
    (state, { outcome, invokedAt }) => {
      if (outcome === 'ok') return void (state.current = undefined);
      const outage = (state.current ??= { from: invokedAt, until: invokedAt, count: 0 });
      outage.until = Math.max(outage.until, invokedAt);
      if (++outage.count >= LEAST_FAILURES && lengthOf(outage) >= SHORTEST_OUTAGE) state.long.add(outage);
    },
  );
  return () => {
    const isUnexplained = ({ until }: Outage): boolean => until < (view.firstFaultAt ?? Infinity);
    const isDiluted = (one: Outage): boolean =>
      lengthOf(one) > USUAL_FAILOVER && lengthOf(one) < NEGLIGIBLE_SHARE * view.end;
    const [outage] = [...outages().long]
      .filter((one) => isUnexplained(one) || isDiluted(one))
      .sort((a, b) => lengthOf(b) - lengthOf(a));
    if (outage === undefined) return [];
    const period = `from ${instantText(outage.from)} to ${instantText(outage.until)}`;
    const remark = isUnexplained(outage) ? 'without any fault' : 'which the length of the run hides';
    return [`every request failed ${period}, ${remark}; add \`recovery\`, or a window such as \`in every 10s\``];
  };
}
