// Sends each neighbour a batch of the values that it has not acknowledged, every 300 ms. It loses values that arrive
// between a batch and its acknowledgement.
import { reply, send, serve } from './node.ts';

const seen = new Set<number>();
const unacknowledged = new Map<string, Set<number>>();

function learn(value: number, from: string): void {
  if (seen.has(value)) return;
  seen.add(value);
  for (const [peer, values] of unacknowledged) if (peer !== from) values.add(value);
}

setInterval(() => {
  for (const [peer, values] of unacknowledged)
    if (values.size > 0) send(peer, { type: 'gossip', messages: [...values] });
}, 300);

serve((message) => {
  const { src, dest, body } = message;
  switch (body.type) {
    case 'topology':
      for (const peer of body.topology[dest] ?? []) unacknowledged.set(peer, new Set());
      return reply(message);
    case 'broadcast':
      learn(body.message, src);
      return reply(message);
    case 'read':
      return reply(message, { messages: [...seen] });
    case 'gossip':
      for (const value of body.messages) learn(value, src);
      return reply(message);
    case 'gossip_ok':
      unacknowledged.get(src)?.clear();
  }
});
