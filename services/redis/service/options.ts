/** The options of `redis()`. */
import {
  checkOptions,
  ConfigError,
  oneOf,
  parseDuration,
  type Duration,
  type OptionFields,
} from '../../../sim/index.ts';
import type { ServiceNodeOptions } from '../../../programs/hosting/service.ts';
import { configProblem } from '../core/config.ts';
import { isSaveSetting } from '../persistence/persistence.ts';

/** The Sentinels of a Redis service that has replicas. */
export interface RedisSentinelOptions {
  /**
   * The name under which clients ask the Sentinels for the primary.
   * @defaultValue `'mymaster'`
   */
  readonly name?: string;
  /**
   * The number of Sentinels. With 0, there is no failover.
   * @defaultValue `3`
   */
  readonly instances?: number;
  /**
   * The number of Sentinels that must consider the primary down. A failover also needs the votes of a majority.
   * @defaultValue A majority of the Sentinels.
   */
  readonly quorum?: number;
  /**
   * How long a server can fail to respond before a Sentinel considers it down. Redis' own default is 30 s.
   * @defaultValue `'2s'`
   */
  readonly downAfter?: Duration;
  /**
   * The time limit of each step of a failover. The next attempt follows after twice this time. Redis' own default is 3 min.
   * @defaultValue `'5s'`
   */
  readonly failoverTimeout?: Duration;
}

/** The options of `redis()`. */
export interface RedisOptions {
  /**
   * The release whose replies the server gives.
   * @defaultValue `'7.2'`
   */
  readonly version?: '7.0' | '7.2';
  /**
   * What survives a restart. `'rdb'` is the default of Redis and of its Docker image: a snapshot at a shutdown, and at the
   * earliest every minute. `'aof-everysec'` syncs a log once per second, and `'aof-always'` before each reply.
   * @defaultValue `'rdb'`
   */
  readonly persistence?: 'none' | 'rdb' | 'aof-everysec' | 'aof-always';
  /**
   * The number of asynchronous replicas. With replicas, Sentinels fail over, and the service's name follows the primary.
   * @defaultValue `0`
   */
  readonly replicas?: number;
  /** The settings of the Sentinels. They need `replicas`. */
  readonly sentinel?: RedisSentinelOptions;
  /**
   * The password of the user `default`. Sentinels accept clients without one.
   * @defaultValue Clients need no password.
   */
  readonly password?: string;
  /**
   * The passwords of further users, by name. Every user may run every command.
   * @defaultValue `{}`
   */
  readonly users?: Readonly<Record<string, string>>;
  /**
   * The memory limit for data, in bytes or as a string such as `'100mb'`.
   * @defaultValue No limit.
   */
  readonly maxMemory?: number | string;
  /**
   * The keys to evict at `maxMemory`. With `'noeviction'`, writes fail instead.
   * @defaultValue `'noeviction'`
   */
  readonly evictionPolicy?: 'noeviction' | 'volatile-ttl' | `${'allkeys' | 'volatile'}-${'lru' | 'lfu' | 'random'}`;
  /**
   * The data at the start of the run: strings by key, such as `{ stock: 10 }`, or commands, such as `[['SADD', 'admins', 'ann']]`.
   * @defaultValue `{}`
   */
  readonly data?: Readonly<Record<string, string | number>> | readonly (readonly (string | number)[])[];
  /**
   * Settings of redis.conf, such as `{ 'min-replicas-to-write': 1 }`. They take precedence over the other options.
   * @defaultValue `{}`
   */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** The clock, disk, zone and other settings of the service's machines. */
  readonly node?: ServiceNodeOptions;
}

/** Validated options. Strings are binary, and times are in milliseconds. */
export interface RedisSettings {
  readonly version: '7.0' | '7.2';
  readonly replicas: number;
  readonly sentinel: Readonly<
    Record<'instances' | 'quorum' | 'downAfter' | 'failoverTimeout', number> & { name: string }
  >;
  readonly config: Readonly<Record<string, string>>;
  readonly users: Readonly<Record<string, string>>;
  readonly data: readonly (readonly string[])[];
  readonly node: ServiceNodeOptions | undefined;
}

const OPTIONS: OptionFields<RedisOptions> = {
  version: true,
  persistence: true,
  replicas: true,
  sentinel: true,
  password: true,
  users: true,
  maxMemory: true,
  evictionPolicy: true,
  data: true,
  config: true,
  node: true,
};
const SENTINEL: OptionFields<RedisSentinelOptions> = {
  name: true,
  instances: true,
  quorum: true,
  downAfter: true,
  failoverTimeout: true,
};
const POLICIES = [
  'noeviction',
  'volatile-ttl',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'volatile-lru',
  'volatile-lfu',
  'volatile-random',
];
const SAVE_POINTS = '3600 1 300 100 60 10000';
const MAX_MACHINES = 9;

/** Returns the UTF-8 bytes of a string or number, as a latin1 string. */
export function binary(value: unknown, where: string): string {
  if (typeof value !== 'string' && !Number.isFinite(value)) throw new ConfigError(where, value, 'a string or a number');
  return Buffer.from(String(value)).toString('latin1');
}

