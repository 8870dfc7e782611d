/**
 * `navigator.onLine` and its events. A browser is offline while partitions cut it off from every other node, in both directions.
 * With any other fault it stays online, as a real one does behind a broken router.
 */
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { credit } from '../world/effect.ts';
import type { Node } from '../world/nodes/node.ts';
import { fire } from './socket.ts';

/** The time until the browser notices a change, in µs. At the fault's own instant, its reaction would get no step. */
const NOTICE_TIME = 1;

/** The faults that isolate the node count as having had an effect. */
function isIsolated(node: Node): boolean {
  const { nodes, network } = node.world;
  const partitions = network.conditions.filter(({ disturbance }) => disturbance.kind === 'drop');
  const isCut = (from: Node, to: Node): boolean => partitions.some((one) => one.applies(from, to));
  const others = nodes.filter((other) => other !== node);
  if (others.length === 0 || !others.every((other) => isCut(node, other) && isCut(other, node))) return false;
  const causes = partitions.filter((one) => others.some((to) => one.applies(node, to) || one.applies(to, node)));
  credit(causes.map(({ effect }) => effect));
  return true;
}

/** Dispatches `online` and `offline`, and returns the getter of `onLine`. A boot during an isolation starts without an event. */
export function followIsolation(loop: NodeLoop, events: EventTarget): () => boolean {
  const { node } = loop;
  const { world } = node;
  let isOnline = !isIsolated(node);
  const update = (): void => {
    if (isOnline !== isIsolated(node)) return;
    isOnline = !isOnline;
    const type = isOnline ? 'online' : 'offline';
    world.trace?.at('note', node, `the browser goes ${type}`, world.queue.currentCause);
    fire(events, type);
  };
  const { onConditionsChanged } = world.network;
  world.network.onConditionsChanged = (): void => {
    onConditionsChanged?.();
    // The change is an event of the node, so that a pause delays it.
    if (loop.isAlive && isOnline === isIsolated(node)) loop.begin(new Delay(NOTICE_TIME), update);
  };
  return () => isOnline;
}
