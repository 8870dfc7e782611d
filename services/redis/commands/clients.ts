/** The commands that list, unblock, pause and disconnect clients. */
import type { Call } from '../core/call.ts';
import type { Client } from '../core/client.ts';
import { NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import type { RedisServer } from '../core/server.ts';
import { integer, integerIn, MAX_LONG } from '../protocol/numbers.ts';
import { fail, failSyntax, OK, RedisError, Verbatim, type Reply } from '../protocol/reply.ts';
import { keyword, Options, timeoutOf } from './arguments.ts';

const ADMIN = 'admin noscript loading stale';

export const CLIENT_COMMANDS: CommandTable = {
  'client|info': [2, 'noscript loading stale', NO_KEYS, (call) => new Verbatim(describe(call, call.client))],
  'client|list': [-2, ADMIN, NO_KEYS, list],
  'client|kill': [-3, ADMIN, NO_KEYS, kill],
  'client|unblock': [-3, ADMIN, NO_KEYS, unblock],
  'client|pause': [-3, ADMIN, NO_KEYS, pause],
  'client|unpause': [2, ADMIN, NO_KEYS, ({ server }) => (unpause(server), OK)],
};

const endpoint = (address = '', port = 0): string => `${address.replace(/^::ffff:/, '')}:${port}`;
const addressOf = ({ socket }: Client): string => endpoint(socket?.remoteAddress, socket?.remotePort);
const localAddressOf = ({ socket }: Client): string => endpoint(socket?.localAddress, socket?.localPort);

function describe({ server, now }: Call, client: Client): string {
  const { id, name, db, queue, subscriptions, library } = client;
  const tracking = server.tracking.modes.get(client);
  const flags = Object.entries({
    O: server.monitors.has(client),
    S: client.kind === 'replica',
    M: client.kind === 'primary',
    P: client.isSubscribed,
    x: queue,
    b: client.blocked ?? client.postponed,
    t: tracking,
    d: client.isWatchBroken,
    e: client.flags.has('no-evict'),
    T: client.flags.has('no-touch'),
  }).flatMap(([letter, isSet]) => (isSet ? [letter] : []));
  const [age, idle] = [client.createdAt, client.activeAt].map((time) => Math.max(0, Math.floor((now - time) / 1_000)));
  return [
    `id=${id} addr=${addressOf(client)} laddr=${localAddressOf(client)} fd=${id + 5} name=${name} age=${age} idle=${idle}`,
    `flags=${flags.join('') || 'N'} db=${db} sub=${subscriptions.channel.size} psub=${subscriptions.pattern.size}`,
    `ssub=${subscriptions.shard.size} multi=${queue?.length ?? -1} qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=1024`,
    `rbp=0 obl=0 oll=0 omem=0 tot-mem=0 events=r cmd=${client.lastCommand} user=${client.user}`,
    `redir=${tracking?.redirect ?? -1} resp=${client.resp}`,
    ...(server.isRedis72 ? [`lib-name=${library.name} lib-ver=${library.version}`] : []),
  ]
    .join(' ')
    .concat('\n');
}

type Filter = (client: Client) => boolean;

function ofType(text: string): Filter {
  const type = text.toLowerCase().replace('slave', 'replica').replace('master', 'primary');
  if (!/^(normal|replica|primary|pubsub)$/.test(type)) fail(`ERR Unknown client type '${text}'`);
  return (client) => (client.isSubscribed ? 'pubsub' : client.kind) === type;
}

function list(call: Call, args: Args): Reply {
  const options = new Options(args);
  let clients = [...call.server.clients.values()];
  if (options.accept('type', 1)) clients = clients.filter(ofType(options.next()));
  else if (options.accept('id', 1))
    clients = options.take().flatMap((id) => call.server.clients.get(integer(id, 'ERR Invalid client ID')) ?? []);
  return options.remaining > 0 ? failSyntax() : new Verbatim(clients.map((client) => describe(call, client)).join(''));
}

function killFilter({ server }: Call, name: string, value: string): Filter {
  const kind = keyword(name, ['id', 'type', 'addr', 'laddr', 'user']);
  if (kind === 'type') return ofType(value);
  if (kind === 'id') {
    const id = integerIn(value, 1, MAX_LONG, 'ERR client-id should be greater than 0');
    return (client) => client.id === id;
  }
  if (kind !== 'user') return (client) => (kind === 'addr' ? addressOf : localAddressOf)(client) === value;
  if (value !== 'default' && !server.users.has(value)) fail(`ERR No such user '${value}'`);
  return (client) => client.user === value;
}

function kill(call: Call, args: Args): Reply {
  const isOldForm = args.length === 1;
  const options = new Options(isOldForm ? ['addr', args[0], 'skipme', 'no'] : args);
  const filters: Filter[] = [];
  let skipsCaller = true;
  while (options.remaining > 0) {
    if (options.accept('skipme', 1)) skipsCaller = keyword(options.next(), ['yes', 'no']) === 'yes';
    else filters.push(killFilter(call, options.next(), options.next()));
  }
  const victims = [...call.server.clients.values()].filter(
    (client) => !(skipsCaller && client === call.client) && filters.every((filter) => filter(client)),
  );
  for (const client of victims) client[client === call.client ? 'closeAfterReply' : 'close']();
  if (!isOldForm) return victims.length;
  return victims.length > 0 ? OK : fail('ERR No such client');
}

function unblock({ server }: Call, [id, how = 'timeout']: readonly string[]): Reply {
  if (!/^(timeout|error)$/i.test(how)) fail('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  const client = server.clients.get(integer(id as string));
  if (client?.blocked === undefined) return 0;
  if (/^timeout$/i.test(how)) server.blocking.timeOut(client);
  else server.blocking.release(client, new RedisError('UNBLOCKED client unblocked via CLIENT UNBLOCK'));
  return 1;
}

function pause(call: Call, [text, mode = 'all']: readonly string[]): Reply {
  const { server, now } = call;
  if (!/^(write|all)$/i.test(mode)) fail('ERR CLIENT PAUSE mode must be WRITE or ALL');
  const until = Math.max(now + timeoutOf(call, text as string, 'ms'), server.pause?.until ?? 0);
  const writesOnly = /^write$/i.test(mode) && server.pause?.writesOnly !== false;
  server.pause?.cancel();
  server.pause = { until, writesOnly, cancel: server.after(until - now, () => unpause(server)) };
  return OK;
}

function unpause(server: RedisServer): void {
  server.pause?.cancel();
  server.pause = undefined;
  server.expiry.resume();
  for (const client of server.clients.values()) if (client.postponed !== undefined) server.runnable.add(client);
}
