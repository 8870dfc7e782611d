// A TCP proxy, as in front of a managed Redis.
const net = require('node:net');

const log = (error) => console.log(error.message);
net
  .createServer((client) => {
    const server = net.connect(6379, 'store');
    client.on('error', log).on('close', () => server.destroy());
    server.on('error', log).on('close', () => client.destroy());
    client.pipe(server).pipe(client);
  })
  .listen(6379);
