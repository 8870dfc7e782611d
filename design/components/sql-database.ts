/** The `sql database` component. Its defaults describe a small managed PostgreSQL: 4 vCPUs and 100 connections. */
import { postgres } from '../../models/isolation/levels.ts';
import { replicatedDatabase } from '../../models/isolation/replicated-database.ts';
import { transactionalStore } from '../../models/isolation/transactional-store.ts';
import { REPLICA_CHECKS } from '../framework/replica-checks.ts';
import { storedRows } from '../observation/state-readers.ts';
import type { Values } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { namedRecords, record } from '../core/record-types.ts';
import { term } from '../core/terms.ts';
import { count, oneOf, period, type ValueType } from '../core/value-types.ts';
import {
  coresField,
  cpuOf,
  optionalServiceTimeField,
  serviceTimeField,
  SHARDING,
  SHARDS,
} from '../framework/standard-fields.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import { failOver } from '../framework/action-handlers.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { tableHolding } from '../framework/holdings.ts';
import {
  blocksCommits,
  FAILOVER,
  REPLICAS,
  REPLICATION,
  replicationOptions,
  replicationProblems,
  replicationTimers,
  SEMI_SYNC_TIMEOUT,
  semiSyncTimeoutOf,
} from '../framework/replication.ts';
import { retryHandlingOf, STORE_DEDUPLICATION, withDeduplication } from '../framework/deduplication.ts';
import type { Preset } from '../framework/preset.ts';
import { asNode, defined } from '../framework/site.ts';
import { deadlineOptions } from '../framework/store-deadlines.ts';
import {
  ENDPOINTS,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';
import { needsChangeFeed } from './outbox-relay.ts';
import { FOREVER, noLimit } from '../core/special-values.ts';

/** More connections than any run opens. */
const UNLIMITED = 1_000_000_000;

const connectionLimit: ValueType<number> = {
  expected: 'an integer of at least 1, or `unlimited`',
  schema: { anyOf: [count.schema, { enum: ['unlimited', 'no limit'] }] },
  parse: (given) =>
    typeof given === 'string' && /^\s*(?:unlimited|no[ _-]limit)\s*$/i.test(given) ? UNLIMITED : count.parse(given),
};

export const ISOLATION = field(
  'isolation',
  oneOf('read committed', 'repeatable read', 'serializable'),
  'The isolation level of transactions, as in PostgreSQL. Above `read committed`, an unprotected `update` fails with `conflict` instead of losing a write.',
  { default: 'read committed', synonyms: ['isolation level'] },
);
const QUERY_CORES = coresField('The number of CPU cores of each node. Each core runs one query at a time.', 4);
const QUERY_TIME = serviceTimeField(
  'The CPU time of one query, which is a plain call or one statement of a transaction.',
);
const OWN_TIME = optionalServiceTimeField('The CPU time of one query.', 'that of the database');
const QUERIES = field(
  ENDPOINTS.name,
  namedRecords(record([OWN_TIME])),
  'Queries that have their own `service time`. Clients and calls select one with `endpoint`.',
  { absent: 'none' },
);
const MAX_CONNECTIONS = field(
  'max connections',
  connectionLimit,
  'The maximum number of plain calls in progress, open transactions and idle connections of pools on each node. Further ones are rejected with `too-many-connections`.',
  { default: '100', key: 'connections' },
);

const IDLE_TRANSACTION_TIMEOUT = field(
  'idle transaction timeout',
  period,
  'A transaction whose client is silent is aborted after one to two times this time. Until then, it keeps its locks and its connection.',
  { default: '5s', synonyms: ['idle in transaction session timeout'], keywords: noLimit(FOREVER) },
);

const WAIT_POINT = field(
  'wait point',
  oneOf('after sync', 'after commit'),
  'With a `semi sync timeout`, whether other clients see a commit only after a replica has it, or while it waits for one. A failover can then undo what they have read.',
  { default: 'after sync', source: 'MySQL: rpl_semi_sync_source_wait_point' },
);

const FAILOVER_DIFFERENCE =
  'An operator promotes a replica after `failover`. The product needs a separate tool for that.';

const POSTGRES: Preset = {
  name: 'postgres',
  spellings: ['postgresql'],
  product: 'PostgreSQL 17',
  source: 'https://www.postgresql.org/docs/17/warm-standby.html#SYNCHRONOUS-REPLICATION',
  values: [{ field: MAX_CONNECTIONS, text: '100', setting: 'max_connections' }],
  differences: [
    'A synchronous commit blocks while its standby is down, and keeps its connection. With a time for `failover`, a `failover policy`, a `replica timeout` or `strict`, a failover manager such as Patroni is assumed instead.',
    'Reads see a blocked commit. A promoted or restarted primary waits only for the standbys that have connected to it.',
    FAILOVER_DIFFERENCE,
    'The transaction of a silent client is aborted after `idle transaction timeout`, which the product disables by default.',
  ],
};

const NO_SYNC_MODE = 'The product has no `sync` mode, so `sync` means `semi-sync`, and leaves the run undecided.';

const MYSQL: Preset = {
  name: 'mysql',
  product: 'MySQL 8.4',
  source: 'https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html',
  values: [
    { field: MAX_CONNECTIONS, text: '151', setting: 'max_connections' },
    { field: SEMI_SYNC_TIMEOUT, text: '10s', setting: 'rpl_semi_sync_source_timeout' },
    {
      field: FAILOVER,
      text: '10s',
      setting: 'MySQL InnoDB Cluster: 5s of silence and group_replication_member_expel_timeout',
    },
  ],
  differences: [
    NO_SYNC_MODE,
    FAILOVER_DIFFERENCE,
    "Isolation levels and their default are PostgreSQL's, except that `repeatable read` allows lost updates, as in InnoDB.",
  ],
};

const MARIADB: Preset = {
  name: 'mariadb',
  product: 'MariaDB 11.8',
  source: 'https://mariadb.com/docs/server/server-management/variables-and-modes/server-system-variables',
  values: [
    { field: MAX_CONNECTIONS, text: '151', setting: 'max_connections' },
    { field: SEMI_SYNC_TIMEOUT, text: '10s', setting: 'rpl_semi_sync_master_timeout' },
    { field: WAIT_POINT, text: 'after commit', setting: 'rpl_semi_sync_master_wait_point' },
    { field: FAILOVER, text: '10s', setting: 'MaxScale: failcount × monitor_interval' },
  ],
  differences: [
    NO_SYNC_MODE,
    FAILOVER_DIFFERENCE,
    "Isolation levels and their default are PostgreSQL's. Use `mysql` if innodb_snapshot_isolation is off, the default before 11.6.2.",
  ],
};

/** The key that marks a database whose `sync` replicas are built as `semi-sync` ones. No field has this name. */
const LACKS_SYNC = 'lacks sync';

/** The strongest mode of MySQL's and MariaDB's replication is `semi-sync`. */
function withProductMode(database: Component): Values {
  const { values, preset } = database;
  const replicas = valueOf(database, REPLICAS);
  const lacksMode = replicas?.mode === 'sync' && (preset === MYSQL.name || preset === MARIADB.name);
  return lacksMode ? { ...values, [REPLICAS.key]: { ...replicas, mode: 'semi-sync' }, [LACKS_SYNC]: true } : values;
}

function modeWarnings(database: Component): readonly Inconsistency[] {
  if (database.values[LACKS_SYNC] !== true) return [];
  const message = `${database.preset} has no \`sync\` replication, so these replicas are \`semi-sync\`; write that, or use \`type: sql database\` for a cluster that commits on a majority`;
  return [{ path: pathTo(database, REPLICAS), message, isWarning: true, code: 'ambiguous-value' }];
}

function isolatesUpdates(database: Component): boolean {
  const level = valueOf(database, ISOLATION);
  return level === 'serializable' || (level === 'repeatable read' && database.preset !== MYSQL.name);
}

/** Reports a database with shards to a component whose transactions span several rows. `cause` is the field that needs them. */
export function singleShardProblems(
  user: Component,
  cause: Field,
  name: string,
  design: Validation,
): readonly Inconsistency[] {
  const database = design.components.get(name);
  return problemIf(
    database !== undefined && design.valuesOf(database, SHARDS).some((shards) => shards > 1),
    pathTo(user, cause),
    `"${name}" has shards, and a transaction cannot span them; remove its \`shards\`, or use another database`,
  );
}

export const SQL_DATABASE: ComponentType = {
  ...term('sql database', { key: 'database', synonyms: ['db', 'postgres', 'postgresql', 'mysql', 'mariadb'] }),
  description:
    'A transactional database with MVCC, modelled on PostgreSQL. It supports sharding, and primary-replica replication with failover and read replicas.',
  fields: [
    ISOLATION,
    QUERY_CORES,
    QUERY_TIME,
    QUERIES,
    MAX_CONNECTIONS,
    IDLE_TRANSACTION_TIMEOUT,
    SHARDS,
    SHARDING,
    ...REPLICATION,
    SEMI_SYNC_TIMEOUT,
    WAIT_POINT,
    STORE_DEDUPLICATION,
  ],
  presets: [POSTGRES, MYSQL, MARIADB],
  storesValues: true,
  isolatesUpdates,
  endpoints: (component) => Object.keys(valueOf(component, QUERIES) ?? {}),
  actions: [failOver],
  failoverTimers: replicationTimers,
  holding: (subject) => tableHolding(subject, subject.use({ storedRows }).storedRows),
  checks: { writes: IN_LEDGER, reads: linearizabilityCheck(retryHandlingOf), ...REPLICA_CHECKS },
  derive: withProductMode,
  validate: (component, design) => [
    ...replicationProblems(component, design),
    ...modeWarnings(component),
    ...noEffectIf(
      isSet(component, WAIT_POINT) && semiSyncTimeoutOf(component) === undefined,
      pathTo(component, WAIT_POINT),
      'it needs `semi-sync` replicas with a `semi sync timeout`; set those, or remove it',
    ),
  ],
  build(component, site) {
    const use = site.use({ postgres, replicatedDatabase, transactionalStore });
    const endpoints = Object.entries(valueOf(component, QUERIES) ?? {}).map(
      ([name, values]) => [name, defined({ serviceTime: valueOf({ values }, OWN_TIME) })] as const,
    );
    const options = {
      level: use.postgres(valueOf(component, ISOLATION)),
      serviceTime: valueOf(component, QUERY_TIME),
      ...(endpoints.length === 0 ? {} : { endpoints: Object.fromEntries(endpoints) }),
      maxConnections: valueOf(component, MAX_CONNECTIONS),
      ...defined({ idleTimeout: givenValue(component, IDLE_TRANSACTION_TIMEOUT) }),
      ...deadlineOptions(site),
      ...(needsChangeFeed(component, site) ? { changeFeed: true } : {}),
    };
    const store = isSet(component, REPLICAS)
      ? use.replicatedDatabase({
          ...replicationOptions(component, site, options.serviceTime),
          ...(valueOf(component, WAIT_POINT) === 'after commit' && { waitPoint: 'after-commit' }),
          ...(blocksCommits(component) && { onReplicaLoss: 'block' }),
          ...options,
        })
      : use.transactionalStore(options);
    return asNode({ ...cpuOf(component), actor: withDeduplication(store, component, site) });
  },
};
