/** The scenarios of redis.compatibility.ts. */
import { finalState, redis } from '../../../entries/programs.ts';

const counter = (library, mode) => () => ({
  programs: { cache: redis({ replicas: 1, password: 'secret' }), app: { main: 'counter.js', args: [library, mode] } },
});
export const ioredis = counter('ioredis', 'endpoint');
export const ioredisSentinel = counter('ioredis', 'sentinel');
export const nodeRedis = counter('redis', 'endpoint');
export const nodeRedisSentinel = counter('redis', 'sentinel');

export const queue = () => ({
  programs: {
    cache: redis({ replicas: 1, persistence: 'aof-always', sentinel: { downAfter: '500ms' } }),
    app: { main: 'queue.js' },
    worker: { main: 'queue.js', args: ['worker'] },
  },
  checks: ({ cache }) => [
    finalState('every acknowledged job has been sent or is in Redis', ({ operations }) => {
      const done = (name) =>
        operations.filter(({ f, outcome }) => f === name && outcome === 'ok').map(({ key }) => key);
      const stored = cache
        .keys('bull:mail:[0-9]*')
        .filter((key) => /\d$/.test(key))
        .map((key) => String(JSON.parse(cache.hash(key).data).mail));
      const lost = done('add').filter((mail) => !done('send').includes(mail) && !stored.includes(mail));
      return lost.length === 0 || `lost: ${lost}`;
    }),
  ],
});

const lock = (persistence) => () => {
  const server = redis({ persistence });
  return { programs: { r1: server, r2: server, r3: server, app: { main: 'lock.js', instances: 2 } } };
};
export const [volatileLock, durableLock] = [lock('none'), lock('aof-always')];

export const chat = () => ({
  programs: { cache: redis(), chat: { main: 'chat-server.js', instances: 2 }, user: { main: 'chat-client.js' } },
});
