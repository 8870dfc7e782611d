/** A TCP proxy that prints what it can see of each connection. With `CORRUPT` it changes the last byte of a response. */
import net from 'node:net';

net
  .createServer((client) => {
    const server = net.connect(443, 'api');
    client.once('data', (hello) => console.log('names the server:', hello.includes('api')));
    client.on('data', (bytes) => bytes.includes('secret') && console.log('cleartext'));
    if (process.env.CORRUPT) server.on('data', (bytes) => bytes[bytes.length - 1]++);
    client.on('error', () => server.destroy()).pipe(server);
    server.on('error', () => client.destroy()).pipe(client);
  })
  .listen(443);
