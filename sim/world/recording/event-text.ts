/** Describes the current event, for error messages about the simulated program. */
import { SimulationError } from '../../base/errors.ts';
import { instantText } from '../../base/time.ts';
import type { CallOp, Response } from '../calls/call.ts';
import { EventKind } from '../event-kind.ts';
import { TimerWait } from '../host/timer.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

/** Returns true if the current event belongs to the engine, such as the start of a fault, and not to an actor. */
export const isEngineEvent = ({ queue, nodes }: World): boolean =>
  queue.kind === EventKind.control || nodes[queue.node] === undefined;

/** Returns the node that is booting or handling the current event. */
export const currentNode = (world: World): Node | undefined =>
  world.booting ?? (isEngineEvent(world) ? undefined : world.nodes[world.queue.node]);

const COUNTED = ['livelock', 'max-events'];

/** Runs `work`, and adds the current event to the message of a `livelock` or `max-events` error. */
export function withEventContext<T>(world: World, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof SimulationError) || !COUNTED.includes(error.rule)) throw error;
    throw new SimulationError(error.rule, `${currentEventText(world)}: ${error.message}`);
  }
}

/** Describes the current event: `n1 (server) handling get at 0.0030 s`. */
export function currentEventText(world: World): string {
  const { queue } = world;
  const at = `at ${instantText(queue.now)}`;
  const node = world.nodes[queue.node];
  if (node === undefined || isEngineEvent(world)) return `the world ${at}`;
  const who = `${node.id} (${node.role})`;
  if (queue.kind === EventKind.timer) return `${who}, timer ${node.actor.timerNames[queue.a]}, ${at}`;
  if (queue.payload instanceof TimerWait) return `${who}, timer ${queue.payload.name}, ${at}`;
  if (queue.kind === EventKind.message) return `${who} handling ${world.messages.names[queue.a]} ${at}`;
  const call =
    queue.kind === EventKind.request
      ? (queue.payload as CallOp | undefined)
      : (queue.payload as Response | undefined)?.call;
  if (queue.kind === EventKind.request && call !== undefined) return `${who} handling ${call.message} ${at}`;
  return node.eventLoop === undefined ? `${who}, in a flow, ${at}` : `${who} ${at}`;
}
