/**
 * Invariants of data placement.
 *
 * `shardInvariants`: each shard (key range, partition) has at most one owner per epoch, epochs never decrease, and at
 * the end every shard has an owner that is up.
 *
 * `ringInvariants`: nodes with the same member list map every key to the same owner, and when one member joins or
 * leaves, only its keys move (Karger et al., "Consistent hashing and random trees", STOC 1997).
 *
 * Each event reads the node's shards or, if its member list has changed, looks up each sample key once.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { instantText, type Micros } from '../../base/time.ts';
import type { Check, NodeView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';

/** The shard assignment that a node is acting on. */
export interface ShardView {
  /** The epoch of the assignment, also known as generation, term or configuration number. */
  readonly epoch: number;
  /** The shards that the node serves in this epoch. */
  readonly owns: Iterable<string>;
}

export interface ShardOptions<S> extends InvariantOptions {
  /** Returns the epoch and the shards in a node's state. */
  readonly view: (state: S) => ShardView;
  /**
   * The names of all shards. Each must have an owner at the end of the run.
   * @defaultValue Final ownership is not checked.
   */
  readonly shards?: readonly string[];
}

const SHARD_OPTIONS: OptionFields<ShardOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  shards: true,
};

const ONE_OWNER = 'one owner per shard and epoch';
const SHARD_EPOCHS = 'assignments never go back';
const OWNED = 'every shard has an owner in the end';

/**
 * Checks the invariants of shard assignment: one owner per shard and epoch, increasing epochs, and no shard left
 * without an owner. Returns one check per invariant.
 */
export function shardInvariants<S>(options: ShardOptions<S>): readonly Check[] {
  checkOptions(options, SHARD_OPTIONS, 'shardInvariants');
  const { shards } = options;
  const owners = ({ assignments }: ShardReading<S>): string => `${assignments} assignments`;
  return sharedChecks<ShardReading<S>>({
    ...options,
    begin: (view, breaches) => new ShardReading(options, view, breaches),
    properties: [
      { name: ONE_OWNER, promise: 'in each epoch at most one node ever serves a shard', held: owners },
      { name: SHARD_EPOCHS, promise: 'no node goes back to an earlier epoch while it runs', held: owners },
      ...(shards === undefined
        ? []
        : [
            {
              name: OWNED,
              kind: 'eventually' as const,
              promise: 'at the end a node that is up serves each shard, in the latest epoch',
              held: owners,
              open: ({ unhealed }: ShardReading<S>) =>
                unhealed ? 'a fault never heals, so liveness is not required' : undefined,
            },
          ]),
    ],
  });
}

class ShardReading<S> extends InvariantObserver<ShardOptions<S>> {
  /** The first owner, by epoch and shard. */
  private readonly owners = new Map<number, Map<string, { readonly id: string; readonly at: Micros }>>();
  private readonly epochs = new Map<string, { readonly life: number; readonly epoch: number }>();

  get assignments(): number {
    return [...this.owners.values()].reduce((sum, { size }) => sum + size, 0);
  }

  get unhealed(): boolean {
    return this.view.healedAt === undefined;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    const { id, life } = node;
    const { epoch, owns } = this.options.view(node.state as S);
    const before = this.epochs.get(id);
    if (before !== undefined && before.life === life && epoch < before.epoch) {
      this.breaches.report(SHARD_EPOCHS, 'epoch-decreased', {
        sentence: `${id} goes back from epoch ${before.epoch} to epoch ${epoch}`,
        nodes: [id],
        facts: { from: before.epoch, to: epoch },
      });
    }
    this.epochs.set(id, { life, epoch });
    for (const shard of owns) this.own(id, epoch, shard);
  }

  private own(id: string, epoch: number, shard: string): void {
    let owners = this.owners.get(epoch);
    if (owners === undefined) this.owners.set(epoch, (owners = new Map()));
    const owner = owners.get(shard);
    if (owner === undefined) owners.set(shard, { id, at: this.view.now });
    else if (owner.id !== id) {
      this.breaches.report(ONE_OWNER, 'two-shard-owners', {
        sentence: `${owner.id} served shard ${shard} in epoch ${epoch} from ${instantText(owner.at)}, and ${id} serves it in the same epoch`,
        values: { shard },
        nodes: [owner.id, id],
        facts: { shard, epoch, since: owner.at },
      });
    }
  }

