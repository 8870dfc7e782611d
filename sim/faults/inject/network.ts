/** Injects network faults, as conditions on the affected links. */
import { compile } from '../../random/sampler.ts';
import type { RandomStream } from '../../random/stream.ts';
import { breakConnections } from '../../world/connections/broken-connection.ts';
import { messageKey } from '../../world/network/link-fate.ts';
import type { Condition, Disturbance } from '../../world/network/link.ts';
import type { Node } from '../../world/nodes/node.ts';
import { closeSockets, resetSockets } from '../../world/nodes/process.ts';
import type { FaultOf } from '../core/fault.ts';
import { acrossGroups, acrossPairs, between, clogged } from '../core/reach.ts';
import type { ActiveFault } from './active-fault.ts';

type Applies = Condition['applies'];

/** Applies a disturbance to links until the fault ends. Returns a function that removes it earlier. */
function impose(force: ActiveFault, disturbance: Disturbance, applies: Applies): () => void {
  const { network } = force.world;
  const condition: Condition = { name: force.id, disturbance, effect: force.effect, applies };
  network.impose(condition);
  const lift = (): void => network.lift(condition);
  force.atEnd(lift);
  return lift;
}

const DROP: Disturbance = { kind: 'drop' };

/** Partitions these nodes from all others. They can still reach each other. */
export function isolateNodes(force: ActiveFault, nodes: readonly Node[]): void {
  const inside = new Set(nodes);
  impose(force, DROP, (from, to) => inside.has(from) !== inside.has(to));
}

/**
 * Calls `stop` before the node sends a message to another node. Messages sent while the node is paused are held until
 * it resumes.
 */
export function stopBeforeSending(force: ActiveFault, node: Node, stop: () => void): void {
  impose(force, { kind: 'stop', stop }, (from) => from === node);
}

function flap(fault: FaultOf<'flapping'>, force: ActiveFault): void {
  const applies = acrossGroups(fault.groups);
  let lift = (): void => undefined;
  force.atEnd(() => lift());
  const cut = (): void => {
    const { network } = force.world;
    const condition: Condition = { name: force.id, disturbance: DROP, effect: force.effect, applies };
    network.impose(condition);
    lift = () => network.lift(condition);
    force.after(fault.down, lift);
    force.after(fault.down + fault.up, cut);
  };
  cut();
}

const keysOf = ({
  messages,
}: FaultOf<'link-delay' | 'loss' | 'duplicate' | 'reorder'>): ReadonlySet<string> | undefined =>
  messages && new Set(messages.map((message) => messageKey(...message)));

const disturbanceOf = (fault: LinkFault): Disturbance => {
  switch (fault.kind) {
    case 'link-delay':
      return {
        kind: 'delay',
        factor: fault.factor ?? 1,
        perLink: true,
        messages: keysOf(fault),
        ...(fault.extra === undefined ? {} : { extra: compile(fault.extra) }),
      };
    case 'jitter':
      return { kind: 'delay', extra: compile(fault.extra) };
    case 'loss':
    case 'duplicate':
      return { kind: fault.kind, probability: fault.probability, messages: keysOf(fault) };
    case 'reorder':
      return { kind: 'reorder', probability: fault.probability, window: fault.window, messages: keysOf(fault) };
    case 'bandwidth':
      return { kind: 'bandwidth', bytesPerSecond: fault.bytesPerSecond };
  }
};

type LinkFault = FaultOf<'link-delay' | 'jitter' | 'loss' | 'duplicate' | 'reorder' | 'bandwidth'>;
type NetworkFault =
  | LinkFault
  | FaultOf<'connection-reset' | 'connection-close' | 'split-writes' | 'node-bandwidth'>
  | FaultOf<'partition' | 'partition-one-way' | 'partition-partial' | 'flapping' | 'clog'>;

export function injectNetworkFault(fault: NetworkFault, force: ActiveFault): void {
  switch (fault.kind) {
    case 'partition':
      impose(force, DROP, acrossGroups(fault.groups));
      return;
    case 'flapping':
      flap(fault, force);
      return;
    case 'partition-one-way':
      impose(force, DROP, between(fault.from, fault.to));
      return;
    case 'partition-partial':
      impose(force, DROP, acrossPairs(fault.pairs));
      return;
    case 'clog':
      impose(force, { kind: 'hold' }, clogged(fault));
      return;
    case 'connection-reset': {
      const applies = between(fault.from, fault.to);
      force.effect.count += breakConnections(force.world, applies) + resetSockets(force.world, applies);
      return;
    }
    case 'connection-close':
      force.effect.count += closeSockets(force.world, between(fault.from, fault.to));
      return;
    case 'split-writes':
      splitWrites(fault, force);
      return;
    case 'node-bandwidth':
      shareWires(fault, force);
      return;
    default:
      impose(force, disturbanceOf(fault), between(fault.from, fault.to));
  }
}

function splitWrites({ from, to, reset = false }: FaultOf<'split-writes'>, force: ActiveFault): void {
  const { world } = force;
  const applies = between(from, to);
  // Each link has its own stream, so shrinking to fewer links keeps the positions.
  const streams = new Map<string, RandomStream>();
  force.join(world.network.splitters, (sender, receiver, length) => {
    const link = `${sender}→${receiver}`;
    if (!applies(world.named(sender), world.named(receiver)) || (reset && (length < 2 || streams.has(link))))
      return undefined;
    force.effect.count++;
    const random = streams.getOrInsertComputed(link, () => force.stream(link));
    // Half of the splits are near an end, where protocols have their length prefixes and delimiters.
    const offset = random.between(reset ? 1 : 0, Math.min(length - 1, random.pick([8, length])));
    return { offset: random.pick([offset, length - offset]), reset };
  });
}

/** Creates one shared bandwidth limit for the node's outgoing traffic, and one for its incoming traffic. */
function shareWires({ node, bytesPerSecond }: FaultOf<'node-bandwidth'>, force: ActiveFault): void {
  const wire = (): Disturbance => ({ kind: 'shared-bandwidth', wire: { bytesPerSecond, busyUntil: 0 } });
  impose(force, wire(), (from) => from.id === node);
  impose(force, wire(), (_, to) => to.id === node);
}
