/** The commands that manage and describe the consumer groups of streams. */
import type { Call } from '../core/call.ts';
import { SUBCOMMAND_KEY, type Args, type CommandTable } from '../core/command.ts';
import { formatId, Group, Stream, type Consumer, type StreamEntry } from '../data/stream.ts';
import { integer } from '../protocol/numbers.ts';
import { fail, fields, OK, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';
import { boundOf, entryReply, idOf } from './streams.ts';

export const STREAM_GROUP_COMMANDS: CommandTable = {
  'xgroup|create': [-5, 'write denyoom', SUBCOMMAND_KEY, create],
  'xgroup|setid': [-5, 'write', SUBCOMMAND_KEY, setid],
  'xgroup|destroy': [4, 'write', SUBCOMMAND_KEY, destroy],
  'xgroup|createconsumer': [5, 'write denyoom', SUBCOMMAND_KEY, createConsumer],
  'xgroup|delconsumer': [5, 'write', SUBCOMMAND_KEY, deleteConsumer],
  'xinfo|stream': [-3, 'readonly', SUBCOMMAND_KEY, describeStream],
  'xinfo|groups': [3, 'readonly', SUBCOMMAND_KEY, describeGroups],
  'xinfo|consumers': [4, 'readonly', SUBCOMMAND_KEY, describeConsumers],
};

const NO_STREAM =
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.';

const streamOf = (call: Call, key: string): Stream =>
  call.get(key, Stream) ?? fail(call.command.name.startsWith('xinfo') ? 'ERR no such key' : NO_STREAM);

const groupOf = (call: Call, key: string, name: string): Group =>
  streamOf(call, key).groups.get(name) ?? fail(`NOGROUP No such consumer group '${name}' for key name '${key}'`);

export const byName = <T>(items: ReadonlyMap<string, T>): [string, T][] =>
  [...items].sort(([a], [b]) => (a < b ? -1 : 1));

function failSubcommand({ words: [name = '', subcommand] }: Call): never {
  fail(`ERR unknown subcommand or wrong number of arguments for '${subcommand}'. Try ${name.toUpperCase()} HELP.`);
}

function announce(call: Call, key: string): void {
  call.countChange();
  call.db.notify('t', call.command.name.replace('|', '-'), key);
}

function positionOptions(call: Call, args: Args, mayCreate: boolean) {
  const options = new Options(args, 3);
  let createsStream = false;
  let entriesRead = -1;
  while (options.remaining > 0) {
    if (mayCreate && options.accept('mkstream')) createsStream = true;
    else entriesRead = options.accept('entriesread', 1) ? integer(options.next()) : failSubcommand(call);
    if (entriesRead < -1) fail('ERR value for ENTRIESREAD must be positive or -1');
  }
  return { createsStream, entriesRead };
}

function create(call: Call, args: Args): Reply {
  const [key, name, position] = args;
  const { createsStream, entriesRead } = positionOptions(call, args, true);
  const existing = createsStream ? call.get(key, Stream) : streamOf(call, key);
  const id = position === '$' ? (existing?.lastId ?? 0n) : idOf(position);
  const { groups } = call.obtain(key, Stream);
  if (existing === undefined) call.db.signal(key, call.client);
  if (groups.has(name)) fail('BUSYGROUP Consumer Group name already exists');
  groups.set(name, new Group(id, entriesRead));
  announce(call, key);
  return OK;
}

function setid(call: Call, args: Args): Reply {
  const [key, name, position] = args;
  const { entriesRead } = positionOptions(call, args, false);
  const group = groupOf(call, key, name);
  if (position === '$') group.lastId = streamOf(call, key).lastId;
  else group.lastId = /^[-+]$/.test(position) ? boundOf(position, 'start') : idOf(position);
  group.entriesRead = entriesRead;
  announce(call, key);
  return OK;
}

function destroy(call: Call, [key, name]: Args): Reply {
  if (!streamOf(call, key).groups.delete(name)) return 0;
  announce(call, key);
  call.server.blocking.signal(call.db, key);
  return 1;
}

/** Returns a consumer, which is created if it is new, and records that it has been seen. */
export function consumerOf(call: Call, key: string, groupName: string, group: Group, name: string): Consumer {
  const existing = group.consumers.get(name);
  if (existing !== undefined) return Object.assign(existing, { seenAt: call.now });
  call.countChange();
  call.db.notify('t', 'xgroup-createconsumer', key);
  call.propagate(['XGROUP', 'CREATECONSUMER', key, groupName, name]);
  return group.addConsumer(name, call.now);
}

function createConsumer(call: Call, [key, groupName, name]: Args): Reply {
  const group = groupOf(call, key, groupName);
  if (group.consumers.has(name)) return 0;
  consumerOf(call, key, groupName, group, name);
  return 1;
}

function deleteConsumer(call: Call, [key, groupName, name]: Args): Reply {
  const group = groupOf(call, key, groupName);
  const pending = group.consumers.get(name)?.pending.slice() ?? [];
  for (const { id } of pending) group.acknowledge(id);
  if (group.consumers.delete(name)) announce(call, key);
  return pending.length;
}

function progressOf({ server }: Call, stream: Stream, group: Group): Record<string, Reply> {
  return {
    'last-delivered-id': formatId(group.lastId),
    'entries-read': group.entriesRead === -1 ? null : group.entriesRead,
    lag: stream.lagOf(group, server.isRedis72),
  };
}

function describeGroups(call: Call, [key]: Args): Reply {
  const stream = streamOf(call, key);
  return byName(stream.groups).map(([name, group]) =>
    fields({ name, consumers: group.consumers.size, pending: group.pending.size, ...progressOf(call, stream, group) }),
  );
}

function describeConsumers(call: Call, [key, groupName]: Args): Reply {
  const { now, server } = call;
  return byName(groupOf(call, key, groupName).consumers).map(([name, { pending, seenAt, activeAt }]) => {
    const inactive = server.isRedis72 ? { inactive: activeAt === -1 ? -1 : now - activeAt } : {};
    return fields({ name, pending: pending.size, idle: Math.max(0, now - seenAt), ...inactive });
  });
}

function describeStream(call: Call, args: Args): Reply {
  const stream = streamOf(call, args[0]);
  const options = new Options(args, 1);
  const isFull = options.accept('full');
  const given = isFull && options.remaining === 2 && options.accept('count') ? integer(options.next()) : -1;
  if (options.remaining > 0) failSubcommand(call);
  const common = {
    length: stream.size,
    'radix-tree-keys': stream.nodes,
    'radix-tree-nodes': stream.nodes + 1,
    'last-generated-id': formatId(stream.lastId),
    'max-deleted-entry-id': formatId(stream.maxDeletedId),
    'entries-added': stream.entriesAdded,
    'recorded-first-entry-id': formatId(stream.firstId),
  };
  if (isFull) {
    const count = given < 0 ? 10 : given || Infinity;
    const groups = byName(stream.groups).map(([name, group]) => describeGroupFully(call, stream, name, group, count));
    return fields({ ...common, entries: stream.entries.slice(0, count).map(entryReply), groups });
  }
  const edge = (entry: StreamEntry | undefined): Reply => (entry === undefined ? null : entryReply(entry));
  const first = edge(stream.entries.at(0));
  const last = edge(stream.entries.at(stream.size - 1));
  return fields({ ...common, groups: stream.groups.size, 'first-entry': first, 'last-entry': last });
}

function describeGroupFully(call: Call, stream: Stream, name: string, group: Group, count: number): Reply {
  return fields({
    name,
    ...progressOf(call, stream, group),
    'pel-count': group.pending.size,
    pending: group.pending.slice(0, count).map((p) => [formatId(p.id), p.consumer.name, p.deliveredAt, p.deliveries]),
    consumers: byName(group.consumers).map(([, consumer]) =>
      fields({
        name: consumer.name,
        'seen-time': consumer.seenAt,
        ...(call.server.isRedis72 ? { 'active-time': consumer.activeAt } : {}),
        'pel-count': consumer.pending.size,
        pending: consumer.pending.slice(0, count).map((p) => [formatId(p.id), p.deliveredAt, p.deliveries]),
      }),
    ),
  });
}
