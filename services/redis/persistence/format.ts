/**
 * The formats of snapshots and of the append-only file (AOF). Both consist of commands in RESP. A snapshot takes the place
 * of an RDB file and, like it, has a checksum. The AOF is a snapshot followed by later commands, which have none.
 */
import type { Command } from '../core/command.ts';
import { dumpDataset } from '../core/dump.ts';
import { EffectEncoder } from '../core/effects.ts';
import type { RedisServer } from '../core/server.ts';
import { RequestParser } from '../protocol/parse.ts';
import { catchError, RedisError } from '../protocol/reply.ts';
import { checksum } from './data-folder.ts';

/** A place in a replication stream, with the database that is selected there. */
export interface Position {
  readonly id: string;
  readonly offset: number;
  readonly db: number;
}

export interface Loaded {
  /** The place in the replication stream at which the snapshot was taken. */
  readonly position: Position | undefined;
  /** The length of the part that has been loaded. The rest is incomplete or damaged. */
  readonly length: number;
}

const HEADER = /^#snapshot (\w{40}) ((\d+)(?: (\w+) (\d+) (\d+))?\n)/;

/** `libraries` are the commands that load the server's functions. */
export function encodeSnapshot(server: RedisServer, libraries: readonly string[][], position?: Position): string {
  const body = new EffectEncoder().encode([...libraries.map((words) => ({ db: -1, words })), ...dumpDataset(server)]);
  const text = `${[body.length, ...(position ? [position.id, position.offset, position.db] : [])].join(' ')}\n${body}`;
  return `#snapshot ${checksum(text)} ${text}`;
}

/** Replaces a server's data with a snapshot or an AOF, up to the first damage. A transaction is loaded whole or not at all. */
export function load(server: RedisServer, text: string): Loaded {
  const [header = '', sum, summed = '', size, id, offset, db] = HEADER.exec(text) ?? [];
  server.flush();
  if (checksum(summed + text.slice(header.length, header.length + Number(size))) !== sum)
    return { position: undefined, length: 0 };
  const position = id === undefined ? undefined : { id, offset: Number(offset), db: Number(db) };
  const events = server.config.get('notify-keyspace-events');
  server.config.set('notify-keyspace-events', '');
  server.effects.isMuted = true;
  const length = header.length + replay(server, text.slice(header.length));
  server.effects.isMuted = false;
  server.config.set('notify-keyspace-events', events);
  return { position, length };
}

function replay(server: RedisServer, text: string): number {
  const client = server.createClient('replay');
  const parser = new RequestParser();
  const queue: (readonly [Command, string[]])[] = [];
  let length = 0;
  let isInTransaction = false;
  parser.add(text);
  while (text[parser.consumed] === '*') {
    const words = catchError(() => parser.next());
    if (words === undefined || words instanceof RedisError) break;
    const command = server.find(words);
    if (command === undefined || words.length < Math.abs(command.arity)) break;
    if (command.name === 'multi' || command.name === 'exec') isInTransaction = command.name === 'multi';
    else queue.push([command, words]);
    if (isInTransaction) continue;
    for (const queued of queue.splice(0)) server.invoke(client, ...queued);
    length = parser.consumed;
  }
  return length;
}