/** @throws ConfigError if an option is invalid. */
export function settingsOf(given: RedisOptions): RedisSettings {
  const {
    version = '7.2',
    replicas = 0,
    sentinel,
    users = {},
    data = [],
    node,
  } = checkOptions(given, OPTIONS, 'redis');
  if (countFrom(replicas, 'redis.replicas', 0) === 0 && sentinel !== undefined)
    throw new ConfigError('redis.replicas', given.replicas, 'at least 1, because Sentinels need a replica to promote');
  const passwords = entriesOf(users, 'redis.users').map((pair) =>
    pair.map((text) => binary(text, `redis.users.${pair[0]}`)),
  );
  return {
    version: oneOf(version, ['7.0', '7.2'], 'redis.version'),
    replicas,
    node,
    sentinel: sentinelFrom(sentinel ?? (replicas === 0 ? { instances: 0 } : {})),
    config: configFrom(given),
    users: Object.fromEntries(passwords) as RedisSettings['users'],
    data: dataFrom(data),
  };
}

function countFrom(value: number, where: string, min: number, max = MAX_MACHINES): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new ConfigError(where, value, `an integer from ${min} to ${max}`);
}

function entriesOf(value: unknown, where: string): readonly (readonly [string, unknown])[] {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return Object.entries(value);
  throw new ConfigError(where, value, "an object such as { name: 'value' }");
}

function sentinelFrom(given: RedisSentinelOptions): RedisSettings['sentinel'] {
  const where = 'redis.sentinel';
  const {
    name = 'mymaster',
    instances = 3,
    downAfter = '2s',
    failoverTimeout = '5s',
  } = checkOptions(given, SENTINEL, where);
  const { quorum = Math.floor(countFrom(instances, `${where}.instances`, 0) / 2) + 1 } = given;
  if (typeof name !== 'string' || !/^[\w.-]+$/.test(name))
    throw new ConfigError(`${where}.name`, name, "a name of letters, digits and . - _, such as 'mymaster'");
  const milliseconds = (value: Duration, field: string): number => {
    const time = Math.floor(parseDuration(value, `${where}.${field}`) / 1000);
    if (time < 1) throw new ConfigError(`${where}.${field}`, value, "a duration of at least 1 ms, such as '5s'");
    return time;
  };
  return {
    name,
    instances: countFrom(instances, `${where}.instances`, 0),
    quorum: countFrom(quorum, `${where}.quorum`, 1, Math.max(1, instances)),
    downAfter: milliseconds(downAfter, 'downAfter'),
    failoverTimeout: milliseconds(failoverTimeout, 'failoverTimeout'),
  };
}

function configFrom(given: RedisOptions): RedisSettings['config'] {
  const { persistence = 'rdb', password, maxMemory, evictionPolicy = 'noeviction', config = {} } = given;
  const [mode, appendfsync = 'everysec'] = oneOf(
    persistence,
    ['none', 'rdb', 'aof-everysec', 'aof-always'],
    'redis.persistence',
  ).split('-');
  const all: Record<string, string> = {
    save: mode === 'none' ? '' : SAVE_POINTS,
    appendonly: mode === 'aof' ? 'yes' : 'no',
    appendfsync,
    'maxmemory-policy': oneOf(evictionPolicy, POLICIES, 'redis.evictionPolicy'),
    maxmemory: binary(maxMemory ?? 0, 'redis.maxMemory'),
    requirepass: binary(password ?? '', 'redis.password'),
  };
  if (configProblem('maxmemory', all['maxmemory'] as string) !== undefined)
    throw new ConfigError('redis.maxMemory', maxMemory, "a number of bytes, or a size such as '100mb'");
  for (const [key, value] of entriesOf(config, 'redis.config')) {
    const name = key.toLowerCase();
    const where = `redis.config.${key}`;
    const text = (all[name] = typeof value === 'boolean' ? (value ? 'yes' : 'no') : binary(value, where));
    if (name === 'port') countFrom(Number(text), where, 1, 65_535);
    const problem =
      name === 'save' && !isSaveSetting(text)
        ? "it takes pairs of seconds and changes, such as '60 1'"
        : configProblem(name, text);
    if (problem !== undefined)
      throw new ConfigError(where, value, `a setting that Orrery's Redis accepts, but ${problem}`);
  }
  return { masterauth: all['requirepass'] as string, ...all, dir: '/data' };
}

function dataFrom(data: unknown): RedisSettings['data'] {
  if (!Array.isArray(data))
    return entriesOf(data, 'redis.data').map((pair) => [
      'SET',
      ...pair.map((word) => binary(word, `redis.data.${pair[0]}`)),
    ]);
  return data.map((words: unknown, i) => {
    if (!Array.isArray(words) || words.length === 0)
      throw new ConfigError(`redis.data[${i}]`, words, "a command such as ['SET', 'stock', 10]");
    return words.map((word: unknown) => binary(word, `redis.data[${i}]`));
  });
}
