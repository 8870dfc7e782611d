/**
 * Shopping carts in a Dynamo-style store with six nodes in three zones and three replicas per cart. Shoppers add items
 * to the same few carts. Variants differ in versioning, quorum sizes and fsync policy.
 */
import {
  crash,
  exponential,
  ms,
  partition,
  partitionPartial,
  s,
  type Fault,
  type Micros,
  type NemesisLimits,
  type NodeRef,
} from '../../sim/index.ts';
import {
  dynamoNode,
  rangeOf,
  rangePlacements,
  ringOperator,
  shopper,
  type DynamoOptions,
  type DynamoProtocol,
  type RingStep,
  type Versioning,
} from '../../models/index.ts';
import { CLIENT_FAULTS } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

const REPLICAS = 3;
const RANGES = 16;
const VIRTUAL_NODES = 32;
/** The memtable is unrealistically small, so that a run has many flushes and compactions for crashes to interrupt. */
const MEMORY_RECORDS = 3;
const ZONES = ['east', 'west', 'north'] as const;

export interface DynamoGroup {
  readonly nodes: readonly NodeRef<DynamoProtocol>[];
  readonly shoppers: readonly NodeRef[];
  readonly carts: readonly string[];
  readonly versioning: Versioning;
  /** The first owner of the first cart at the start of the run. */
  readonly firstOwner: string;
  /** The node that is removed from the ring. The data on its disk counts as lost. */
  readonly goneForGood: string | undefined;
}

export interface DynamoGroupOptions
  extends Pick<DynamoOptions, 'readQuorum' | 'writeQuorum' | 'fsync' | 'antiEntropyEvery'>, BuildContext {
  readonly versioning: Versioning;
  /**
   * The number of nodes.
   * @defaultValue `6`
   */
  readonly nodes?: number;
  /**
   * The number of shoppers.
   * @defaultValue `3`
   */
  readonly shoppers?: number;
  /**
   * The keys of the carts.
   * @defaultValue `cart-1` to `cart-5`.
   */
  readonly carts?: readonly string[];
  /**
   * The names of the initial ring members.
   * @defaultValue All nodes.
   */
  readonly members?: readonly string[];
  /** Returns the joins and departures, given the first owner of the first cart. */
  readonly steps?: (firstOwner: string) => readonly RingStep[];
}

const zoneOf = (at: number): string => ZONES[at % ZONES.length] as string;

/**
 * Adds nodes n1… in three zones, shoppers c1…, and an operator if nodes join or leave. Shoppers stop four seconds
 * before the end.
 */
export function dynamoGroup({
  world,
  duration,
  nodes: size = 6,
  shoppers: shopping = 3,
  carts = ['cart-1', 'cart-2', 'cart-3', 'cart-4', 'cart-5'],
  steps,
  ...store
}: DynamoGroupOptions): DynamoGroup {
  const nodes = world.refs<DynamoProtocol>('n', size);
  const zones = Object.fromEntries(nodes.map(({ id }, at) => [id, zoneOf(at)]));
  const actor = dynamoNode({
    nodes,
    zones,
    replicas: REPLICAS,
    ranges: RANGES,
    virtualNodes: VIRTUAL_NODES,
    memoryRecords: MEMORY_RECORDS,
    ...store,
  });
  nodes.forEach((node, at) => world.node(node, { actor, zone: zoneOf(at) }));
  const shoppers = world.refs<Record<never, never>>('c', shopping);
  const group = { nodes, shoppers, carts, versioning: store.versioning };
  const ring = (store.members ?? Object.keys(zones)).toSorted().join(' ');
  for (const [at, node] of shoppers.entries()) {
    // Each shopper starts at the first owner of one of the carts.
    const first = nodes.findIndex(({ id }) => id === ownersOf(carts[at % carts.length] as string, ring, group)[0]);
    const asked = [...nodes.slice(first), ...nodes.slice(0, first)];
    const client = shopper({ nodes: asked, carts, think: exponential({ mean: ms(200) }), until: duration - s(4) });
    world.node(node, { actor: client, zone: zoneOf(at) });
  }
  const firstOwner = ownersOf(carts[0] as string, ring, group)[0] as string;
  if (steps !== undefined)
    world.node('operator', {
      actor: ringOperator({ nodes: takesOrders(nodes, firstOwner, store.members), steps: steps(firstOwner) }),
    });
  return { ...group, firstOwner, goneForGood: steps === undefined ? undefined : firstOwner };
}

/** Returns the members that stay in the ring, which are the ones that the operator notifies of changes. */
const takesOrders = (
  nodes: readonly NodeRef<DynamoProtocol>[],
  leaving: string,
  members: readonly string[] | undefined,
): readonly NodeRef<DynamoProtocol>[] => nodes.filter(({ id }) => id !== leaving && members?.includes(id) !== false);

/** Returns the nodes that own a cart under the given ring membership. */
export function ownersOf(cart: string, ring: string, { nodes }: Pick<DynamoGroup, 'nodes'>): readonly string[] {
  const placement = rangePlacements({
    ranges: RANGES,
    virtualNodes: VIRTUAL_NODES,
    zoneOf: (id) => zoneOf(nodes.findIndex((node) => node.id === id)),
  });
  return placement(ring).lists[rangeOf(cart, RANGES)]?.slice(0, REPLICAS) ?? [];
}

/** Partitions the network with shoppers and nodes on both sides, and crashes a node during the partition. */
export function dynamoGroupFaults({ nodes, shoppers }: DynamoGroup, window: { at: Micros; for: Micros }): Fault[] {
  const [n1, , , n4] = nodes;
  const [c1] = shoppers;
  if (n1 === undefined || n4 === undefined || c1 === undefined) return [];
  return [
    partition({ ...window, groups: [[n1, n4, c1], ['*']] }),
    crash({ node: nodes[1] as NodeRef, at: window.at + s(1), for: s(1) }),
  ];
}

/** Partitions the first owner of a cart from all other nodes but not from the shoppers, then crashes it permanently. */
export function nodeLost({ nodes, firstOwner }: DynamoGroup, at: Micros, apart: Micros): Fault[] {
  const others = nodes.filter(({ id }) => id !== firstOwner);
  return [
    partitionPartial({ at, for: apart, pairs: others.map(({ id }) => [firstOwner, id]) }),
    crash({ at: at + apart, node: firstOwner, stays: true }),
  ];
}

/**
 * Options for a node replacement: six of seven nodes are members, and the seventh joins when the first owner of a cart
 * leaves permanently.
 */
export const replacement = {
  nodes: 7,
  members: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'],
  // The seventh node becomes an owner of the first cart.
  carts: ['cart-3', 'cart-1'],
  steps: (firstOwner: string): readonly RingStep[] => [
    { at: s(5), node: firstOwner, status: 'out' },
    { at: s(5.2), node: 'n7', status: 'in' },
  ],
} as const;

export const dynamoGroupLimits: NemesisLimits = {
  // A shopper with a frozen clock would keep adding items until the end, leaving no time to converge.
  roles: { client: CLIENT_FAULTS, operator: [] },
  quietAfter: s(6),
};

/** A cart has three owners among seven nodes, so at most two nodes may be down at a time. */
export const replacementLimits: NemesisLimits = { ...dynamoGroupLimits, maxConcurrentDown: 2 };
