import type { Micros } from '../../base/time.ts';
import type { Node } from '../nodes/node.ts';

/** Returns, for each open-loop client, the due times of the requests that it has not started yet, in virtual time. */
export function waitingAt(nodes: readonly Node[], now: Micros): ReadonlyMap<string, readonly Micros[]> {
  const found = new Map<string, readonly Micros[]>();
  for (const { id, actor, status, state, clock } of nodes) {
    const { waiting } = actor.spec;
    if (waiting === undefined) continue;
    const isThere = status === 'up' || status === 'paused';
    const due = isThere ? waiting(state) : [];
    found.set(
      id,
      due.map((at) => Math.max(0, Math.round(now - (clock.monotonic - at)))),
    );
  }
  return found;
}
