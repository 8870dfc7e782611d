/** It has no login. A guest may accept another's offer, and the count of acceptances loses updates. */
import { createServer } from 'node:http';
import Redis from 'ioredis';

const redis = new Redis('redis://cache');

createServer(async ({ url, headers }, response) => {
  const [, action, code] = url.split('/');
  if (action === 'offers') {
    await redis.set(`offer:${code}`, 0);
    return response.setHeader('set-cookie', 'seller=1; Path=/').end();
  }
  const count = await redis.get(`offer:${code}`);
  if (count === null || headers.cookie) return response.writeHead(409).end();
  await redis.set(`offer:${code}`, Number(count) + 1);
  response.end();
}).listen(3000);
