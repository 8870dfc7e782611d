import { httpLoad, machines, postgres } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

const requests = (n) => ({ method: 'POST', path: `/transfers/${n}` });

export default realBug(bug, {
  tested: ['api'],
  progress: [],
  load: ['users'],
  duration: '10s',
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        db: postgres({ migrations: 'schema.sql' }),
        api: { main: 'api.mjs', alias },
        users: httpLoad({ url: 'http://api', rate: '20/s', until: '6s', requests }),
      },
      options,
    ),
  checks: ({ db }) => [
    db.noRows('every transfer balances', 'select transfer from ledger group by 1 having sum(amount) <> 0'),
  ],
});
