import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const report = (socket) => socket.on('error', ({ code }) => console.log(code));

if (process.argv[2] === 'server') {
  net.createServer((socket) => report(socket).on('data', (chunk) => console.log(String(chunk)))).listen(80);
} else {
  for (let connections = 0; connections < 2; connections++) {
    await sleep(100);
    const socket = report(net.connect({ port: 80, host: 'server', noDelay: true }));
    await sleep(50);
    for (const pause of [1, 1, 1, 20, 1, 1, 20]) {
      await sleep(pause);
      if (socket.writable) socket.write('<abcdefghij>');
    }
    socket.end();
  }
}
