/** The checks that a command passes before it runs or is queued, in Redis' order. */
import { RedisError } from '../protocol/reply.ts';
import type { Client } from './client.ts';
import { arityError, type Command } from './command.ts';
import type { RedisServer } from './server.ts';

/** Commands that clients send to detect a newer server or Valkey, and whose error they expect. */
const PROBES = /^(client\|(setinfo|maint_notifications|capa|no-touch)|post|host:)$/;
const SUBSCRIBER_COMMANDS = /^([ps]?(un)?subscribe|ping|quit|reset)$/;

export function resolveCommand(server: RedisServer, words: readonly string[]): Command | RedisError {
  const command = server.find(words);
  if (command === undefined) return unknownCommand(server, words);
  const { arity, name } = command;
  return (arity > 0 ? words.length === arity : words.length >= -arity) ? command : new RedisError(arityError(name));
}

function unknownCommand(server: RedisServer, [name = '', ...args]: readonly string[]): RedisError {
  const lower = name.toLowerCase();
  const isContainer = [...server.commands.keys()].some((other) => other.startsWith(`${lower}|`));
  const [subcommand] = args;
  if (isContainer && subcommand === undefined) return new RedisError(arityError(lower));
  const full = isContainer ? `${lower}|${subcommand?.toLowerCase()}` : lower;
  if (!PROBES.test(full) && server.mode !== 'sentinel')
    server.unsupported(`the command ${full.slice(0, 60).replace('|', ' ').toUpperCase()}`);
  if (isContainer)
    return new RedisError(`ERR unknown subcommand '${subcommand?.slice(0, 128)}'. Try ${name.toUpperCase()} HELP.`);
  let list = '';
  for (const arg of args) if (list.length < 128) list += `'${arg.slice(0, 128 - list.length)}' `;
  return new RedisError(`ERR unknown command '${name.slice(0, 128)}', with args beginning with: ${list}`);
}

/** Whether the command has a flag, or is the EXEC of a transaction in which one has it. */
export const involves = (client: Client, command: Command, flag: string): boolean =>
  command.flags.has(flag) ||
  (command.name === 'exec' && client.queue?.some((queued) => queued.command.flags.has(flag)) === true);

export function rejectionOf(
  server: RedisServer,
  client: Client,
  command: Command,
  words: readonly string[],
): RedisError | undefined {
  const { flags, name } = command;
  if (client.kind === 'replay' || client.kind === 'primary') return undefined;
  if (!client.isAuthenticated && !flags.has('no_auth') && server.needsAuthentication)
    return new RedisError('NOAUTH Authentication required.');
  const isQueued = client.queue !== undefined && !/^(exec|discard|quit|reset)$/.test(name);
  if (isQueued && flags.has('no_multi')) return new RedisError('ERR Command not allowed inside a transaction');
  server.isOutOfMemory = !server.eviction.makeRoom();
  if (server.isOutOfMemory && (isQueued || involves(client, command, 'denyoom')))
    return new RedisError("OOM command not allowed when used memory > 'maxmemory'.");
  if (server.isReadOnly && involves(client, command, 'write'))
    return new RedisError("READONLY You can't write against a read only replica.");
  if (client.resp === 2 && client.isSubscribed && !SUBSCRIBER_COMMANDS.test(name)) {
    const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET';
    return new RedisError(`ERR Can't execute '${name}': only ${allowed} are allowed in this context`);
  }
  for (const guard of server.hooks.guards) {
    const error = guard(client, command, words);
    if (error !== undefined) return error;
  }
  return undefined;
}
