import { createServer } from 'node:http';

// Responds after 200 ms. After SIGTERM, it fails the requests that are in flight.
const waiting = new Set();
createServer((_request, response) => {
  waiting.add(response);
  setTimeout(() => waiting.delete(response) && response.end('ok'), 200);
}).listen(8080);
process.on('SIGTERM', () => {
  for (const response of waiting) response.writeHead(502).end();
  waiting.clear();
  setTimeout(() => process.exit(), 1);
});
