import { createServer } from 'node:http';
import { entities } from './database.ts';

createServer((_request, response) => response.end(entities[0])).listen(3000);
