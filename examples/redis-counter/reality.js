/**
 * Reproduces the bug without the simulator, on real local sockets. The server applies one INCR and resets the
 * connection instead of responding. `node reality.js` counts 11 visitors instead of 10. `RESEND=no node reality.js`
 * counts 10 and reports one missing response.
 */
import net from 'node:net';
import { Redis } from 'ioredis';

const VISITORS = 10;
const UNANSWERED = 5;

let counted = 0;
const server = net.createServer((socket) => {
  socket.on('error', () => {});
  socket.on('data', (data) => {
    for (const command of data.toString().split(/(?=\*\d+\r\n\$)/)) {
      if (/^\*\d+\r\n\$\d+\r\nincr/i.test(command)) {
        counted++;
        if (counted === UNANSWERED) return void socket.resetAndDestroy();
        socket.write(`:${counted}\r\n`);
      } else if (/\r\ninfo/i.test(command)) socket.write('$11\r\nloading:0\r\n\r\n');
      else if (/\r\nhello/i.test(command)) socket.write("-ERR unknown command 'hello'\r\n");
      else socket.write('+OK\r\n');
    }
  });
});

server.listen(0, '127.0.0.1', async () => {
  const resend = process.env.RESEND !== 'no';
  const redis = new Redis({ port: server.address().port, host: '127.0.0.1', autoResendUnfulfilledCommands: resend });
  redis.on('error', (error) => console.log(`ioredis: ${error.message}`));
  for (let visitor = 1; visitor <= VISITORS; visitor++)
    await redis.incr('visitors').catch((error) => console.log(`visitor ${visitor}: ${error.message}`));
  console.log(`${VISITORS} visitors came, ${counted} were counted`);
  redis.disconnect();
  server.close();
});
