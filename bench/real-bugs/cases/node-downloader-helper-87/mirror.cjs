const { createServer } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const FILE = require('./file.cjs');

const BLOCK = 1000;

// Supports ranges, and limits the rate of each download.
createServer(async (request, response) => {
  const start = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? '')?.[1] ?? 0);
  if (start >= FILE.length) return response.writeHead(416).end();
  const range = start > 0 ? { 'content-range': `bytes ${start}-${FILE.length - 1}/${FILE.length}` } : {};
  response.writeHead(start > 0 ? 206 : 200, {
    'accept-ranges': 'bytes',
    'content-length': FILE.length - start,
    ...range,
  });
  for (let offset = start; offset < FILE.length; offset += BLOCK) {
    await sleep(50);
    response.write(FILE.slice(offset, offset + BLOCK));
  }
  response.end();
}).listen(80);
