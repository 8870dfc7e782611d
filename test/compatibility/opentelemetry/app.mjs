import { createServer, get } from 'node:http';

if (process.argv[2] === 'serve')
  createServer(({ headers }, response) => response.end(headers.traceparent ?? 'none')).listen(80);
else
  for (const at of [1000, 4000])
    setTimeout(get, at, { host: process.argv[2], agent: false }, (response) =>
      response.on('data', (header) => console.log(`header ${header}`)),
    );
