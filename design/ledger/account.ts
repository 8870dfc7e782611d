/** An account describes one component to the ledger: who owes it work, where that work can be on its way, and how to read what it holds. */
import type { Duration, LedgerRow, NodeRef, RunView } from '../../sim/index.ts';
import type { BacklogSource, QueueBacklog } from './backlog.ts';
import type { Handover } from './handovers.ts';
import type { Rows } from './table-history.ts';

/** Every successful write of these clients must reach the component, whichever backend, shard or fallback it takes. */
export interface Debt {
  readonly clients: NodeRef;
  /**
   * The endpoint that the requests name.
   * @defaultValue They name none.
   */
  readonly endpoint?: string;
  /**
   * The number of calls that each request leads to.
   * @defaultValue `1`
   */
  readonly times?: number;
}

/** The nodes of one shard, and a function that returns its current rows, or undefined if it is down. */
export interface Shard {
  readonly nodes: readonly NodeRef[];
  readonly rows: (view: RunView, key?: string) => Rows | undefined;
  /**
   * Whether it can acknowledge a write and keep an older value, as with last write wins. `rows` is then also called with the key of each write.
   * @defaultValue `false`
   */
  readonly mayDiscard?: boolean;
  /**
   * Whether it applies every attempt of a write, so that a retry can replace a later write.
   * @defaultValue `false`
   */
  readonly appliesRetries?: boolean;
}

/** Returns the idempotency key of each effect, converted with `idOf`, or undefined if the component is down. */
export type EffectReader = (view: RunView, idOf?: (key: string) => string) => readonly string[] | undefined;

/** A store or a log. */
export interface TableHolding {
  readonly shards: readonly Shard[];
  /**
   * Whether the rows include overwritten values, as a log does. If not, they are also read after each restart, and a write counts as
   * kept if it was present until a later one replaced it.
   * @defaultValue `false`
   */
  readonly log?: boolean;
  /** @internal */
  readonly failoverHint?: string;
  /**
   * The write-back cache whose unflushed values the rows include, its flush interval, and the rows of each shard of its store.
   * @defaultValue None.
   */
  readonly writeBack?: { readonly node: NodeRef; readonly every: Duration; readonly stored: readonly Shard['rows'][] };
}

/** A component with side effects. */
export interface EffectHolding {
  /** The nodes that acknowledge requests: the component, or the queue, log or stream that it consumes. */
  readonly nodes: readonly NodeRef[];
  /**
   * Reads its effects.
   * @defaultValue Each request that it has acknowledged has had one effect.
   */
  readonly effects?: EffectReader;
  /**
   * The workers that have the effects, if `nodes` is their queue. Only their jobs count.
   * @defaultValue None.
   */
  readonly workers?: readonly NodeRef[];
  /**
   * Whether a request may have only one effect, even if it makes several calls with their own idempotency keys.
   * @defaultValue `false`
   */
  readonly perRequest?: boolean;
  /**
   * The effects of the components that a request uses instead of this one. An effect in both is a duplicate.
   * @defaultValue None.
   */
  readonly alternatives?: readonly EffectReader[];
}

/** A work queue, whose messages are done when a worker has processed them. */
export interface QueueHolding {
  readonly queue: QueueBacklog;
}

/** How a component acknowledges work, and where that work ends up. */
export type Holding = (TableHolding | EffectHolding | QueueHolding) & {
  readonly unit: LedgerRow['unit'];
  /**
   * The nodes that store the work, if not those that acknowledge it.
   * @defaultValue The nodes that acknowledge it.
   */
  readonly keepers?: readonly NodeRef[];
};

/** One component in the ledger. */
export type Account = Holding & {
  readonly name: string;
  /**
   * The YAML check that covers it.
   * @defaultValue None.
   */
  readonly check?: string;
  /**
   * The requests that must reach it.
   * @defaultValue Only what it or a component in `handovers` has acknowledged is owed.
   */
  readonly debts?: readonly Debt[];
  /**
   * The components and calls that take over a request on its way to this component.
   * @defaultValue None.
   */
  readonly handovers?: readonly Handover[];
  /**
   * The places where a request can wait on its way to this component.
   * @defaultValue None.
   */
  readonly backlog?: readonly BacklogSource[];
};

/** Returns the nodes that acknowledge work, with one list for each shard. */
export function shardNodesOf(account: Account): readonly (readonly NodeRef[])[] {
  if ('shards' in account) return account.shards.map(({ nodes }) => nodes);
  return ['queue' in account ? [account.queue.node] : account.nodes];
}

export const areGone = (nodes: readonly NodeRef[], view: RunView): boolean =>
  nodes.length > 0 && nodes.every((node) => view.node(node).status === 'gone');

/** Returns whether requests wait for a component themselves, and must reach it. */
export const isCalledDirectly = ({ debts, handovers, backlog }: Account): boolean =>
  debts !== undefined && handovers === undefined && backlog === undefined;

/** Returns whether an account is about effects that leave the system, such as charges, sales or parcels. */
export const hasOutsideEffects = (account: Account): boolean =>
  account.unit === 'effects' && account.keepers === undefined && (account.check !== undefined || 'effects' in account);
