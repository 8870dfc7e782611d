// Forwards each new value to every neighbour, and retries until the neighbour acknowledges it.
import { rpc, serve } from './node.js';

const seen = new Set();
let neighbours = [];

async function forward(peer, message) {
  while (!(await rpc(peer, { type: 'broadcast', message }, 500))) {
    console.error(`sending ${message} to ${peer} again`);
  }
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
