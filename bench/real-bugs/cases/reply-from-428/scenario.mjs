import { httpLoad, machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['proxy'],
  progress: ['users'],
  load: ['users'],
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        api: { main: 'api.cjs' },
        proxy: { main: 'proxy.cjs', alias },
        users: httpLoad({ url: 'http://proxy/price', rate: '2/s', timeout: '2s' }),
      },
      options,
    ),
});
