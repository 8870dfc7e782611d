/** Sends the same commands as ioredis.js, with the client `redis`. */
import { createClient } from 'redis';
import { business } from './business.js';

const { REDIS, PORT = '6379' } = process.env;
const redis = await createClient({ url: `redis://${REDIS}:${PORT}` }).connect();

await business({
  send: (...command) => redis.sendCommand(command),
  get: (key) => redis.get(key),
  set: (key, value) => redis.set(key, value),
  setNew: (key, value) => redis.set(key, value, { condition: 'NX' }),
  increment: (key) => redis.incr(key),
  transaction: (key) => redis.multi().incr(key).expire(key, 1000).get(key).exec(),
  pipeline: async (key) => {
    const replies = await Promise.allSettled([redis.incr(key), redis.get(key)]);
    return replies.map(({ reason, value }) => reason?.message ?? value);
  },
});
redis.destroy();
