/** PostgreSQL's deadlock check, on the waits that the engine reports. The real one would run in real time. */
import type { LockWait } from '../engine/engine.ts';

/** Returns the waits of a cycle that starts at `pid`. */
function findCycle(
  waits: readonly LockWait[],
  pid: number,
  blockersOf: (wait: LockWait) => readonly number[],
): LockWait[] | undefined {
  const unvisited = new Map(waits.filter(({ type }) => type !== 'snapshot').map((wait) => [wait.pid, wait]));
  const from = (at: number): LockWait[] | undefined => {
    const wait = unvisited.get(at);
    if (wait === undefined) return undefined;
    unvisited.delete(at);
    for (const next of blockersOf(wait)) {
      const rest = next === pid ? [] : from(next);
      if (rest !== undefined) return [wait, ...rest];
    }
    return undefined;
  };
  return from(pid);
}

/**
 * Returns the cycle that makes `pid` the victim of a deadlock, or `reorder` if PostgreSQL would try to break the cycle by
 * moving a waiter ahead in its queue. It rejects such a move if one of the two waiters is in a cycle of holders.
 */
export function findDeadlock(waits: readonly LockWait[], pid: number): LockWait[] | 'reorder' | undefined {
  const hardCycle = (start: number): LockWait[] | undefined => findCycle(waits, start, ({ holders }) => holders);
  if (findCycle(waits, pid, ({ holders, ahead }) => [...holders, ...ahead]) === undefined) return undefined;
  const stuck = new Set(waits.map((wait) => wait.pid).filter((waiter) => hardCycle(waiter) !== undefined));
  const immovable = ({ pid: waiter, holders, ahead }: LockWait): number[] => [
    ...holders,
    ...ahead.filter((blocker) => stuck.has(waiter) || stuck.has(blocker)),
  ];
  return hardCycle(pid) ?? findCycle(waits, pid, immovable) ?? 'reorder';
}

export const describeCycle = (cycle: readonly LockWait[]): string =>
  cycle
    .map(
      ({ pid, lock }, i) =>
        `Process ${pid} waits for ${lock}; blocked by process ${cycle[(i + 1) % cycle.length]?.pid}.`,
    )
    .join('\n');
