/** The commands that configure and describe the server. */
import type { Call } from '../core/call.ts';
import { keysOf, NO_KEYS, type Args, type Command, type CommandTable } from '../core/command.ts';
import { matchesGlob } from '../protocol/glob.ts';
import { catchError, fail, failSyntax, map, OK, RedisError, set, Status, type Reply } from '../protocol/reply.ts';
import { pairsOf } from './arguments.ts';
import { info } from './info.ts';

const ADMIN = 'admin noscript loading stale';
const QUERY = 'loading stale';

export const ADMINISTRATION_COMMANDS: CommandTable = {
  info: [-1, QUERY, NO_KEYS, info],
  time: [1, 'loading stale fast', NO_KEYS, time],
  'config|get': [-3, ADMIN, NO_KEYS, getConfig],
  'config|set': [-4, ADMIN, NO_KEYS, setConfig],
  'config|resetstat': [2, ADMIN, NO_KEYS, ({ server }) => (server.stats.reset(), OK)],
  'config|rewrite': [2, ADMIN, NO_KEYS, () => fail('ERR The server is running without a config file')],
  command: [-1, QUERY, NO_KEYS, (call) => describeAll(call, [])],
  'command|info': [-2, QUERY, NO_KEYS, describeAll],
  'command|count': [2, QUERY, NO_KEYS, (call) => topLevelNames(call).length],
  'command|list': [-2, QUERY, NO_KEYS, listNames],
  'command|docs': [-2, QUERY, NO_KEYS, () => map([])],
  'command|getkeys': [-3, QUERY, NO_KEYS, getKeys],
  'debug|set-active-expire': [3, ADMIN, NO_KEYS, setActiveExpiry],
  'debug|log': [3, ADMIN, NO_KEYS, ({ server }, [line]) => (server.host.log(`DEBUG LOG: ${line}`), OK)],
  'module|list': [2, 'admin noscript', NO_KEYS, () => []],
  // Commands take no time, so none is ever slow.
  'slowlog|get': [-2, ADMIN, NO_KEYS, () => []],
  'slowlog|len': [2, ADMIN, NO_KEYS, () => 0],
  'slowlog|reset': [2, ADMIN, NO_KEYS, () => OK],
  'latency|latest': [2, ADMIN, NO_KEYS, () => []],
  cluster: [-2, 'stale', NO_KEYS, withoutCluster],
  readonly: [1, 'loading stale fast', NO_KEYS, withoutCluster],
  readwrite: [1, 'loading stale fast', NO_KEYS, withoutCluster],
  asking: [1, 'fast', NO_KEYS, withoutCluster],
};

function withoutCluster({ server, words }: Call): Reply {
  // Only a cluster client asks for the slots. Other clients send CLUSTER INFO to detect a cluster.
  if (/^(slots|shards)$/i.test(words[1] ?? '')) server.unsupported('Redis Cluster');
  return fail('ERR This instance has cluster support disabled');
}

function time({ server }: Call): Reply {
  const micros = Math.floor(server.host.wall());
  return [String(Math.floor(micros / 1e6)), String(micros % 1e6)];
}

function setActiveExpiry({ server: { expiry } }: Call, [state]: Args): Reply {
  expiry.isEnabled = state !== '0';
  expiry.resume();
  return OK;
}

function getConfig({ server: { config } }: Call, patterns: Args): Reply {
  const names = config.names().filter((name) => patterns.some((pattern) => matchesGlob(pattern.toLowerCase(), name)));
  return map(names.flatMap((name) => [name, config.get(name)]));
}

/** Checks all values before it sets any. */
function setConfig({ server }: Call, args: Args): Reply {
  if (args.length % 2 === 1) failSyntax();
  const { config } = server;
  const pairs = pairsOf(args).map(([name, value]) => [name.toLowerCase(), value] as const);
  for (const [index, [name, value]] of pairs.entries()) {
    const reject = (problem: string): never =>
      fail(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${problem}`);
    const setting = config.find(name);
    if (setting === undefined) {
      server.unsupported(`the setting ${name.slice(0, 60)}`);
      fail(`ERR Unknown option or number of arguments for CONFIG SET - '${name}'`);
    }
    if (setting.isImmutable) reject("can't set immutable config");
    if (pairs.findIndex(([other]) => config.find(other) === setting) < index) reject('duplicate parameter');
    const checked = catchError(() => config.check(name, value));
    if (checked instanceof RedisError) reject(checked.message);
  }
  for (const [name, value] of pairs) config.set(name, value);
  server.eviction.makeRoom();
  return OK;
}

const topLevelNames = ({ server }: Call): string[] => [
  ...new Set([...server.commands.keys()].map((name) => name.replace(/\|.*/, ''))),
];

function listNames(call: Call, args: Args): Reply {
  if (args.length === 0) return [...new Set([...topLevelNames(call), ...call.server.commands.keys()])];
  if (args.length === 3) call.server.unsupported('COMMAND LIST FILTERBY');
  return failSyntax();
}

function describeAll(call: Call, names: readonly string[]): Reply {
  const all = [...call.server.commands.values()];
  return (names.length > 0 ? names : topLevelNames(call)).map((given) => {
    const name = given.toLowerCase();
    const subcommands = all.filter((other) => other.name.startsWith(`${name}|`)).map((other) => describe(other, []));
    const container = { name, arity: -2, flags: new Set<string>(), keys: NO_KEYS };
    const command = call.server.commands.get(name) ?? (subcommands.length > 0 ? container : undefined);
    return command === undefined ? null : describe(command, subcommands);
  });
}

function describe({ name, arity, flags, keys }: Omit<Command, 'run' | 'depth'>, subcommands: readonly Reply[]): Reply {
  const isMovable = typeof keys === 'function';
  const shown = [...flags, ...(isMovable ? ['movablekeys'] : [])].filter((flag) => flag !== 'may_replicate');
  const positions = isMovable ? [0, 0, 0] : keys;
  return [
    name,
    arity,
    set(shown.map((flag) => new Status(flag))),
    ...positions,
    set([]),
    set([]),
    set([]),
    subcommands,
  ];
}

function getKeys({ server }: Call, words: Args): Reply {
  const command = server.find(words) ?? fail('ERR Invalid command specified');
  if (command.keys === NO_KEYS) fail('ERR The command has no key arguments');
  if (server.resolve(words) instanceof RedisError) fail('ERR Invalid number of arguments specified for command');
  return keysOf(command, words);
}
