import type { Micros } from '../base/time.ts';
import type { Node } from './node.ts';

/** By node whose load waits for no answer: when the requests were due, in virtual time, that it has not begun by now. */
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
