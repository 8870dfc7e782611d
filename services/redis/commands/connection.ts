/** The commands with which a client sets up its own connection. */
import type { Call } from '../core/call.ts';
import type { Client } from '../core/client.ts';
import { arityError, NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { integer } from '../protocol/numbers.ts';
import { fail, failSyntax, fields, NO_REPLY, OK, set, Status, type Reply } from '../protocol/reply.ts';
import { keyword, Options } from './arguments.ts';

const HANDSHAKE = 'noscript loading stale fast no_auth allow_busy';
const OWN = 'noscript loading stale';

export const CONNECTION_COMMANDS: CommandTable = {
  ping: [-1, 'fast', NO_KEYS, ping],
  echo: [2, 'loading stale fast', NO_KEYS, (_, [text]) => text],
  auth: [-2, HANDSHAKE, NO_KEYS, auth],
  hello: [-1, HANDSHAKE, NO_KEYS, hello],
  quit: [-1, HANDSHAKE, NO_KEYS, ({ client }) => (client.closeAfterReply(), OK)],
  reset: [1, HANDSHAKE, NO_KEYS, reset],
  monitor: [1, `admin ${OWN}`, NO_KEYS, monitor],
  'acl|whoami': [2, OWN, NO_KEYS, ({ client }) => client.user],
  'acl|users': [2, `admin ${OWN}`, NO_KEYS, ({ server }) => ['default', ...server.users.keys()].sort()],
  'client|id': [2, OWN, NO_KEYS, ({ client }) => client.id],
  'client|getname': [2, OWN, NO_KEYS, ({ client }) => client.name || null],
  'client|setname': [3, OWN, NO_KEYS, ({ client }, [name]) => ((client.name = checkName(name)), OK)],
  'client|reply': [3, OWN, NO_KEYS, setReplies],
  'client|no-evict': [3, `admin ${OWN}`, NO_KEYS, ({ client }, [state]) => setFlag(client, 'no-evict', state)],
  'client|tracking': [-3, OWN, NO_KEYS, setTracking],
  'client|caching': [3, OWN, NO_KEYS, setCaching],
  'client|getredir': [2, OWN, NO_KEYS, ({ server, client }) => server.tracking.modes.get(client)?.redirect ?? -1],
  'client|trackinginfo': [2, OWN, NO_KEYS, describeTracking],
};

export const CONNECTION_COMMANDS_72: CommandTable = {
  'client|setinfo': [4, OWN, NO_KEYS, setInfo],
  'client|no-touch': [3, OWN, NO_KEYS, ({ client }, [state]) => setFlag(client, 'no-touch', state)],
};

function ping({ client }: Call, [text, extra]: readonly string[]): Reply {
  if (extra !== undefined) fail(arityError('ping'));
  return client.resp === 2 && client.isSubscribed ? ['pong', text ?? ''] : (text ?? new Status('PONG'));
}

function logIn({ client, server }: Call, user: string, password: string): void {
  const expected = user === 'default' ? server.config.get('requirepass') || password : server.users.get(user);
  if (password !== expected) fail('WRONGPASS invalid username-password pair or user is disabled.');
  Object.assign(client, { user, isAuthenticated: true });
}

function auth(call: Call, args: Args): Reply {
  if (args.length > 2) failSyntax();
  if (args.length === 1 && !call.server.needsAuthentication)
    fail(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    );
  logIn(call, args.length === 2 ? args[0] : 'default', args.at(-1) as string);
  return OK;
}

const checkName = (name: string, subject = 'Client names'): string =>
  /^[!-~]*$/.test(name) ? name : fail(`ERR ${subject} cannot contain spaces, newlines or special characters.`);

function hello(call: Call, args: Args): Reply {
  const { client, server } = call;
  const resp =
    args.length > 0 ? integer(args[0], 'ERR Protocol version is not an integer or out of range') : client.resp;
  if (resp !== 2 && resp !== 3) fail('NOPROTO unsupported protocol version');
  const options = new Options(args, 1);
  let { name } = client;
  while (options.remaining > 0) {
    if (options.accept('auth', 2)) logIn(call, options.next(), options.next());
    else if (options.accept('setname', 1)) name = checkName(options.next());
    else fail(`ERR Syntax error in HELLO option '${options.next()}'`);
  }
  if (!client.isAuthenticated && server.needsAuthentication)
    fail(
      'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
    );
  Object.assign(client, { resp, name });
  const { version, mode, isReplica } = server;
  const role = mode === 'sentinel' ? {} : { role: isReplica ? 'replica' : 'master' };
  return fields({ server: 'redis', version, proto: resp, id: client.id, mode, ...role, modules: [] });
}

function reset({ client, server }: Call): Reply {
  client.leaveModes();
  client.flags.clear();
  const isAuthenticated = !server.needsAuthentication;
  Object.assign(client, { db: 0, resp: 2, name: '', user: 'default', replies: 'on', isAuthenticated });
  return new Status('RESET');
}

function monitor({ client, server }: Call): Reply {
  if (server.depth > 1) fail("ERR MONITOR isn't allowed for DENY BLOCKING client");
  if (server.monitors.has(client)) return NO_REPLY;
  server.monitors.add(client);
  return OK;
}

function setReplies({ client }: Call, [text]: Args): Reply {
  const mode = keyword(text, ['on', 'off', 'skip']);
  if (mode !== 'skip') client.replies = mode;
  else if (client.replies !== 'off') client.replies = 'skip next';
  return OK;
}

function setFlag({ flags }: Client, flag: 'no-evict' | 'no-touch', state: string): Reply {
  flags[keyword(state, ['on', 'off']) === 'on' ? 'add' : 'delete'](flag);
  return OK;
}

function setInfo({ client }: Call, [attribute, value]: Args): Reply {
  if (!/^lib-(name|ver)$/i.test(attribute)) fail(`ERR Unrecognized option '${attribute}'`);
  client.library[/name/i.test(attribute) ? 'name' : 'version'] = checkName(value, attribute);
  return OK;
}

function setTracking({ client, server }: Call, args: Args): Reply {
  const options = new Options(args, 1);
  const before = server.tracking.modes.get(client);
  const flags = new Set<string>();
  const prefixes: string[] = [];
  let redirect = 0;
  while (options.remaining > 0) {
    if (options.accept('prefix', 1)) prefixes.push(options.next());
    else if (options.accept('redirect', 1)) {
      redirect = integer(options.next());
      if (!server.clients.has(redirect)) fail('ERR The client ID you want redirect to does not exist');
    } else flags.add(keyword(options.next(), ['bcast', 'optin', 'optout', 'noloop']));
  }
  if (keyword(args[0], ['on', 'off']) === 'off') return (server.tracking.modes.delete(client), OK);
  const isBroadcast = flags.has('bcast');
  if (prefixes.length > 0 && !isBroadcast) fail('ERR PREFIX option requires BCAST mode to be enabled');
  if (before !== undefined && before.flags.has('bcast') !== isBroadcast)
    fail(
      "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.",
    );
  if (isBroadcast && (flags.has('optin') || flags.has('optout')))
    fail('ERR OPTIN and OPTOUT are not compatible with BCAST');
  if (flags.has('optin') && flags.has('optout')) fail("ERR You can't use both OPTIN and OPTOUT");
  if (isBroadcast && prefixes.length === 0) prefixes.push('');
  server.tracking.modes.set(client, { flags, redirect, prefixes: [...(before?.prefixes ?? []), ...prefixes] });
  return OK;
}

function setCaching({ client, server }: Call, [text]: Args): Reply {
  const { flags } =
    server.tracking.modes.get(client) ??
    fail('ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled');
  const mode = keyword(text, ['yes', 'no']) === 'yes' ? 'OPTIN' : 'OPTOUT';
  if (!flags.has(mode.toLowerCase()))
    fail(`ERR CLIENT CACHING ${text.toUpperCase()} is only valid when tracking is enabled in ${mode} mode.`);
  client.hasCachingException = true;
  return OK;
}

function describeTracking({ client, server }: Call): Reply {
  const { flags, redirect = -1, prefixes = [] } = server.tracking.modes.get(client) ?? {};
  return fields({ flags: set(flags === undefined ? ['off'] : ['on', ...flags]), redirect, prefixes });
}
