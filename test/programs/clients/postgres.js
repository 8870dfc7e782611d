/** Serves PostgreSQL's wire protocol, for one client at a time. */
import net from 'node:net';
import { PGlite } from '@electric-sql/pglite';

const SSL_REQUEST = 80877103;
const TERMINATE = 'X'.charCodeAt(0);

const db = await PGlite.create();

net
  .createServer((socket) => {
    let received = Buffer.alloc(0);
    let hasStarted = false;
    let last = Promise.resolve();

    /** Returns undefined until a message is complete. Every message but the first starts with a type byte. */
    const nextMessage = () => {
      const at = hasStarted ? 1 : 0;
      const end = received.length < at + 4 ? Infinity : at + received.readInt32BE(at);
      if (received.length < end) return undefined;
      const message = received.subarray(0, end);
      received = received.subarray(end);
      return message;
    };
    const answer = async (message) => {
      if (message[0] === TERMINATE) socket.end();
      else socket.write(await db.execProtocolRaw(message));
    };

    socket.on('error', () => socket.destroy());
    socket.on('data', (data) => {
      received = Buffer.concat([received, data]);
      for (let message = nextMessage(); message !== undefined; message = nextMessage()) {
        if (!hasStarted && message.readInt32BE(4) === SSL_REQUEST) socket.write('N');
        else {
          hasStarted = true;
          last = last.then(() => answer(message));
        }
      }
    });
  })
  .listen(5432);
