import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['worker-1', 'worker-2'],
  progress: [],
  load: ['shop'],
  duration: '20s',
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis({ persistence: 'aof-always' }),
        shop: { main: 'shop.cjs', alias },
        worker: { main: 'worker.cjs', instances: 2, alias },
      },
      options,
    ),
});
