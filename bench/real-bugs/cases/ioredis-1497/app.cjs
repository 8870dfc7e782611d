const Redis = require('ioredis');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store', { keepAlive: 5000 }).on('error', log);
store.defineCommand('hit', {
  numberOfKeys: 1,
  lua: "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 60) end return n",
});

async function countRequest() {
  const replies = await store.pipeline().hit('rate:user').hit('rate:tenant').exec();
  for (const [error] of replies) if (error) throw error;
}

setInterval(() => orrery.operation({ f: 'count' }, countRequest).catch(log), 1000);
