import { createServer } from 'node:https';
import { WebSocketServer } from 'ws';

const { CERT: cert, KEY: key, MUTUAL } = process.env;
const server = createServer({ cert, key, requestCert: Boolean(MUTUAL) }, (request, response) =>
  response.end(`${request.url} ${request.socket.getPeerCertificate().subject?.CN ?? 'anonymous'}`),
);
new WebSocketServer({ server }).on('connection', (socket) => socket.on('message', (data) => socket.send(data)));
server.listen(443);
