/** Throws, and then exits, inside callbacks that OpenSSL makes in the middle of a handshake. */
import tls from 'node:tls';

const { CERT: cert, KEY: key } = process.env;
const fail = (message) => {
  throw new Error(message);
};
process.on('uncaughtException', ({ message }) => console.log(message));

const server = tls.createServer({ cert, key }, (socket) => {
  socket.end('still works');
  process.nextTick(fail, 'in a tick');
  fail('in a listener');
});
server.listen(443, () =>
  tls.connect(443, { servername: 'api' }).on('data', (data) => {
    console.log(String(data));
    tls.connect(443, { servername: 'api' }, () => process.exit(3)).write('never sent');
  }),
);
