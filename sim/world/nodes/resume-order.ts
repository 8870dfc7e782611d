/**
 * The order in which a node handles the events that a pause has held.
 *
 * After SIGCONT, Node runs its expired timers before it reads a socket, so a call can time out although its response has
 * arrived. Other runtimes read first, or do both in different threads. The seed therefore chooses for each pause between
 * the order of arrival and timers first.
 */
import { RandomStream } from '../../random/stream.ts';
import type { Effect } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import type { HeldEvent, Node } from './node.ts';
import { isLocalTimer } from '../actors/timers.ts';

const isTimer = ({ kind, a }: HeldEvent): boolean => isLocalTimer(kind, a);

/**
 * Moves the held timers to the front if the seed chooses so. The timers keep their order, and so do the other events.
 * Returns true if a timer has overtaken a message.
 * @param pause The fault that has just ended. Its id names the random stream, because shrinking keeps ids but changes times.
 */
export function orderHeldEvents(node: Node, pause: Effect | undefined): boolean {
  const { held, world } = node;
  const overtaken = held.slice(0, held.findLastIndex(isTimer) + 1).filter((event) => !isTimer(event));
  // A choice without an effect would double the orders of an exhaustive search.
  if (overtaken.length === 0) return false;
  if (!new RandomStream(world.seed, `resume/${node.id}/after/${pause?.id ?? 'pause'}`).chance(0.5)) return false;
  node.held = [...held.filter(isTimer), ...held.filter((event) => !isTimer(event))];
  return overtaken.some(({ kind }) => kind <= EventKind.response);
}
