// The peer of tcp-client.mjs. Each port has one behaviour.
import net from 'node:net';
import tls from 'node:tls';

let lastError = 'none';
const serve = (port, options, handle) =>
  net.createServer(options, (socket) => handle(socket.on('error', () => {}))).listen(port, '0.0.0.0');

serve(7000, { noDelay: true }, (socket) => socket.pipe(socket));
serve(7001, {}, (socket) => socket.on('data', (data) => data.includes('.') && socket.write('!')));
serve(7002, {}, (socket) => socket.destroy());
serve(7003, {}, (socket) => socket.once('data', () => socket.resetAndDestroy()));
serve(7004, { pauseOnConnect: true }, (socket) => socket.write('!'));
serve(7005, { allowHalfOpen: true }, (socket) => socket.resume().on('end', () => socket.end('bye')));
serve(7006, {}, (socket) => socket.on('error', ({ code }) => (lastError = code)));
tls.createServer(JSON.parse(process.env.IDENTITY), (socket) => socket.on('error', () => {}).pipe(socket)).listen(7443);
serve(7007, {}, (socket) => socket.end(lastError)).on('listening', () => console.log('ready'));
