import { createServer } from 'node:http';
import { collectDefaultMetrics, Counter, register } from 'prom-client';

collectDefaultMetrics();
const scrapes = new Counter({ name: 'scrapes_total', help: 'Scrapes since the start.' });

createServer(async (_request, response) => {
  scrapes.inc();
  response.end(await register.metrics());
}).listen(80);
