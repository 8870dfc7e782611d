import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import WebSocket from 'ws';

for (let i = 0; i < 5; i++) {
  await sleep(800);
  try {
    const socket = new WebSocket('wss://server/', { handshakeTimeout: 100 });
    await once(socket, 'open');
    socket.send(`message ${i}`);
    console.log(String((await once(socket, 'message'))[0]));
    socket.close();
  } catch {
    console.log('failed');
  }
}
