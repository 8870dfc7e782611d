/** Responds immediately. */
import http from 'node:http';

export const server = http.createServer((_request, response) => response.end('ok'));

if (process.env.PORT !== undefined) server.listen(Number(process.env.PORT));
