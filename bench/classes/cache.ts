/** The cache class under Orrery. */
import { asyncNodes, defineScenario, flag, holds, linearizable, ms, register, uniform } from '../../sim/index.ts';
import { Refill, type Store } from './refill.ts';

export default defineScenario({
  name: 'cache',
  question: 'Can a read return an overwritten value?',
  duration: '5s',
  params: { fixed: flag(false, 'Whether a write prevents a concurrent refill') },
  build({ world, params }) {
    world.links({ transport: 'stream', latency: uniform(ms(1), ms(5)) });
    asyncNodes(world, 'store', ['db'], ({ listen, storage }) =>
      listen({ get: ({ key }) => storage.get(key), put: ({ key, value }) => storage.put(key, value) }),
    );
    asyncNodes(world, 'cache', ['cache'], ({ call, listen, show }) => {
      const store: Store = {
        get: (key) => call('db', 'get', { key }),
        put: (key, value) => call('db', 'put', { key, value }),
      };
      const cache = new Refill(store, params.fixed);
      show(() => cache);
      listen({ read: () => cache.read('x'), write: (value) => cache.write('x', value) });
    });
    asyncNodes(world, 'client', ['ann', 'bob'], async ({ id, call, operation }) => {
      for (let n = 1; n <= 20; n++) {
        await new Promise((resolve) => setTimeout(resolve, Math.random() * 200));
        const input = n % 2 === 0 ? undefined : `${id}${n}`;
        const f = input === undefined ? 'read' : 'write';
        await operation({ f, key: 'x', input }, () => call('cache', f, input, '2s')).catch(() => {});
      }
    });
  },
  checks: () => [linearizable(register())],
  expect: holds(),
});
