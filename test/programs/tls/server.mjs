/** An HTTPS server that requires a client certificate if `MUTUAL` is set, and prints its secrets if `SECRETS` is. */
import https from 'node:https';

const { CERT: cert, KEY: key, MUTUAL, SECRETS, VERSION: maxVersion, SESSION_TIMEOUT = '0' } = process.env;
const options = { cert, key, maxVersion, requestCert: Boolean(MUTUAL), sessionTimeout: Number(SESSION_TIMEOUT) };
const server = https.createServer(options, (request, response) => {
  response.setHeader('connection', 'close');
  if (request.method === 'POST') request.pipe(response);
  else response.end(request.socket.isSessionReused() ? 'resumed' : 'new');
});
if (SECRETS) {
  console.log(server.getTicketKeys().toString('hex'));
  server.on('keylog', (line) => console.log(line.toString().trim()));
  server.on('secureConnection', (socket) =>
    console.log('material', socket.exportKeyingMaterial(16, 'x').toString('hex')),
  );
}
server.listen(443);
