/**
 * The permanent faults under which Kafka itself stops accepting or delivering messages.
 *
 * The controller replaces a leader only when its heartbeats stop. A leader that reaches the controller but no follower
 * shrinks the ISR to itself and rejects every write with `acks=all`, because of `min.insync.replicas`. A leader that
 * reaches the controller but not a producer never receives that producer's writes. Both stay leader until the network
 * heals, so a healthy majority of brokers is not enough for progress.
 *
 * A consumer can read from a follower, but after an election it must first validate its position with the new leader
 * (KIP-320). It stops if it cannot reach that leader.
 */
import type { Fault, NodeRef } from '../../sim/index.ts';

interface Roles {
  readonly brokers: readonly NodeRef[];
  readonly controller: NodeRef;
  readonly producers: readonly NodeRef[];
  readonly groups: Readonly<Record<string, readonly NodeRef[]>>;
}

const contains = (nodes: '*' | readonly string[] | undefined, id: string): boolean =>
  nodes === undefined || nodes === '*' || nodes.includes(id);

/** Returns a node's side of a partition, or −1 if it is on neither and reaches both. */
function sideOf(groups: readonly (readonly string[])[], id: string): number {
  const named = groups.findIndex((group) => group.includes(id));
  return named >= 0 ? named : groups.findIndex((group) => group.includes('*'));
}

/** Returns true if a fault stops the messages from one node to another. */
function blocks(fault: Fault, from: string, to: string): boolean {
  switch (fault.kind) {
    case 'isolate':
      return fault.node === from || fault.node === to;
    case 'partition':
    case 'flapping': {
      const a = sideOf(fault.groups, from);
      const b = sideOf(fault.groups, to);
      return a >= 0 && b >= 0 && a !== b;
    }
    case 'partition-partial':
      return fault.pairs.some((pair) => pair.includes(from) && pair.includes(to));
    case 'clog':
      if (fault.nodes !== undefined) return fault.nodes.includes(from) || fault.nodes.includes(to);
      return contains(fault.from, from) && contains(fault.to, to);
    case 'partition-one-way':
      return contains(fault.from, from) && contains(fault.to, to);
    case 'loss':
      return fault.probability === 1 && contains(fault.from, from) && contains(fault.to, to);
    default:
      return false;
  }
}

/** Returns true if the faults cut a broker off from all other brokers or from a client, but not from the controller. */
export function strandsBroker(faults: readonly Fault[], { brokers, controller, producers, groups }: Roles): boolean {
  const clients = [...producers, ...Object.values(groups).flat()];
  const isCut = (a: NodeRef, b: NodeRef): boolean =>
    faults.some((fault) => blocks(fault, a.id, b.id) || blocks(fault, b.id, a.id));
  return brokers.some(
    (broker) =>
      !isCut(broker, controller) &&
      (brokers.every((other) => other === broker || isCut(broker, other)) ||
        clients.some((client) => isCut(broker, client))),
  );
}
