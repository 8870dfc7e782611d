// A client with three connections to an echo server. It uses the second one last.
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const report = (socket, name) =>
  socket.on('end', () => console.log(name, 'end')).on('error', ({ code }) => console.log(name, code));

if (process.argv[2] === 'server') {
  net.createServer((socket) => report(socket, 'session').pipe(socket)).listen(80);
} else {
  await sleep(100);
  const sockets = ['a', 'b', 'c'].map((name) =>
    report(net.connect({ port: 80, host: 'server', allowHalfOpen: true }), name).on('data', (data) =>
      console.log(name, String(data)),
    ),
  );
  await sleep(100);
  sockets[1].write('first');
  for (const text of ['second', 'third']) {
    await sleep(200);
    for (const socket of sockets) socket.write(text);
  }
}
