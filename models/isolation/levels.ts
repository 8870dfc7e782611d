/**
 * Isolation levels, expressed as the concurrency control rules of each database. Levels with the same name differ
 * between databases.
 *
 * The rules come from the manuals of PostgreSQL, MySQL (InnoDB) and SQL Server. The anomalies that each level prevents
 * match Kleppmann's Hermitage (2014).
 */
import { ConfigError, checkOptions, ms, oneOf, parseDuration, s } from '../../sim/index.ts';
import type { Duration, Micros, OptionFields } from '../../sim/index.ts';

/**
 * The strategy for deadlocks.
 *
 * - `graph` detects a cycle in the wait-for graph and aborts one transaction in it.
 * - `timeout` aborts a transaction that waits too long.
 * - `wait-die` lets an older transaction wait for a younger one, and aborts a younger one that would wait for an older
 *   one.
 * - `wound-wait` lets a younger transaction wait for an older one, and aborts a younger one that blocks an older one.
 *
 * The last two are from Rosenkrantz et al. 1978.
 */
export type DeadlockRule = 'graph' | 'timeout' | 'wait-die' | 'wound-wait';

/** The concurrency control rules that implement an isolation level. */
export interface IsolationRules {
  /** The name of the database and the level. */
  readonly name: string;
  /**
   * The data that a non-locking read sees. `latest` includes uncommitted writes, `committed` is the latest committed
   * data, and `snapshot` is the transaction's MVCC snapshot.
   */
  readonly reads: 'latest' | 'committed' | 'snapshot';
  /** When the snapshot is taken: at the first statement (PostgreSQL), or at the first non-locking read (InnoDB). */
  readonly snapshotAt: 'first statement' | 'first read';
  /** How long plain reads hold shared locks: not at all, for the statement, or until the transaction ends. */
  readonly readLocks: 'none' | 'statement' | 'transaction';
  /**
   * Whether locks also cover rows that would newly match a predicate, and keys that a read found missing. This prevents
   * phantoms.
   */
  readonly predicateLocks: boolean;
  /** Whether writes lock rows. If not, writes are buffered and the transaction is validated at commit. */
  readonly writeLocks: boolean;
  /**
   * The action of a writer whose row has changed since its snapshot: proceed with the new value, or abort (first
   * updater wins).
   */
  readonly onChanged: 'proceed' | 'abort';
  /** The data in which a write evaluates its predicate: the statement's snapshot (PostgreSQL), or the latest data. */
  readonly writesFind: 'snapshot' | 'latest';
  /** Whether to abort transactions that could form a dependency cycle, as in serializable snapshot isolation (SSI). */
  readonly watchesDependencies: boolean;
  /** The strategy for deadlocks. */
  readonly deadlocks: DeadlockRule;
  /** With `graph`, the time that a transaction waits before it runs deadlock detection. */
  readonly looksAfter: Micros;
  /**
   * With `graph`, the transaction to abort: the one that found the cycle, the one that has written the fewest rows, or
   * the one with the fewest writes plus lock structures (InnoDB's weight). In a tie it is the one that found the cycle.
   */
  readonly victim: 'finder' | 'fewest writes' | 'lowest weight';
  /** The maximum time that a transaction waits for a lock before it is aborted, or Infinity for no limit. */
  readonly lockTimeout: Micros;
}

const SNAPSHOTS: IsolationRules = {
  name: 'snapshots',
  reads: 'snapshot',
  snapshotAt: 'first statement',
  readLocks: 'none',
  predicateLocks: false,
  writeLocks: true,
  onChanged: 'abort',
  writesFind: 'snapshot',
  watchesDependencies: false,
  deadlocks: 'graph',
  looksAfter: s(1),
  victim: 'finder',
  lockTimeout: Infinity,
};

/**
 * Validates isolation rules.
 * @throws ConfigError for anything else, such as a bare level name, whose meaning differs between databases.
 */
export function checkedRules(rules: IsolationRules, field: string): IsolationRules {
  if (typeof rules === 'object' && rules !== null && Object.keys(SNAPSHOTS).every((rule) => rule in rules))
    return rules;
  const level = typeof rules === 'string' && Object.hasOwn(POSTGRES, rules) ? rules : 'repeatable read';
  throw new ConfigError(field, rules, `isolation rules, such as postgres('${level}') or twoPhaseLocking()`);
}

const LOCKS: IsolationRules = {
  ...SNAPSHOTS,
  name: 'locks',
  reads: 'committed',
  readLocks: 'transaction',
  predicateLocks: true,
  onChanged: 'proceed',
  writesFind: 'latest',
  looksAfter: 0,
  victim: 'fewest writes',
};

/** The isolation levels of PostgreSQL, where read uncommitted behaves like read committed. */
export type PostgresLevel = 'read uncommitted' | 'read committed' | 'repeatable read' | 'serializable';

const POSTGRES: Readonly<Record<PostgresLevel, Partial<IsolationRules>>> = {
  'read uncommitted': { reads: 'committed', onChanged: 'proceed' },
  'read committed': { reads: 'committed', onChanged: 'proceed' },
  'repeatable read': {},
  serializable: { watchesDependencies: true },
};

/**
 * Returns the rules of a PostgreSQL isolation level, which uses MVCC snapshots and first-updater-wins. `serializable`
 * is serializable snapshot isolation (SSI). The default level is read committed, and `deadlock_timeout` is 1 s.
 */
