import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket as UndiciSocket } from 'undici';
import WsSocket from 'ws';

// Node 20 has no global WebSocket without a flag.
const Socket = process.argv[2] === 'ws' ? WsSocket : (globalThis.WebSocket ?? UndiciSocket);

for (;;) {
  await sleep(300);
  const socket = new Socket('ws://server');
  let timer;
  socket.onopen = () => (timer = setInterval(() => socket.send('hello'), 500));
  socket.onmessage = ({ data }) => console.log(data);
  const event = await new Promise((resolve) => (socket.onclose = socket.onerror = resolve));
  clearInterval(timer);
  console.log(event.type === 'close' ? `closed ${event.code}` : 'error');
}
