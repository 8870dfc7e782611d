// Answers after 300 ms, and counts its requests in a file that it never syncs.
import fs from 'node:fs';
import http from 'node:http';

console.log(`starts after ${fs.existsSync('seen') ? fs.statSync('seen').size : 0} requests`);
const server = http.createServer((_request, response) => {
  fs.appendFileSync('seen', '.');
  setTimeout(() => response.end('done'), 300);
});
server.listen(80);
process.on('exit', (code) => console.log(`exit ${code}`));
if (process.env.MODE === 'drain') process.on('SIGTERM', () => server.close());
if (process.env.MODE === 'ignore') process.on('SIGTERM', () => console.log('ignores SIGTERM'));
