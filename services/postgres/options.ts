/** The options of `postgres()`. */
import { checkOptions, ConfigError, parseDuration, type Duration, type OptionFields } from '../../sim/index.ts';
import type { ServiceNodeOptions } from '../../programs/hosting/service.ts';
import { ADMIN, RESERVED_SETTINGS } from './cluster/configuration.ts';
import type { EngineConfig } from './engine/engine.ts';
import type { StandbySettings } from './server/failover.ts';
import { checkDatabase, isName, isText } from './sql/names.ts';
import { exceedsKernelLimit, isTimeout, normalTimeout, serverSettings } from './sql/settings.ts';

/** A migration for another database than the option `database`, or one that is not in a file. */
export interface PostgresMigration {
  /**
   * The database in which it runs. It is created unless an earlier migration has done so.
   * @defaultValue The option `database`.
   */
  readonly database?: string | undefined;
  /**
   * An SQL file or a folder.
   * @defaultValue No file.
   */
  readonly path?: string | undefined;
  /**
   * Statements, in place of `path`.
   * @defaultValue No statements.
   */
  readonly sql?: string | undefined;
}

export interface PostgresOptions {
  /**
   * The name of the superuser, like `POSTGRES_USER` of the Docker image.
   * @defaultValue `'postgres'`
   */
  readonly user?: string;
  /**
   * The password of `user`. If it is given, every role needs its password.
   * @defaultValue No password is required.
   */
  readonly password?: string;
  /**
   * The database in which migrations and the handle's queries run. The database `postgres` always exists.
   * @defaultValue The name of the user.
   */
  readonly database?: string;
  /**
   * SQL files, or folders with them, relative to the scenario file. A folder can have the layout of Prisma or drizzle.
   * They run once, and each run starts with their result. `{ database: 'orders', path: 'orders/sql' }` adds a database.
   * @defaultValue `[]`
   */
  readonly migrations?: string | readonly (string | PostgresMigration)[];
  /**
   * The number of connections above which a client gets the error 53300.
   * @defaultValue `100`
   */
  readonly maxConnections?: number;
  /**
   * Settings of postgresql.conf, such as `{ lock_timeout: '2s', default_transaction_isolation: 'serializable' }`.
   * @defaultValue `{}`
   */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /**
   * The folder with the programs `postgres` and `initdb`, of version 14 or later.
   * @defaultValue The first ones on the PATH, or else the newest in the usual places.
   */
  readonly binaries?: string;
  /**
   * `'server'` is an installed PostgreSQL. `'pglite'` is the package `@electric-sql/pglite`, which gives no verdict if
   * transactions overlap.
   * @defaultValue `'server'` if one is installed, and otherwise `'pglite'`.
   */
  readonly engine?: 'server' | 'pglite';
  /**
   * Adds a hot standby on a second machine, such as `db-standby`, which is promoted when the primary fails.
   * @defaultValue `false`
   */
  readonly standby?:
    | boolean
    | {
        /**
         * The name of its machine.
         * @defaultValue The service's name followed by `-standby`.
         */
        readonly name?: string;
        /**
         * Whether it is promoted. With `false` it is a read replica.
         * @defaultValue `true`
         */
        readonly failover?: boolean;
        /**
         * How long the primary must be down, paused or cut off before the standby is promoted.
         * @defaultValue `'1s'`
         */
        readonly downAfter?: Duration;
        /**
         * How long the service's name still resolves to the old primary after a promotion.
         * @defaultValue `'2s'`
         */
        readonly dnsTtl?: Duration;
      };
  /** The clock, disk, zone and other settings of the machine. */
  readonly node?: ServiceNodeOptions;
}

const OPTIONS: OptionFields<PostgresOptions> = {
  user: true,
  password: true,
  database: true,
  migrations: true,
  maxConnections: true,
  settings: true,
  binaries: true,
  engine: true,
  standby: true,
  node: true,
};

const MAX_CONNECTIONS = 10_000;

export interface CheckedOptions {
  readonly config: Omit<EngineConfig, 'kind' | 'path'>;
  readonly migrations: readonly PostgresMigration[];
  readonly standby: StandbySettings | undefined;
}

function expect(field: string, value: unknown, isValid: boolean, expected: string): void {
  if (!isValid) throw new ConfigError(`postgres.${field}`, value, expected);
}

