/** Sends requests over new and resumed connections, and prints everything that OpenSSL derives from random numbers. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { CERT: cert, KEY: key } = process.env;
const digest = (bytes) => bytes && createHash('sha1').update(bytes).digest('hex');

async function send(i) {
  const request = https.request('https://proxy/', { method: 'POST', servername: 'api', cert, key });
  request.on('socket', (socket) => {
    socket.on('session', (session) => console.log('session', digest(session)));
    socket.on('secureConnect', () => {
      const secrets = [socket.getSession(), socket.getTLSTicket(), socket.getFinished(), socket.getPeerFinished()];
      console.log(socket.isSessionReused() ? 'resumed' : 'new', ...secrets.map(digest));
      console.log('material', socket.exportKeyingMaterial(16, 'x').toString('hex'));
    });
  });
  const body = 'secret'.repeat(i % 3 === 0 ? 7_000 : i);
  const [response] = await once(request.end(body), 'response');
  console.log((await text(response)) === body ? 'echoed' : 'corrupted');
}

for (let i = 0; i < 12; i++) {
  send(i).catch((error) => console.log('failed', error.code));
  await sleep(300);
}