export const postgres = (level: PostgresLevel = 'read committed'): IsolationRules =>
  named('PostgreSQL', level, POSTGRES, SNAPSHOTS);

/** The isolation levels of MySQL's InnoDB. */
export type MysqlLevel = 'read uncommitted' | 'read committed' | 'repeatable read' | 'serializable';

const INNODB: IsolationRules = {
  ...LOCKS,
  readLocks: 'none',
  snapshotAt: 'first read',
  victim: 'lowest weight',
  lockTimeout: s(50),
};

const MYSQL: Readonly<Record<MysqlLevel, Partial<IsolationRules>>> = {
  'read uncommitted': { reads: 'latest', predicateLocks: false },
  'read committed': { predicateLocks: false },
  'repeatable read': { reads: 'snapshot' },
  serializable: { readLocks: 'transaction' },
};

/**
 * Returns the rules of a MySQL (InnoDB) isolation level, in which plain reads see an MVCC snapshot while writes and
 * locking reads see the latest committed data. The default level is repeatable read, and `innodb_lock_wait_timeout` is
 * 50 s.
 *
 * A deadlock aborts the transaction with the lowest weight: changed rows plus lock structures, with the table counted
 * as one page. In a tie, it aborts the transaction that closed the cycle.
 */
export const mysql = (level: MysqlLevel = 'repeatable read'): IsolationRules => named('MySQL', level, MYSQL, INNODB);

/** The isolation levels of SQL Server. `snapshot` uses row versions instead of read locks. */
export type SqlServerLevel = 'read uncommitted' | 'read committed' | 'repeatable read' | 'snapshot' | 'serializable';

const SQL_SERVER: Readonly<Record<SqlServerLevel, Partial<IsolationRules>>> = {
  'read uncommitted': { reads: 'latest', readLocks: 'none', predicateLocks: false },
  'read committed': { readLocks: 'statement', predicateLocks: false },
  'repeatable read': { predicateLocks: false },
  snapshot: { ...SNAPSHOTS, victim: 'fewest writes', looksAfter: s(5) },
  serializable: {},
};

/**
 * Returns the rules of a SQL Server isolation level, which uses locks for both reads and writes. The default level is
 * read committed, and deadlock detection runs every 5 s.
 */
export const sqlServer = (level: SqlServerLevel = 'read committed'): IsolationRules =>
  named('SQL Server', level, SQL_SERVER, { ...LOCKS, looksAfter: s(5) });

function named<L extends string>(
  store: string,
  level: L,
  levels: Readonly<Record<L, Partial<IsolationRules>>>,
  base: IsolationRules,
): IsolationRules {
  oneOf(level, Object.keys(levels) as L[], `level of ${store}`);
  return { ...base, ...levels[level], name: `${store}, ${level}` };
}

export interface TwoPhaseLockingOptions {
  /**
   * Whether to lock predicates too, which prevents phantoms.
   * @defaultValue `true`
   */
  readonly predicates?: boolean;
  /**
   * The strategy for deadlocks.
   * @defaultValue `'graph'`
   */
  readonly deadlocks?: DeadlockRule;
  /**
   * The maximum wait for a lock, with `deadlocks: 'timeout'`. Must be positive.
   * @defaultValue `'100ms'`
   */
  readonly lockTimeout?: Duration;
}

const TWO_PHASE_LOCKING: OptionFields<TwoPhaseLockingOptions> = {
  predicates: true,
  deadlocks: true,
  lockTimeout: true,
};

/**
 * Returns the rules of strict two-phase locking (2PL), in which reads and writes hold their locks until the transaction
 * ends (Eswaran et al. 1976).
 *
 * @throws ConfigError if an option is invalid.
 */
export function twoPhaseLocking(options: TwoPhaseLockingOptions = {}): IsolationRules {
  checkOptions(options, TWO_PHASE_LOCKING, 'twoPhaseLocking');
  const { predicates = true, deadlocks = 'graph' } = options;
  oneOf(deadlocks, ['graph', 'timeout', 'wait-die', 'wound-wait'], 'twoPhaseLocking.deadlocks');
  if (options.lockTimeout !== undefined && deadlocks !== 'timeout')
    throw new ConfigError(
      'twoPhaseLocking.lockTimeout',
      options.lockTimeout,
      "no value, unless deadlocks is 'timeout'",
    );
  const lockTimeout = parseDuration(options.lockTimeout ?? ms(100), 'twoPhaseLocking.lockTimeout');
  if (lockTimeout <= 0) throw new ConfigError('twoPhaseLocking.lockTimeout', options.lockTimeout, 'more than 0');
  return {
    ...LOCKS,
    name: `two-phase locking, ${deadlocks}`,
    predicateLocks: predicates,
    deadlocks,
    lockTimeout: deadlocks === 'timeout' ? lockTimeout : Infinity,
  };
}

/**
 * Returns the rules of optimistic concurrency control (OCC), in which transactions never wait. A transaction is aborted
 * at commit if another one has changed the data that it read (Kung and Robinson 1981, with snapshot reads).
 */
export const optimisticValidation = (): IsolationRules => ({
  ...SNAPSHOTS,
  name: 'optimistic validation',
  writeLocks: false,
  onChanged: 'proceed',
});
