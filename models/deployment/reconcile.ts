/** The reconciliation loop, which starts and stops servers according to a plan and tracks progress. */
import type { Flow, Micros } from '../../sim/index.ts';
import type { ServerStatus, VersionedRef } from './fleet.ts';
import type { VersionCount } from './rolling-update.ts';
import type { Release } from './strategy.ts';

/** The desired number of instances of each version. */
export interface Counts {
  readonly old: number;
  readonly fresh: number;
}

export interface ReplicaPlan {
  /** Returns the counts for the next step. */
  next(old: VersionCount, fresh: VersionCount): Counts;
  isThere(old: VersionCount, fresh: VersionCount): boolean;
  /**
   * Whether to start no server until all stopping servers have drained. Kubernetes' rolling updates do not count
   * draining pods.
   */
  readonly waitsForDrains?: boolean;
}

export interface ProgressLimits {
  /** How long a new server must stay ready before it counts as available. */
  readonly minReady: Micros;
  /** The maximum time without progress. */
  readonly progressDeadline: Micros;
}

/**
 * Drives the servers towards the plan's goal. Returns false if the progress deadline passes first. `from` is the old
 * version and `to` the new one.
 */
export function* reconcile(
  { fleet, from, to, last = [] }: Pick<Release, 'fleet' | 'from' | 'to' | 'last'>,
  course: ReplicaPlan,
  { minReady, progressDeadline }: ProgressLimits,
): Flow<boolean> {
  let readySince = new Map<string, Micros>();
  let furthest: readonly number[] = [];
  let movedAt = fleet.now;
  for (;;) {
    const all = yield* fleet.look();
    const { now } = fleet;
    const there = all.filter(({ version, isLeaving }) => version !== '' && isLeaving !== true);
    const freshOnes = there.filter(({ version }) => version === to);
    const oldOnes = there.filter(({ version }) => version !== to);
    const ready = freshOnes.filter(({ isReady }) => isReady).map(({ server }) => server.id);
    readySince = new Map(ready.map((id) => [id, readySince.get(id) ?? now]));
    const available = ready.filter((id) => now - (readySince.get(id) as Micros) >= minReady).length;
    // A server that has never responded counts as old, because it may come back with the old version.
    const old = { instances: oldOnes.length + fleet.silent, ready: oldOnes.filter(({ isReady }) => isReady).length };
    const fresh = { instances: freshOnes.length, ready: available };
    if (course.isThere(old, fresh)) return true;

    const reached = [fresh.instances, fresh.ready, -old.instances];
    if (reached.some((count, i) => count > (furthest[i] ?? -Infinity))) {
      furthest = reached.map((count, i) => Math.max(count, furthest[i] ?? count));
      movedAt = now;
    } else if (now - movedAt > progressDeadline) return false;

    const next = course.next(old, fresh);
    const mustWait = course.waitsForDrains === true && all.some(({ isLeaving }) => isLeaving === true);
    const spare = mustWait ? [] : all.filter(({ version }) => version === '');
    const back = Math.max(0, next.old - old.instances);
    yield* fleet.give(serversOf(spare.slice(0, back)), from);
    yield* fleet.give(serversOf(spare.slice(back, back + Math.max(0, next.fresh - fresh.instances))), to);
    yield* fleet.give(surplus(oldOnes, next.old, last), undefined);
    yield* fleet.give(surplus(freshOnes, next.fresh, last), undefined);
    yield* fleet.sleep();
  }
}

const serversOf = (some: readonly ServerStatus[]) => some.map(({ server }) => server);

/** Selects the servers to stop: those that are not ready first, and those in `last` after all others. */
function surplus(some: readonly ServerStatus[], most: number, last: readonly VersionedRef[]): VersionedRef[] {
  const rank = ({ server, isReady }: ServerStatus): number =>
    last.some(({ id }) => id === server.id) ? 2 : Number(isReady);
  return serversOf(some.toSorted((a, b) => rank(a) - rank(b)).slice(0, Math.max(0, some.length - most)));
}
