/** The settings of CONFIG GET and CONFIG SET. */
import { wordList } from '../../../sim/base/word-list.ts';
import { isInteger } from '../protocol/numbers.ts';
import { catchError, fail, RedisError } from '../protocol/reply.ts';

export interface Setting {
  /** The default. */
  readonly value: string;
  /** A function returns the normal form of a value, or throws a `RedisError`. */
  readonly kind:
    | 'integer'
    | 'memory'
    | 'boolean'
    | 'text'
    | readonly string[]
    | ((value: string, current: string) => string);
  /** The range of an integer. It is from 0 to 2^31 - 1 by default. */
  readonly range?: readonly [number, number];
  readonly isImmutable?: boolean;
  /** Called after each change. */
  readonly apply?: (value: string) => void;
}

const POLICIES = wordList(`
  volatile-lru volatile-lfu volatile-random volatile-ttl allkeys-lru allkeys-lfu allkeys-random noeviction
`);
const MAX_INT = 2 ** 31 - 1;
const EVENT_CLASSES = 'g$lshzxetd';

function eventFlags(value: string): string {
  if (!/^[Ag$lshzxeKEtmdn]*$/.test(value)) fail("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
  const all = value.replaceAll('A', EVENT_CLASSES);
  const flags = [...`${EVENT_CLASSES}nKEm`].filter((flag) => all.includes(flag)).join('');
  return flags.replace(EVENT_CLASSES, 'A');
}

const OUTPUT_LIMITS = 'normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60';

/** Each class of clients has a hard limit, a soft limit and a number of seconds. Classes that are omitted keep theirs. */
function outputLimits(value: string, current: string): string {
  const given = value === '' ? [] : value.toLowerCase().split(' ');
  const limits = current.split(' ');
  if (given.length % 4 !== 0) fail('Wrong number of arguments in buffer limit configuration.');
  while (given.length > 0) {
    const [name = '', hard = '', soft = '', seconds = ''] = given.splice(0, 4);
    const at = limits.indexOf(name === 'replica' ? 'slave' : name);
    if (at % 4 !== 0) fail('Invalid client class specified in buffer limit configuration.');
    if (!MEMORY.test(hard) || !MEMORY.test(soft) || !/^\d+$/.test(seconds))
      fail('Error in hard, soft or soft_seconds setting in buffer limit configuration.');
    limits.splice(at + 1, 3, parseMemory(hard), parseMemory(soft), String(Number(seconds)));
  }
  return limits.join(' ');
}

/** Settings as `name=default`, by kind. Those that tune Redis' implementation are stored and have no effect. */
const PLAIN = {
  integer: `timeout=0 tcp-keepalive=300 hz=10 lfu-log-factor=10 lfu-decay-time=1 hash-max-listpack-entries=512
    set-max-intset-entries=512 set-max-listpack-entries=128 set-max-listpack-value=64 zset-max-listpack-entries=128
    list-compress-depth=0 stream-node-max-entries=100 slowlog-max-len=128 latency-monitor-threshold=0 acllog-max-len=128
    busy-reply-threshold=5000 min-replicas-to-write=0 min-replicas-max-lag=10 repl-timeout=60 repl-backlog-ttl=3600
    repl-ping-replica-period=10 repl-diskless-sync-delay=5 replica-priority=100 auto-aof-rewrite-percentage=100
    active-expire-effort=1 maxmemory-eviction-tenacity=10 tracking-table-max-keys=1000000 shutdown-timeout=10`,
  memory: `maxmemory=0 proto-max-bulk-len=536870912 client-query-buffer-limit=1073741824 hash-max-listpack-value=64
    zset-max-listpack-value=64 stream-node-max-bytes=4096 hll-sparse-max-bytes=3000 repl-backlog-size=1048576
    auto-aof-rewrite-min-size=67108864`,
  boolean: `appendonly=no replica-read-only=yes replica-serve-stale-data=yes replica-lazy-flush=no protected-mode=no
    replica-ignore-maxmemory=yes repl-diskless-sync=yes repl-disable-tcp-nodelay=no lazyfree-lazy-eviction=no
    lazyfree-lazy-expire=no lazyfree-lazy-server-del=no lazyfree-lazy-user-del=no lazyfree-lazy-user-flush=no
    activerehashing=yes activedefrag=no dynamic-hz=yes rdbcompression=yes rdbchecksum=yes aof-load-truncated=yes
    aof-use-rdb-preamble=yes no-appendfsync-on-rewrite=no stop-writes-on-bgsave-error=yes latency-tracking=yes`,
  text: `requirepass= masterauth= masteruser= save= dir=/data dbfilename=dump.rdb appendfilename=appendonly.aof
    appenddirname=appendonlydir logfile= bind=* sanitize-dump-payload=no`,
} as const;

let defaults: ReadonlyMap<string, Setting> | undefined;

const defaultSettings = (): ReadonlyMap<string, Setting> =>
  (defaults ??= new Map<string, Setting>([
    ...Object.entries(PLAIN).flatMap(([kind, list]) =>
      list.split(/\s+/).map((pair): [string, Setting] => {
        const [name = '', value = ''] = pair.split('=');
        return [name, { value, kind: kind as keyof typeof PLAIN }];
      }),
    ),
    ['maxmemory-policy', { value: 'noeviction', kind: POLICIES }],
    ['maxmemory-samples', { value: '5', kind: 'integer', range: [1, MAX_INT] }],
    ['maxclients', { value: '10000', kind: 'integer', range: [1, 2 ** 32 - 1] }],
    ['notify-keyspace-events', { value: '', kind: eventFlags }],
    ['client-output-buffer-limit', { value: OUTPUT_LIMITS, kind: outputLimits }],
    ['appendfsync', { value: 'everysec', kind: ['everysec', 'always', 'no'] }],
    ['loglevel', { value: 'notice', kind: ['debug', 'verbose', 'notice', 'warning'] }],
    ['list-max-listpack-size', { value: '-2', kind: 'integer', range: [-MAX_INT - 1, MAX_INT] }],
    ['slowlog-log-slower-than', { value: '10000', kind: 'integer', range: [-1, Number.MAX_SAFE_INTEGER] }],
    ['databases', { value: '16', kind: 'integer', range: [1, 65_536], isImmutable: true }],
    ['port', { value: '6379', kind: 'integer', isImmutable: true }],
    ['cluster-enabled', { value: 'no', kind: ['no'], isImmutable: true }],
  ]));

/** Returns the current name of a setting that also has an older one. */
const canonical = (name: string): string =>
  name === 'lua-time-limit' ? 'busy-reply-threshold' : name.replace('ziplist', 'listpack').replace('slave', 'replica');

const UNITS = { b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 };
const MEMORY = /^(\d{1,19})(b|[kmg]b?)?$/;

function parseMemory(text: string): string {
  const [, digits, unit = 'b'] = MEMORY.exec(text) ?? fail('argument must be a memory value');
  return String(BigInt(digits as string) * BigInt(UNITS[unit as keyof typeof UNITS]));
}

function normalise({ kind, range: [min, max] = [0, MAX_INT] }: Setting, value: string, current: string): string {
  if (typeof kind === 'function') return kind(value, current);
  if (kind === 'text') return value;
  const lower = value.toLowerCase();
  if (kind === 'boolean') return lower === 'yes' || lower === 'no' ? lower : fail("argument must be 'yes' or 'no'");
  if (kind === 'memory') return parseMemory(lower);
  if (kind !== 'integer')
    return kind.includes(lower) ? lower : fail(`argument(s) must be one of the following: ${kind.join(', ')}`);
  if (!isInteger(value)) fail("argument couldn't be parsed into an integer");
  if (Number(value) < min || Number(value) > max) fail(`argument must be between ${min} and ${max} inclusive`);
  return value;
}

/** Returns what is wrong with a setting, or undefined if it is valid. */
export function configProblem(name: string, value: string): string | undefined {
  const setting = defaultSettings().get(canonical(name.toLowerCase()));
  const result = setting && catchError(() => normalise(setting, value, setting.value));
  return result instanceof RedisError ? result.message : result === undefined ? 'the setting is unknown' : undefined;
}

export class Config {
  private readonly settings = new Map(defaultSettings());
  private readonly values = new Map<string, string>();

  /** A value may belong to a setting that is defined later. */
  constructor(initial: Readonly<Record<string, string>> = {}) {
    for (const [given, value] of Object.entries(initial)) {
      const name = canonical(given.toLowerCase());
      this.values.set(name, this.settings.has(name) ? this.check(name, value) : value);
    }
  }

  /** Adds or replaces a setting. A value that has been set stays. */
  define(name: string, setting: Setting): void {
    this.settings.set(canonical(name), setting);
  }

  /** Calls `apply` after each change of a setting. */
  watch(name: string, apply: (value: string) => void): void {
    this.define(name, { ...(this.find(name) as Setting), apply });
  }

  find(name: string): Setting | undefined {
    return this.settings.get(canonical(name));
  }

  /** Includes the older names. */
  names(): string[] {
    const older = (name: string): string => name.replace('listpack', 'ziplist').replace('replica', 'slave');
    return [...new Set([...this.settings.keys()].flatMap((name) => [name, older(name)])), 'lua-time-limit'];
  }

  get(name: string): string {
    const own = this.settings.has(name) ? name : canonical(name);
    return this.values.get(own) ?? this.settings.get(own)?.value ?? '';
  }

  number(name: string): number {
    return Number(this.get(name));
  }

  isOn(name: string): boolean {
    return this.get(name) === 'yes';
  }

  /** Returns the normal form of a value, or throws a `RedisError`. */
  check(name: string, value: string): string {
    return normalise(this.find(name) ?? fail('the setting is unknown'), value, this.get(name));
  }

  set(name: string, value: string): void {
    const normal = this.check(name, value);
    this.values.set(canonical(name), normal);
    this.find(name)?.apply?.(normal);
  }
}
