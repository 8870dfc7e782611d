// Node 20 has no built-in client. A mask of zeros leaves the payload as it is.
import { get } from 'node:http';

const frame = (text) => Buffer.concat([Buffer.from([0x81, 0x80 | text.length, 0, 0, 0, 0]), Buffer.from(text)]);
const request = get('http://server:8080/seats', { headers: { connection: 'Upgrade', upgrade: 'websocket' } });
request.on('upgrade', (_, socket) => {
  socket.on('error', () => {}).resume();
  setTimeout(() => socket.write(frame('{"type":"reserve","seat":1}')), 100);
  setTimeout(() => socket.write(frame('{"type":"typing"}')), 200);
  setTimeout(() => socket.write(frame('{"type":"reserve","seat":2}')), 300);
});
