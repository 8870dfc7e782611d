/** Asserts the invariants of the world that need a pass over its parts. Every run ends with that. */
import { assert } from '../base/assert.ts';
import { SimulationError } from '../base/errors.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import type { ConservationRule } from './actors/actor.ts';
import { EventKind } from './event-kind.ts';
import type { Network } from './network/network.ts';
import type { World } from './world.ts';

/**
 * Asserts three invariants. Messages: sent + duplicated = delivered + dropped + in flight, where messages in flight are
 * counted one by one. CPU work: Little's law holds exactly for each CPU. Requests: each actor's `conservation` rule
 * holds.
 * @throws AssertionError if messages or CPU work are not conserved, or the queue, a link or a node is inconsistent.
 * @throws SimulationError if an actor's own rule is broken.
 */
export function assertConserved(world: World, { counters }: MetricsJson): void {
  const { network } = world;
  world.queue.assertInvariants();
  const scattered = countInFlight(world);
  assert(
    scattered === network.inFlight,
    `messages are not conserved: the counters give ${network.inFlight} in flight, but ${scattered} were found`,
  );
  assertLinksConsistent(network);
  for (const node of world.nodes) {
    node.assertInvariants();
    const { cpu } = node.used;
    const over = cpu?.accounting.workOverTime;
    const of = cpu?.accounting.timeOfWork;
    assert(over === of, `the CPU of ${node.id} violates Little's law: ${over} is not ${of}`);
  }
  assertActorsConserve(world, counters);
}

/** A message that waits on a link counts as in flight, so the counters cannot show that it is stuck. See network.ts. */
function assertLinksConsistent({ conditions, links, mayIntercept }: Network): void {
  const kinds = new Set(conditions.map(({ disturbance }) => disturbance.kind));
  for (const { from, to, law, held, backlog, retransmitting } of links) {
    if (held.length > 0) assert(kinds.has('hold'), `the link ${from.id} → ${to.id} holds messages without a clog`);
    if (backlog.length + (retransmitting?.size ?? 0) > 0)
      assert(law.transport === 'stream', `the link ${from.id} → ${to.id} retransmits datagrams`);
  }
  const isBlocked = kinds.has('drop') || kinds.has('hold') || links.some(({ backlog }) => backlog.length > 0);
  assert(mayIntercept === isBlocked, `mayIntercept is ${mayIntercept}, but the faults and backlogs give ${isBlocked}`);
}

function assertActorsConserve({ nodes }: World, counters: MetricsJson['counters']): void {
  // Skip nodes that have crashed: they lost their state, but their counters continued.
  const keepers = nodes.filter(
    ({ actor, life, status }) =>
      actor.conservation !== undefined && life === 0 && (status === 'up' || status === 'paused'),
  );
  if (keepers.length === 0) return;
  const counted = new Map(counters.map(({ scope, name, value }) => [`${scope}\0${name}`, value]));
  for (const { id, actor, state } of keepers) {
    const sumOf = (names: readonly string[]): number =>
      names.reduce((sum, name) => sum + (counted.get(`${id}\0${name}`) ?? 0), 0);
    const { came, left, open } = actor.conservation as ConservationRule<unknown>;
    const received = sumOf(came);
    const gone = sumOf(left);
    const waiting = open(state);
    if (received === gone + waiting) continue;
    const entries = `${received} arrived (${came.join(', ')}), ${gone} left (${left.join(', ')}), ${waiting} are open`;
    throw new SimulationError('books', `the conservation rule of ${id} is broken: ${entries}`);
  }
}

/**
 * Counts the messages in flight one by one: in the event queue, held by a clog or a paused or stalled node, or awaiting
 * retransmission.
 */
export function countInFlight({ queue, nodes, network }: World): number {
  let found = 0;
  queue.forEachPending((_handle, _at, kind) => {
    if (kind <= EventKind.response) found++;
  });
  for (const { held, unsent = [] } of nodes)
    found += held.filter((event) => event.kind <= EventKind.response).length + unsent.length;
  for (const { held, backlog, retransmitting } of network.links)
    found += held.length + backlog.length + (retransmitting?.size ?? 0);
  return found;
}
