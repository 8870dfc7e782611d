/** The client side of a database that may have replicas: finds the primary and remembers it, like a PostgreSQL driver with several hosts. */
import { ConfigError, type Context, type Flow, type NodeRef } from '../../sim/index.ts';
import {
  retryAborted,
  transact,
  type CommittedOptions,
  type OpenTransaction,
  type TransactionEnd,
  type TransactOptions,
} from './open-transaction.ts';
import type { TransactionalStoreProtocol } from './store-protocol.ts';

type Database = NodeRef<TransactionalStoreProtocol>;

/** A transactional store, or all nodes of a replicated database. */
export type DatabaseNodes = Database | readonly Database[];

/** The part of a node's state that a `DatabaseClient` uses. */
export interface DatabaseClientState {
  /** The index of the database node that is tried first; absent until it changes. */
  primary?: number;
}

type ClientContext = Context<DatabaseClientState>;
type Work<T> = (transaction: OpenTransaction) => Flow<T>;

/** Runs transactions on the primary. It holds only options, no state. */
export class DatabaseClient {
  private readonly nodes: readonly Database[];

  /**
   * `where` names the option in errors.
   * @throws ConfigError if the list of nodes is empty.
   */
  constructor(nodes: DatabaseNodes, where: string) {
    this.nodes = Array.isArray(nodes) ? (nodes as readonly Database[]) : [nodes as Database];
    if (this.nodes.length === 0) throw new ConfigError(where, nodes, 'a node or a non-empty list of nodes');
  }

  /** The node that is believed to be the primary. */
  primary({ state }: ClientContext): Database {
    return this.nodes[state.primary ?? 0] as Database;
  }

  /** Makes later transactions start at the node after this one, unless another failure has moved them already. */
  avoid(node: Database, ctx: ClientContext): void {
    const { nodes } = this;
    if (nodes.length > 1 && node === this.primary(ctx))
      ctx.update((state) => void (state.primary = (nodes.indexOf(node) + 1) % nodes.length));
  }

  /**
   * Makes one attempt on the first node that accepts the transaction. A timeout ends the attempt, and the next one
   * starts at another node.
   */
  *transact<T>(
    ctx: ClientContext,
    work: Work<T>,
    options: TransactOptions,
  ): Flow<TransactionEnd<T> & { readonly age?: number }> {
    const { nodes } = this;
    const first = ctx.state.primary ?? 0;
    for (let tried = 1; ; tried++) {
      const node = nodes[(first + tried - 1) % nodes.length] as Database;
      const end = yield* transact(ctx, node, work, options);
      const hasBegun = end.age !== undefined;
      if (end.outcome === 'ok' || hasBegun) return end;
      this.avoid(node, ctx);
      if (end.why === 'timeout' || tried === nodes.length) return end;
    }
  }

  /** Runs a transaction until it commits, like the function `committed`. */
  committed<T>(ctx: ClientContext, work: Work<T>, options: CommittedOptions): Flow<T> {
    return retryAborted(this.primary(ctx).id, (attempt) => this.transact(ctx, work, attempt), options);
  }
}
