/**
 * The guarantees of a Dynamo-style cart store: no acknowledged add is lost, replicas converge, and a put is
 * acknowledged only when it is on two disks.
 *
 * A random fault schedule may keep nodes paused, down or partitioned until the end. Replicas are therefore compared
 * only among owners that can reach each other. Data on the disk of a node that is down counts as kept, unless that node
 * has been replaced.
 */
import {
  converges,
  noAcknowledgedWriteLost,
  quorumReplicaInvariants,
  s,
  type Check,
  type Operation,
  type RunView,
} from '../../sim/index.ts';
import { mergeCarts, dynamoEntries, type DynamoState, type ShopperState } from '../../models/index.ts';
import { ownersOf, type DynamoGroup } from './dynamo-group.ts';
import { durableCells, restartRecoversData } from './durable-cells.ts';
import { someOperation } from './stateful-checks.ts';

/** The time in which all updates reach all replicas when there are no faults and no new adds. */
const SETTLED = s(3);

/**
 * The number of disks that a put must be on when it is acknowledged, regardless of the store's W. Two allow one node to
 * be lost permanently.
 */
const COPIES = 2;

/** Returns the key and version of a put that has just completed. Its shopper has not started another one yet. */
function written({ id, client }: Operation, view: RunView): { key: string; stamp: unknown } | undefined {
  const latest = view.state<ShopperState>(client)?.latest;
  return latest?.operation === id ? { key: latest.key, stamp: latest.version } : undefined;
}

function onEnoughDisks(group: DynamoGroup): readonly Check[] {
  const { versioning } = group;
  const all = quorumReplicaInvariants<DynamoState, unknown>({
    roles: ['replica'],
    clients: ['client'],
    stamps: (state) => durableCells(state, versioning),
    compare(a, b) {
      const order = a === b ? 'equal' : versioning.compare(a, b);
      return order === 'equal' ? 0 : order === 'after' ? 1 : -1;
    },
    w: COPIES,
    written,
  });
  // The other invariants do not apply, because a node discards hinted data after it has handed it off.
  return all.filter((check) => check.name === 'acknowledged writes are on W replicas');
}

type Running = ReadonlyMap<string, DynamoState>;

const running = (view: RunView, { nodes }: DynamoGroup): Running =>
  new Map(
    nodes.flatMap(({ id }) => {
      const state = view.state<DynamoState>(id);
      return state === undefined || state.broken || view.node(id).status !== 'up' ? [] : [[id, state] as const];
    }),
  );

/** Returns the ring membership that the largest number of nodes use. */
function ringOfMost(nodes: Running): string {
  const votes = new Map<string, number>();
  for (const { ring } of nodes.values()) votes.set(ring, (votes.get(ring) ?? 0) + 1);
  return [...votes].reduce((most, vote) => (vote[1] > most[1] ? vote : most), ['', 0])[0];
}

/** Returns whether each of two nodes reached the other on its last attempt. */
const inContact = (a: string, b: string, nodes: Running): boolean =>
  [nodes.get(a)?.suspected[b], nodes.get(b)?.suspected[a]].every((suspected) => suspected === undefined) &&
  nodes.has(a) &&
  nodes.has(b);

/** Returns the largest set of a cart's owners that can reach each other, directly or through another owner. */
function ownersInContact(cart: string, nodes: Running, group: DynamoGroup): readonly string[] {
  const ring = ringOfMost(nodes);
  // A node that is partitioned until the end may have missed a ring change.
  const owners = ownersOf(cart, ring, group).filter((id) => nodes.get(id)?.ring === ring);
  let most: readonly string[] = [];
  for (const owner of owners) {
    const found = [owner];
    for (const known of found)
      found.push(...owners.filter((other) => !found.includes(other) && inContact(known, other, nodes)));
    if (found.length > most.length) most = found;
  }
  return most;
}

/** The data on each node's disk as of its last fsync. */
type Disks = ReadonlyMap<
  string,
  { readonly boot: number; readonly synced: number; readonly cells: ReadonlyMap<string, unknown> }
>;

/** Yields the cells that count as kept at the end of the run. */
function* keptCells(view: RunView, disks: Disks, group: DynamoGroup): Iterable<unknown> {
  const nodes = running(view, group);
  const ring = ringOfMost(nodes);
  for (const [id, state] of nodes) {
    const { hints } = state;
    const cells = dynamoEntries(state);
    const isStuck = (to: readonly string[]): boolean => to.some((owner) => !inContact(id, owner, nodes));
    for (const cart of group.carts) {
      const owners = ownersOf(cart, ring, group);
      // Data that could have been handed off to its owner, but was not, does not count.
      if (owners.includes(id) || isStuck(owners)) yield cells.get(cart)?.cell;
      for (const owner in hints) if (isStuck([owner])) yield hints[owner]?.[cart]?.cell;
    }
  }
  for (const [id, { cells }] of disks) if (!nodes.has(id) && id !== group.goneForGood) yield* cells.values();
}

function noAcknowledgedAddLost(group: DynamoGroup): Check {
  const checkOf = (disks: Disks): Check =>
    noAcknowledgedWriteLost({
      f: 'add',
      name: 'no acknowledged add is lost',
      *survivors(view) {
        for (const cell of keptCells(view, disks, group))
          if (cell !== undefined) yield* mergeCarts(group.versioning.read(cell).values);
      },
    });
  return {
    ...checkOf(new Map()),
    watches: () => group.nodes.map(({ id }) => id),
    begin(view) {
      const disks = new Map<string, Disks extends ReadonlyMap<string, infer D> ? D : never>();
      return {
        ...checkOf(disks).begin(view),
        handled({ id, state }) {
          const { boot = 0, synced = 0 } = (state ?? {}) as Partial<DynamoState>;
          const known = disks.get(id);
          if (synced === 0 || (known?.boot === boot && known.synced === synced)) return;
          disks.set(id, { boot, synced, cells: durableCells(state as DynamoState, group.versioning) });
        },
      };
    },
  };
}

export function dynamoGroupChecks(group: DynamoGroup): readonly Check[] {
  const { carts, versioning } = group;
  return [
    noAcknowledgedAddLost(group),
    ...carts.map((cart) =>
      converges({
        name: `the copies of ${cart} converge`,
        within: SETTLED,
        states(view) {
          const nodes = running(view, group);
          const copies = ownersInContact(cart, nodes, group).map((replica) => {
            const state = nodes.get(replica);
            const cell = (state && dynamoEntries(state).get(cart)?.cell) ?? versioning.empty;
            return { replica, state: mergeCarts(versioning.read(cell).values) };
          });
          // If all owners are down until the end, there is nothing to compare.
          return copies.length > 0 ? copies : [{ replica: 'nobody', state: null }];
        },
      }),
    ),
    ...onEnoughDisks(group),
    restartRecoversData(group.nodes, versioning),
    someOperation('an add is acknowledged', ({ outcome }) => outcome === 'ok', {
      roles: ['client'],
    }),
  ];
}

/** Returns whether the joining node holds a cart. */
export const takenOver = (view: RunView, { carts }: DynamoGroup): boolean => {
  const state = view.state<DynamoState>('n7');
  return state !== undefined && carts.some((cart) => dynamoEntries(state).has(cart));
};
