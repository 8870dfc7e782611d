import { createServer } from 'node:http';
import { WebSocketServer } from 'ws';

const server = createServer((request, response) => request.pipe(response)).listen(80);
new WebSocketServer({ server, perMessageDeflate: { threshold: 0 } }).on('connection', (socket) =>
  socket.on('message', (data) => socket.send(`echo ${data}`)),
);
