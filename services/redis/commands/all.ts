/** Builds a server with the commands for data, connections and administration. */
import type { ServerHost } from '../../../programs/hosting/host.ts';
import type { CommandTable } from '../core/command.ts';
import { RedisServer, type ServerOptions } from '../core/server.ts';
import { ADMINISTRATION_COMMANDS } from './administration.ts';
import { BIT_COMMANDS } from './bits.ts';
import { CLIENT_COMMANDS } from './clients.ts';
import { CONNECTION_COMMANDS, CONNECTION_COMMANDS_72 } from './connection.ts';
import { GEO_COMMANDS } from './geo.ts';
import { HASH_COMMANDS } from './hashes.ts';
import { HYPERLOGLOG_COMMANDS } from './hyperloglog.ts';
import { addInfoSections } from './info.ts';
import { KEY_COMMANDS } from './keys.ts';
import { LCS_COMMANDS } from './lcs.ts';
import { LIST_COMMANDS } from './lists.ts';
import { PUBSUB_COMMANDS } from './pubsub.ts';
import { SAMPLING_COMMANDS } from './sampling.ts';
import { SET_COMMANDS } from './sets.ts';
import { SORT_COMMANDS } from './sort.ts';
import { SORTED_RANGE_COMMANDS, SORTED_RANGE_COMMANDS_72 } from './sorted-ranges.ts';
import { SORTED_SET_COMMANDS } from './sorted-sets.ts';
import { STREAM_DELIVERY_COMMANDS } from './stream-delivery.ts';
import { STREAM_GROUP_COMMANDS } from './stream-groups.ts';
import { STREAM_COMMANDS } from './streams.ts';
import { STRING_COMMANDS } from './strings.ts';
import { TRANSACTION_COMMANDS } from './transactions.ts';

/** The commands of all versions. */
export const COMMAND_TABLES: readonly CommandTable[] = [
  STRING_COMMANDS,
  BIT_COMMANDS,
  HASH_COMMANDS,
  LIST_COMMANDS,
  SET_COMMANDS,
  HYPERLOGLOG_COMMANDS,
  GEO_COMMANDS,
  SORTED_SET_COMMANDS,
  SORTED_RANGE_COMMANDS,
  STREAM_COMMANDS,
  STREAM_GROUP_COMMANDS,
  STREAM_DELIVERY_COMMANDS,
  KEY_COMMANDS,
  SAMPLING_COMMANDS,
  SORT_COMMANDS,
  LCS_COMMANDS,
  TRANSACTION_COMMANDS,
  PUBSUB_COMMANDS,
  CONNECTION_COMMANDS,
  CLIENT_COMMANDS,
  ADMINISTRATION_COMMANDS,
];

export function createServer(host: ServerHost, options?: ServerOptions): RedisServer {
  const server = new RedisServer(host, options);
  const tables = [...COMMAND_TABLES, ...(server.isRedis72 ? [CONNECTION_COMMANDS_72, SORTED_RANGE_COMMANDS_72] : [])];
  for (const table of tables) server.addCommands(table);
  addInfoSections(server);
  return server;
}
