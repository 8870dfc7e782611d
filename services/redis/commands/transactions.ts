/** MULTI, EXEC and WATCH. */
import type { Call } from '../core/call.ts';
import { ALL_KEYS, NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { addTo } from '../core/database.ts';
import { fail, NIL_ARRAY, OK, type Reply } from '../protocol/reply.ts';

export const TRANSACTION_COMMANDS: CommandTable = {
  multi: [1, 'noscript loading stale fast allow_busy', NO_KEYS, multi],
  exec: [1, 'noscript loading stale skip_slowlog', NO_KEYS, exec],
  discard: [1, 'noscript loading stale fast allow_busy', NO_KEYS, discard],
  watch: [-2, 'noscript loading stale fast allow_busy', ALL_KEYS, watch],
  unwatch: [1, 'noscript loading stale fast allow_busy', NO_KEYS, ({ client }) => (client.unwatch(), OK)],
};

function multi({ client }: Call): Reply {
  if (client.queue !== undefined) fail('ERR MULTI calls can not be nested');
  client.queue = [];
  return OK;
}

function exec({ client, server, now }: Call): Reply {
  const { queue = fail('ERR EXEC without MULTI'), isQueueBroken, isWatchBroken, watched } = client;
  client.discard();
  if (isQueueBroken) fail('EXECABORT Transaction discarded because of previous errors.');
  if (isWatchBroken || watched.some(({ db, key, wasExpired }) => !wasExpired && db.isExpired(key, now)))
    return NIL_ARRAY;
  return queue.map(({ command, words }) => server.invoke(client, command, words));
}

function discard({ client }: Call): Reply {
  if (client.queue === undefined) fail('ERR DISCARD without MULTI');
  client.discard();
  return OK;
}

function watch({ client, db, now }: Call, keys: Args): Reply {
  if (client.queue !== undefined) fail('ERR WATCH inside MULTI is not allowed');
  for (const key of keys) {
    if (db.watchers.get(key)?.has(client)) continue;
    addTo(db.watchers, key, client);
    client.watched.push({ db, key, wasExpired: db.isExpired(key, now) });
  }
  return OK;
}