/** @throws ConfigError if an option is invalid. */
export function checkPostgresOptions(options: PostgresOptions): CheckedOptions {
  checkOptions(options, OPTIONS, 'postgres');
  const {
    user = 'postgres',
    database = user,
    password,
    maxConnections = 100,
    migrations = [],
    binaries,
    engine,
  } = options;
  const isRole = isName(user) && user !== ADMIN && !/^(pg_|public$|none$)/.test(user);
  expect('user', user, isRole, "a role name of at most 63 bytes that is not reserved, such as 'app'");
  checkDatabase(database, 'postgres.database');
  expect(
    'password',
    password,
    password === undefined || isText(password),
    'a non-empty string. Leave it out to require none',
  );
  const isCount = Number.isInteger(maxConnections) && maxConnections >= 1 && maxConnections <= MAX_CONNECTIONS;
  expect('maxConnections', maxConnections, isCount, `an integer from 1 to ${MAX_CONNECTIONS}`);
  expect('engine', engine, [undefined, 'server', 'pglite'].includes(engine), "'server' or 'pglite'");
  expect(
    'binaries',
    binaries,
    binaries === undefined || isText(binaries),
    "a folder, such as '/usr/lib/postgresql/17/bin'",
  );
  expect(
    'binaries',
    binaries,
    binaries === undefined || engine !== 'pglite',
    "no value, because the engine is 'pglite'",
  );
  const settings = serverSettings(checkSettings(options.settings ?? {}), maxConnections);
  return {
    config: { user, password, database, maxConnections, settings },
    migrations: checkMigrations(migrations),
    standby: checkStandby(options),
  };
}

function checkMigrations(given: NonNullable<PostgresOptions['migrations']>): PostgresMigration[] {
  return [given].flat().map((one, i) => {
    if (typeof one !== 'object' || one === null || !Array.isArray(given)) {
      expect('migrations', given, isText(one), "a path or a list of paths, such as 'db/migrations'");
      return { path: one as string };
    }
    const field = `migrations[${i}]`;
    const { database, path, sql } = checkOptions(one, { database: true, path: true, sql: true }, `postgres.${field}`);
    if (database !== undefined) checkDatabase(database, `postgres.${field}.database`);
    expect(`${field}.path`, path, path === undefined || isText(path), "a path, such as 'db/migrations'");
    expect(`${field}.sql`, sql, sql === undefined || isText(sql), "statements, such as 'create role app'");
    const isClear = (database ?? path ?? sql) !== undefined && (path === undefined || sql === undefined);
    expect(field, one, isClear, 'either path or sql, or only a database');
    return one;
  });
}

function checkStandby({ standby = false }: PostgresOptions): StandbySettings | undefined {
  if (standby === false) return undefined;
  const given = standby === true ? {} : standby;
  const isObject = typeof given === 'object' && given !== null && !Array.isArray(given);
  expect('standby', standby, isObject, "true, or an object such as { dnsTtl: '5s' }");
  checkOptions(given, { name: true, failover: true, downAfter: true, dnsTtl: true }, 'postgres.standby');
  const { name, failover = true } = given;
  const isHost = name === undefined || (isText(name) && /^[\w][\w.-]*$/.test(name));
  expect('standby.name', name, isHost, "a host name, such as 'replica'");
  expect('standby.failover', failover, typeof failover === 'boolean', 'true or false');
  for (const time of ['downAfter', 'dnsTtl'] as const)
    expect(
      `standby.${time}`,
      given[time],
      failover || given[time] === undefined,
      'no value, because failover is false',
    );
  return {
    ...(name !== undefined && { name }),
    ...(!failover && { isReadReplica: true }),
    downAfter: parseDuration(given.downAfter ?? '1s', 'postgres.standby.downAfter'),
    dnsTtl: parseDuration(given.dnsTtl ?? '2s', 'postgres.standby.dnsTtl'),
  };
}

function checkSettings(given: NonNullable<PostgresOptions['settings']>): Record<string, string> {
  expect(
    'settings',
    given,
    typeof given === 'object' && !Array.isArray(given),
    "an object, such as { lock_timeout: '2s' }",
  );
  const entries = Object.entries(given).map(([key, value]) => {
    const name = key.toLowerCase();
    const field = `settings.${key}`;
    expect('settings', key, /^(?!include)[a-z_]\w*(\.[a-z_]\w*)?$/.test(name), 'the name of a setting');
    expect(field, value, name !== 'max_connections', 'no value. Use the option maxConnections');
    expect(
      field,
      value,
      !RESERVED_SETTINGS.includes(name),
      'no value, because the simulation controls this setting. Remove it',
    );
    expect(field, value, ['string', 'number', 'boolean'].includes(typeof value), 'a string, a number or a boolean');
    expect(
      field,
      value,
      !isTimeout(name) || exceedsKernelLimit(name, String(value)) || normalTimeout(name, String(value)) !== undefined,
      name === 'tcp_keepalives_count'
        ? 'a number of probes, such as 3'
        : `${name.startsWith('tcp_keepalives') ? 'seconds' : 'milliseconds'}, or a time such as '2s' or '5min'`,
    );
    return [name, String(value)];
  });
  return Object.fromEntries(entries) as Record<string, string>;
}
