const { createServer } = require('node:http');
const { createClient } = require('redis');

const log = (error) => console.log(error.message);
const store = createClient({ url: 'redis://store/1' }).on('error', log);
const prices = new Map();
const update = (price) => orrery.operation({ f: 'update' }, async () => void prices.set('/gold', price));

async function start() {
  await store.connect();
  await store.subscribe('gold', update);
  createServer((request, response) => response.end(prices.get(request.url))).listen(80);
}
start().catch(() => process.exit(1));
