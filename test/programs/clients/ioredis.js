/** Sends the same commands as redis.js, with the client `ioredis`. */
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { business } from './business.js';

const redis = new Redis({ host: process.env.REDIS, port: Number(process.env.PORT ?? 6379) });

await business({
  send: (...command) => redis.call(...command),
  get: (key) => redis.get(key),
  set: (key, value) => redis.set(key, value),
  setNew: (key, value) => redis.set(key, value, 'NX'),
  increment: (key) => promisify((done) => redis.incr(key, done))(),
  transaction: async (key) =>
    (await redis.multi().incr(key).expire(key, 1000).get(key).exec()).map(([, reply]) => reply),
  pipeline: async (key) =>
    (await redis.pipeline().incr(key).get(key).exec()).map(([error, reply]) => error?.message ?? reply),
});
redis.disconnect();
