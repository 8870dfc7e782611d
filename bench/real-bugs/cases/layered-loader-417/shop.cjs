const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const { Loader } = require('layered-loader');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store', { maxRetriesPerRequest: null, keepAlive: 5000 }).on('error', log);
const products = new Loader({
  inMemoryCache: { ttlInMsecs: 60_000 },
  dataSourceGetOneFn: async (id) => ({
    revision: Number(await store.get(`revision:${id}`)),
    reviews: await store.lrange(`reviews:${id}`, 0, 9),
  }),
});

// The last revision of each product for which the invalidation has ended.
const published = { tea: 0, coffee: 0, cocoa: 0 };

async function edit(id) {
  const revision = await store.incr(`revision:${id}`);
  await products.invalidateCacheFor(id);
  published[id] = Math.max(published[id], revision);
}

async function view(id) {
  const least = published[id];
  const { revision } = await products.get(id);
  if (revision < least) orrery.publish({ wrong: `${id} has revision ${revision} after ${least} was published` });
}

async function user() {
  for (;;) {
    await sleep(Math.random() * 800);
    const id = Object.keys(published)[Math.floor(Math.random() * 3)];
    const [f, action] = Math.random() < 0.25 ? ['edit', edit] : ['view', view];
    await orrery.operation({ f, input: id }, () => action(id)).catch(log);
  }
}
for (let i = 0; i < 4; i++) void user();
