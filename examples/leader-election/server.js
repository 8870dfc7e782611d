/**
 * A server that runs leader election with liferaft. `node server.js a b c` starts server a with the peers b and c. Each
 * packet uses its own connection.
 */
import net from 'node:net';
import Log from 'liferaft/log.js';
import LifeRaft from 'liferaft';
import memdown from 'memdown';
import { keepVotes } from './votes-on-disk.js';

const PORT = 8081;
const [self, ...peers] = process.argv.slice(2);
/** Persists the term and the vote. It is called before a packet is sent. */
let keep = () => {};

class Server extends LifeRaft {
  initialize() {
    const listener = net.createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.on('data', (data) =>
        this.emit('data', JSON.parse(data), async (answer) => {
          const packet = await answer;
          socket.end(packet === undefined ? undefined : JSON.stringify(packet));
        }),
      );
    });
    listener.listen(PORT);
  }

  write(packet, done) {
    keep();
    const socket = net.connect(PORT, this.address);
    socket.setTimeout(500, () => socket.destroy(new Error('no answer')));
    socket.on('error', done);
    socket.on('data', (data) => done(undefined, JSON.parse(data)));
    socket.write(JSON.stringify(packet));
  }
}

const server = new Server(self, {
  'election min': 200,
  'election max': 500,
  heartbeat: 100,
  Log,
  adapter: memdown,
});
if (process.env.VOTES === 'on disk') keep = keepVotes(server, 'vote.json');
// liferaft also reports rejected packets as errors.
server.on('error', () => {});
server.on('leader', () => console.log(`leads in term ${server.term}`));
// Publishes the state for the simulation's check. Outside the simulator this does nothing.
const publishState = () => globalThis.orrery?.publish({ term: server.term, leads: server.state === LifeRaft.LEADER });
server.on('state change', publishState).on('term change', publishState);
for (const peer of peers) server.join(peer);
