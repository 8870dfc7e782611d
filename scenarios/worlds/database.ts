/**
 * A database whose clients each run one transaction at a time. Variants differ in the isolation level and the
 * transactions.
 */
import { constant, ms, s, type Check, type Micros, type NodeRef, type WorldBuilder } from '../../sim/index.ts';
import {
  transactionalStore,
  transactionClient,
  type IsolationRules,
  type NextTransaction,
  type TransactionalStoreProtocol,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';

export interface Database {
  readonly store: NodeRef<TransactionalStoreProtocol>;
}

export interface DatabaseOptions {
  readonly level: IsolationRules;
  readonly work: NextTransaction;
  /**
   * The number of clients.
   * @defaultValue `3`
   */
  readonly clients?: number;
}

/**
 * Adds the store `db` with the given rows, and clients ann, bob and cid (c1… if `clients` is set). They stop three
 * seconds before the end.
 */
export function database(
  world: WorldBuilder,
  duration: Micros,
  rows: Readonly<Record<string, unknown>>,
  { level, work, clients }: DatabaseOptions,
): Database {
  const store = world.ref<TransactionalStoreProtocol>('db');
  // The short idle timeout frees a disconnected client's locks before many other clients time out on them.
  world.node(store, {
    actor: transactionalStore({ level, rows, idleTimeout: ms(250) }),
    disk: { fsync: constant(200) },
  });
  const actor = transactionClient({ store, work, timeout: ms(500), until: duration - s(3) });
  const names = clients === undefined ? ['ann', 'bob', 'cid'] : Array.from({ length: clients }, (_, i) => `c${i + 1}`);
  for (const name of names) world.node(name, { actor });
  return { store };
}

/**
 * The store is not replicated, so it must restart with its disk. Clients need fault-free time before and after the
 * faults so that recovery can be measured.
 */
export const databaseNemesis = healingNemesis({
  roles: { store: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
  quietBefore: s(1),
  quietAfter: s(5),
});

/** Checks that a transaction of kind `f` commits, because a run without commits proves nothing. */
export const somethingCommitted = (f: string): Check =>
  someOperation(`${f} is committed`, (op) => op.f === f && op.outcome === 'ok', {
    roles: ['client'],
  });
