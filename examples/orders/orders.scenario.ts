import { choice, defineScenario, holds, s } from 'orrery';
import { httpLoad, machines, postgres, redis } from 'orrery/programs';

export default defineScenario({
  name: 'orders',
  question: 'Is every order taken from the stock and charged exactly once?',
  params: {
    bug: choice('none', ['none', 'lost-update', 'double-charge', 'lost-job'], 'the bug that the application has'),
  },
  duration: s(20),
  recovery: false,
  build({ world, params }) {
    const env = { DATABASE_URL: 'postgres://shop:shop@db/shop', REDIS_URL: 'redis://cache', BUG: params.bug };
    const node = { supervisor: { first: '100ms' } } as const;
    return machines(world, {
      db: postgres({ user: 'shop', password: 'shop', database: 'shop', migrations: 'migrations' }),
      cache: redis({ persistence: 'aof-always' }),
      api: { main: 'api.js', env, node, instances: 2 },
      worker: { main: 'worker.js', env, node },
      users: httpLoad({
        url: 'http://api:3000/orders',
        rate: '4/s',
        until: '5s',
        requests: (n) => ({ body: { id: String(n), product: 'tea' } }),
      }),
    });
  },
  checks: ({ db }) => [
    db.noRows(
      'the stock matches the orders',
      'select * from products where stock <> delivered - (select count(*) from orders where product = products.id)',
    ),
    db.noRows('no order is charged twice', 'select order_id, count(*) from charges group by 1 having count(*) > 1'),
    db.noRows('every order is charged', 'select id from orders where id not in (select order_id from charges)'),
  ],
  expect: holds(),
  // Faults occur while orders arrive, and the worker has the rest of the run to catch up.
  nemesis: { limits: { quietBefore: '1s', quietAfter: '15s' } },
});
