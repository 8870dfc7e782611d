// Forwards each new value to every neighbour, with retries. It loses values in a long partition.
import { rpc, serve } from './node.js';

const seen = new Set();
let neighbours = [];

async function forward(peer, message) {
  for (let attempt = 1; attempt <= 5; attempt++) {
    if (await rpc(peer, { type: 'broadcast', message }, 500)) return;
  }
  console.error(`gave up sending ${message} to ${peer}`);
}

serve({
  topology({ topology }, { self }) {
    neighbours = topology[self];
  },
  broadcast({ message }, { src }) {
    if (seen.has(message)) return;
    seen.add(message);
    for (const peer of neighbours) if (peer !== src) forward(peer, message);
  },
  read: () => ({ messages: [...seen] }),
});
