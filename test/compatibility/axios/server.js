import { createServer } from 'node:http';

createServer((request, response) => response.end(JSON.stringify({ path: request.url }))).listen(80);
