/** Subscriptions to channels, patterns and shard channels. */
import { matchesGlob } from '../protocol/glob.ts';
import { push } from '../protocol/reply.ts';
import type { Client } from './client.ts';
import { addTo, removeFrom } from './database.ts';

export type SubscriptionKind = 'channel' | 'pattern' | 'shard';

export class PubSub {
  readonly subscribers: Readonly<Record<SubscriptionKind, Map<string, Set<Client>>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };

  subscribe(client: Client, kind: SubscriptionKind, name: string): void {
    client.subscriptions[kind].add(name);
    addTo(this.subscribers[kind], name, client);
  }

  unsubscribe(client: Client, kind: SubscriptionKind, name: string): void {
    client.subscriptions[kind].delete(name);
    removeFrom(this.subscribers[kind], name, client);
  }

  unsubscribeAll(client: Client): void {
    for (const kind of ['channel', 'pattern', 'shard'] as const)
      for (const name of client.subscriptions[kind]) this.unsubscribe(client, kind, name);
  }

  /** Returns the number of deliveries. */
  publish(channel: string, message: string, kind: 'channel' | 'shard' = 'channel'): number {
    let count = 0;
    const deliver = (clients: Iterable<Client>, items: readonly string[]): void => {
      for (const client of clients) {
        client.push(push(items));
        count++;
      }
    };
    deliver(this.subscribers[kind].get(channel) ?? [], [kind === 'shard' ? 'smessage' : 'message', channel, message]);
    if (kind === 'channel')
      for (const [pattern, clients] of this.subscribers.pattern)
        if (matchesGlob(pattern, channel)) deliver(clients, ['pmessage', pattern, channel, message]);
    return count;
  }
}
