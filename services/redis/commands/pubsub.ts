/** The commands of publish/subscribe. */
import type { Call } from '../core/call.ts';
import { NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import type { SubscriptionKind } from '../core/pubsub.ts';
import { matchesGlob } from '../protocol/glob.ts';
import { Aggregate, fail, push, type Reply } from '../protocol/reply.ts';

const SUBSCRIPTION = 'pubsub noscript loading stale';
const PUBLICATION = 'pubsub loading stale fast may_replicate';
const QUERY = 'pubsub loading stale';

export const PUBSUB_COMMANDS: CommandTable = {
  subscribe: [-2, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'channel', 'subscribe')],
  psubscribe: [-2, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'pattern', 'subscribe')],
  ssubscribe: [-2, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'shard', 'subscribe')],
  unsubscribe: [-1, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'channel', 'unsubscribe')],
  punsubscribe: [-1, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'pattern', 'unsubscribe')],
  sunsubscribe: [-1, SUBSCRIPTION, NO_KEYS, (call, names) => change(call, names, 'shard', 'unsubscribe')],
  publish: [3, PUBLICATION, NO_KEYS, (call, args) => publish(call, args, 'channel')],
  spublish: [3, PUBLICATION, NO_KEYS, (call, args) => publish(call, args, 'shard')],
  'pubsub|channels': [-2, QUERY, NO_KEYS, (call, args) => channels(call, args, 'channel')],
  'pubsub|shardchannels': [-2, QUERY, NO_KEYS, (call, args) => channels(call, args, 'shard')],
  'pubsub|numsub': [-2, QUERY, NO_KEYS, (call, names) => counts(call, names, 'channel')],
  'pubsub|shardnumsub': [-2, QUERY, NO_KEYS, (call, names) => counts(call, names, 'shard')],
  'pubsub|numpat': [2, QUERY, NO_KEYS, ({ server }) => server.pubsub.subscribers.pattern.size],
};

function change(call: Call, given: Args, kind: SubscriptionKind, action: 'subscribe' | 'unsubscribe'): Reply {
  const { client, server, command } = call;
  if (command.name === 'ssubscribe' && server.depth > 1)
    fail("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");
  const { channel, pattern, shard } = client.subscriptions;
  const confirm = (name: string | null): Reply => {
    if (name !== null) server.pubsub[action](client, kind, name);
    return push([command.name, name, kind === 'shard' ? shard.size : channel.size + pattern.size]);
  };
  const names = given.length > 0 ? given : [...client.subscriptions[kind]];
  return new Aggregate('sequence', names.length > 0 ? names.map(confirm) : [confirm(null)]);
}

/** The message is also an effect, so that it reaches the subscribers of replicas. */
function publish(call: Call, [channel, message]: Args, kind: 'channel' | 'shard'): Reply {
  const count = call.server.pubsub.publish(channel, message, kind);
  if (!call.server.isReplica || call.isReplay) call.propagate(call.words);
  return count;
}

function channels({ server }: Call, [pattern]: readonly string[], kind: SubscriptionKind): Reply {
  return [...server.pubsub.subscribers[kind].keys()].filter(
    (name) => pattern === undefined || matchesGlob(pattern, name),
  );
}

function counts({ server }: Call, names: Args, kind: SubscriptionKind): Reply {
  return names.flatMap((name) => [name, server.pubsub.subscribers[kind].get(name)?.size ?? 0]);
}
