/** Sends invalid frames to its own server, and prints the first RST_STREAM or GOAWAY that answers each case. */
const { once } = require('node:events');
const http2 = require('node:http2');
const net = require('node:net');

const [DATA, HEADERS, RESET, SETTINGS, PUSH, PING, GOAWAY, WINDOW, CONTINUATION] = [0, 1, 3, 4, 5, 6, 7, 8, 9];
const frame = (type, flags, id, bytes = []) =>
  Buffer.from([0, bytes.length >> 8, bytes.length, type, flags, 0, 0, 0, id, ...bytes]);
const field = (name, value) => [0, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value)];
const POST = [0x83, 0x84, 0x86, ...field(':authority', 'a')];
const request = (...extra) => frame(HEADERS, 4, 1, [...POST, ...extra]);

const cases = {
  'missing path': [frame(HEADERS, 5, 1, [0x82, 0x86])],
  'upper-case name': [request(...field('Name', 'a'))],
  'connection header': [request(...field('connection', 'close'))],
  'late pseudo-header': [request(...field('a', 'b'), ...field(':protocol', 'a'))],
  'body too long': [request(...field('content-length', '1')), frame(DATA, 1, 1, [1, 2])],
  'body too short': [request(...field('content-length', '3')), frame(DATA, 1, 1, [1, 2])],
  'trailers without end': [request(), frame(HEADERS, 4, 1, field('a', 'b'))],
  'unknown index': [frame(HEADERS, 5, 1, [0xff, 0x10])],
  'bad Huffman padding': [request(0, 0x81, 0, 0)],
  'data on an idle stream': [frame(DATA, 0, 9, [1])],
  'data after the end': [frame(HEADERS, 5, 1, POST), frame(DATA, 0, 1, [1])],
  'too much padding': [request(), frame(DATA, 8, 1, [9, 1])],
  'frame too large': [request(), frame(DATA, 0, 1, Buffer.alloc(16_385))],
  'even stream': [frame(HEADERS, 5, 2, POST)],
  'reset of an idle stream': [frame(RESET, 0, 9, [0, 0, 0, 8])],
  'interrupted block': [frame(HEADERS, 0, 1, POST), frame(PING, 0, 0, Buffer.alloc(8))],
  'stray continuation': [frame(CONTINUATION, 4, 1, POST)],
  'promise from a client': [request(), frame(PUSH, 4, 1, [0, 0, 0, 2, ...POST])],
  'short ping': [frame(PING, 0, 0, [1])],
  'invalid setting': [frame(SETTINGS, 0, 0, [0, 2, 0, 0, 0, 2])],
  'empty window update': [frame(WINDOW, 0, 0, [0, 0, 0, 0])],
};

async function answerTo(port, frames) {
  const socket = net.connect(port, '127.0.0.1');
  socket.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(SETTINGS, 0, 0), ...frames]));
  let input = Buffer.alloc(0);
  for await (const chunk of socket)
    for (input = Buffer.concat([input, chunk]); input.length >= 9 && input.length >= 9 + input[2];) {
      if (input[3] === RESET) return `reset ${input.readUInt32BE(9)}`;
      if (input[3] === GOAWAY) return `goaway ${input.readUInt32BE(13)}`;
      input = input.subarray(9 + input[2]);
    }
  return 'closed';
}

async function main() {
  const server = http2.createServer().on('stream', (stream) => stream.on('error', Boolean));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  for (const [name, frames] of Object.entries(cases))
    console.log(`${name}: ${await answerTo(server.address().port, frames)}`);
  process.exit();
}

main();
