/**
 * Isolation levels as the rules that stores have for them. Levels of one name differ between stores.
 *
 * From the manuals of PostgreSQL, MySQL (InnoDB) and SQL Server; what each prevents is as in Kleppmann's Hermitage, 2014.
 */
import { ConfigError, checkOptions, ms, oneOf, parseDuration, s } from '../../sim/index.ts';
import type { Duration, Micros, OptionFields } from '../../sim/index.ts';

/**
 * What is done about deadlocks. `graph`: a cycle of transactions that wait for each other is looked for, and one of them aborted.
 * `timeout`: who waits too long is aborted. `wait-die`: only the older waits for the younger, who would wait for an older one is aborted.
 * `wound-wait`: only the younger waits for the older, who holds what an older one wants is aborted (Rosenkrantz et al. 1978).
 */
export type DeadlockRule = 'graph' | 'timeout' | 'wait-die' | 'wound-wait';

/** How a store isolates transactions. */
export interface IsolationRules {
  /** The store and its level. */
  readonly name: string;
  /**
   * What a read without a lock sees: `latest` also what is not committed, `committed` what is at that moment, `snapshot` what was committed when
   * the transaction took its snapshot.
   */
  readonly reads: 'latest' | 'committed' | 'snapshot';
  /** When the snapshot is taken: at the first statement (PostgreSQL), or at the first read without a lock (InnoDB). */
  readonly snapshotAt: 'first statement' | 'first read';
  /** Shared locks of plain reads: none, until the statement is done, or until the transaction ends. */
  readonly readLocks: 'none' | 'statement' | 'transaction';
  /** What locks rows by a predicate also locks out rows that would come to satisfy it, and a read of no row locks its key. */
  readonly predicateLocks: boolean;
  /** Writers lock rows; without that, writes are kept aside and the transaction is validated when it commits. */
  readonly writeLocks: boolean;
  /** A writer that finds its row changed since its snapshot: goes on with the new value, or is aborted (first updater wins). */
  readonly onChanged: 'proceed' | 'abort';
  /** Where a write finds the rows of its predicate: in what was committed when the statement began (PostgreSQL), or in the latest. */
  readonly writesFind: 'snapshot' | 'latest';
  /** Aborts transactions that could be part of a cycle of dependencies: serializable snapshot isolation. */
  readonly watchesDependencies: boolean;
  /** What is done about deadlocks. */
  readonly deadlocks: DeadlockRule;
  /** With `graph`: how long a transaction waits before it looks for a cycle. */
  readonly looksAfter: Micros;
  /**
   * With `graph`: which transaction is aborted: the one that found the cycle, the one that has written the fewest rows, or the one
   * with the fewest writes plus lock structures (InnoDB's weight). In a tie it is the one that found the cycle.
   */
  readonly victim: 'finder' | 'fewest writes' | 'lowest weight';
  /** Who has waited for a lock for so long is aborted. Infinity: never. */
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

/** Throws ConfigError: the mere name of a level would isolate nothing, and names differ between stores. */
export function checkedRules(rules: IsolationRules, field: string): IsolationRules {
  if (typeof rules === 'object' && rules !== null && Object.keys(SNAPSHOTS).every((rule) => rule in rules))
    return rules;
  const level = typeof rules === 'string' && Object.hasOwn(POSTGRES, rules) ? rules : 'repeatable read';
  throw new ConfigError(field, rules, `the rules of a level, such as postgres('${level}') or twoPhaseLocking()`);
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

/** Levels of PostgreSQL; read uncommitted is read committed there. */
export type PostgresLevel = 'read uncommitted' | 'read committed' | 'repeatable read' | 'serializable';

const POSTGRES: Readonly<Record<PostgresLevel, Partial<IsolationRules>>> = {
  'read uncommitted': { reads: 'committed', onChanged: 'proceed' },
  'read committed': { reads: 'committed', onChanged: 'proceed' },
  'repeatable read': {},
  serializable: { watchesDependencies: true },
};

/** PostgreSQL: snapshots, first updater wins; serializable is SSI. Default read committed; `deadlock_timeout` is 1 s. */
export const postgres = (level: PostgresLevel = 'read committed'): IsolationRules =>
  named('PostgreSQL', level, POSTGRES, SNAPSHOTS);

/** Levels of MySQL's InnoDB. */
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
 * MySQL's InnoDB: plain reads see a snapshot, writes and locking reads what is committed now. Default repeatable read;
 * `innodb_lock_wait_timeout` is 50 s.
 */
export const mysql = (level: MysqlLevel = 'repeatable read'): IsolationRules => named('MySQL', level, MYSQL, INNODB);

/** Levels of SQL Server; `snapshot` is the one without read locks. */
export type SqlServerLevel = 'read uncommitted' | 'read committed' | 'repeatable read' | 'snapshot' | 'serializable';

const SQL_SERVER: Readonly<Record<SqlServerLevel, Partial<IsolationRules>>> = {
  'read uncommitted': { reads: 'latest', readLocks: 'none', predicateLocks: false },
  'read committed': { readLocks: 'statement', predicateLocks: false },
  'repeatable read': { predicateLocks: false },
  snapshot: { ...SNAPSHOTS, victim: 'fewest writes', looksAfter: s(5) },
  serializable: {},
};

/** SQL Server: locks, for reads too. Default read committed; deadlocks are looked for every 5 s. */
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
  /** Also locks predicates against phantoms. Default true. */
  readonly predicates?: boolean;
  /** What is done about deadlocks. Default `graph`. */
  readonly deadlocks?: DeadlockRule;
  /** With `timeout`: the longest wait for a lock, above 0. Default 100 ms. */
  readonly lockTimeout?: Duration;
}

const TWO_PHASE_LOCKING: OptionFields<TwoPhaseLockingOptions> = {
  predicates: true,
  deadlocks: true,
  lockTimeout: true,
};

/** Strict two-phase locking: readers and writers lock, and keep their locks to the end (Eswaran et al. 1976). Throws ConfigError. */
export function twoPhaseLocking(options: TwoPhaseLockingOptions = {}): IsolationRules {
  checkOptions(options, TWO_PHASE_LOCKING, 'twoPhaseLocking');
  const { predicates = true, deadlocks = 'graph' } = options;
  oneOf(deadlocks, ['graph', 'timeout', 'wait-die', 'wound-wait'], 'twoPhaseLocking.deadlocks');
  if (options.lockTimeout !== undefined && deadlocks !== 'timeout')
    throw new ConfigError('twoPhaseLocking.lockTimeout', options.lockTimeout, "deadlocks: 'timeout' beside it");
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
 * Optimistic concurrency control: nobody waits. Who has read what others have changed meanwhile is aborted at its commit (Kung and
 * Robinson 1981, with reads from a snapshot).
 */
export const optimisticValidation = (): IsolationRules => ({
  ...SNAPSHOTS,
  name: 'optimistic validation',
  writeLocks: false,
  onChanged: 'proceed',
});
