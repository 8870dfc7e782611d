import { noAcknowledgedWriteLost } from 'orrery';
import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['importer', 'editor'],
  // A worker can wait several seconds for the lock.
  progress: [],
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis({ persistence: 'aof-always' }),
        importer: { main: 'worker.cjs', args: ['2000', '3000'], alias },
        editor: { main: 'worker.cjs', args: ['500', '4000'], alias },
      },
      options,
    ),
  checks: ({ store }) => [noAcknowledgedWriteLost({ survivors: () => JSON.parse(store.get('report') ?? '[]') })],
});
