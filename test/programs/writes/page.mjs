// A service without writes.
import { createServer } from 'node:http';

createServer((request, response) => response.writeHead(request.url === '/home' ? 200 : 404).end()).listen(3000);