  finish(): void {
    const { shards } = this.options;
    if (shards === undefined || this.unhealed) return;
    const running = this.view.nodes.filter((node) => this.epochs.has(node.id) && isRunning(node));
    const views = running.map((node) => this.options.view(node.state as S));
    const latest = Math.max(...views.map(({ epoch }) => epoch));
    const owned = new Set(views.filter(({ epoch }) => epoch === latest).flatMap(({ owns }) => [...owns]));
    const orphan = shards.find((shard) => !owned.has(shard));
    if (orphan === undefined) return;
    this.breaches.report(OWNED, 'unowned-shard', {
      sentence: `at the end no running node serves shard ${orphan} in the latest epoch, ${latest}`,
      nodes: running.map(({ id }) => id),
      facts: { shard: orphan, epoch: latest },
    });
  }
}

/** A node's view of a consistent hashing ring. */
export interface RingView {
  readonly members: readonly string[];
  /** Returns the member that owns a key. */
  ownerOf(key: string): string;
}

export interface RingOptions<S> extends InvariantOptions {
  /** Returns the hash ring in a node's state. */
  readonly view: (state: S) => RingView;
  /** The sample keys to check. A few hundred are enough. */
  readonly keys: readonly string[];
}

const RING_OPTIONS: OptionFields<RingOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  keys: 'a list of keys',
};

const ALIKE = 'nodes with the same members place keys alike';
const MOVES = 'only the keys of a joining or leaving member move';

/**
 * Checks the invariants of consistent hashing: nodes with the same members agree on each key's owner, and a membership
 * change moves as few keys as possible. Returns one check per invariant.
 */
export function ringInvariants<S>(options: RingOptions<S>): readonly Check[] {
  checkOptions(options, RING_OPTIONS, 'ringInvariants');
  const rings = ({ rings: count }: RingReading<S>): string =>
    `${plural(count, 'set')} of members, ${plural(options.keys.length, 'key')}`;
  return sharedChecks<RingReading<S>>({
    ...options,
    begin: (view, breaches) => new RingReading(options, view, breaches),
    properties: [
      { name: ALIKE, promise: 'nodes with the same member list map each key to the same owner', held: rings },
      { name: MOVES, promise: 'when one member joins or leaves, all other keys keep their owner', held: rings },
    ],
  });
}

interface Placed {
  readonly id: string;
  readonly members: readonly string[];
  readonly owners: readonly string[];
}

class RingReading<S> extends InvariantObserver<RingOptions<S>> {
  /** The key placement for each member list. `latest` holds each node's most recent placement. */
  private readonly placed = new Map<string, Placed>();
  private readonly latest = new Map<string, { readonly name: string; readonly placed: Placed }>();

  get rings(): number {
    return this.placed.size;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    const { id } = node;
    const ring = this.options.view(node.state as S);
    const members = ring.members.toSorted();
    const name = members.join(' ');
    const before = this.latest.get(id);
    if (before?.name === name) return;
    const now: Placed = { id, members, owners: this.options.keys.map((key) => ring.ownerOf(key)) };
    this.checkAlike(name, now);
    if (before !== undefined) this.checkMoves(before.placed, now);
    this.latest.set(id, { name, placed: now });
  }

  private checkAlike(name: string, now: Placed): void {
    const known = this.placed.get(name);
    if (known === undefined) {
      this.placed.set(name, now);
      return;
    }
    const at = now.owners.findIndex((owner, i) => owner !== known.owners[i]);
    if (at < 0) return;
    const key = this.options.keys[at];
    this.breaches.report(ALIKE, 'placements-differ', {
      sentence: `${known.id} and ${now.id} know the same ${now.members.length} members, but place key ${key} on ${known.owners[at]} and on ${now.owners[at]}`,
      values: { key, one: known.owners[at], other: now.owners[at] },
      nodes: [known.id, now.id],
      facts: { key, owners: [known.owners[at], now.owners[at]], members: now.members },
    });
  }

  private checkMoves(before: Placed, now: Placed): void {
    const came = now.members.filter((member) => !before.members.includes(member));
    const went = before.members.filter((member) => !now.members.includes(member));
    if (came.length + went.length !== 1) return;
    const [one] = [...came, ...went];
    const at = now.owners.findIndex((owner, i) => {
      const old = before.owners[i];
      return owner !== old && owner !== one && old !== one;
    });
    if (at < 0) return;
    const key = this.options.keys[at];
    this.breaches.report(MOVES, came.length === 1 ? 'key-moved-on-join' : 'key-moved-on-leave', {
      sentence: `when ${one} ${came.length === 1 ? 'joins' : 'leaves'}, ${now.id} moves key ${key} from ${before.owners[at]} to ${now.owners[at]}`,
      values: { member: one, key, from: before.owners[at], to: now.owners[at] },
      nodes: [now.id],
      facts: { key, from: before.owners[at], to: now.owners[at], member: one },
    });
  }
}
