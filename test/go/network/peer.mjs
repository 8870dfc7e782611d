/** With URLs as arguments it requests them. Without, it serves HTTP and HTTPS. */
import http from 'node:http';
import https from 'node:https';
import { setTimeout } from 'node:timers/promises';

const urls = process.argv.slice(2);
const respond = (_request, response) => response.end('from node');
if (urls.length === 0) {
  http.createServer(respond).listen(80);
  https.createServer({ cert: process.env.CERT, key: process.env.KEY }, respond).listen(443);
}
await setTimeout(100);
for (const url of urls)
  await fetch(url).then(
    async (response) => console.log(response.status, await response.text()),
    (error) => console.log(error.cause.code),
  );
