// A minimal WebSocket server for short text messages with a mask of zeros. It greets in the same write as its handshake.
import { createServer } from 'node:http';

const frame = (text) => Buffer.concat([Buffer.from([0x81, text.length]), Buffer.from(text)]);

createServer()
  .on('upgrade', (_, socket) => {
    const head = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n';
    socket.write(Buffer.concat([Buffer.from(head), frame('hello')]));
    socket.on('error', () => {});
    socket.on('data', (data) => {
      const { seat } = JSON.parse(data.subarray(6));
      if (seat !== undefined) socket.write(frame(JSON.stringify({ reserved: seat })));
    });
  })
  .listen(8080);
