import { finalState, machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

const members = (store, key) => store.sortedSet(key).map(({ member }) => member);

const failsParents = (store) =>
  finalState('a failed child fails its parent', () => {
    const failed = members(store, 'bull:clips:failed').map((id) => store.hash(`bull:clips:${id}`).parentKey);
    const stuck = members(store, 'bull:films:waiting-children').find((id) => failed.includes(`bull:films:${id}`));
    return store.keys('bull:films:*').length > 0 && (stuck === undefined || `film ${stuck} still waits for its clips`);
  });

export default realBug(bug, {
  tested: ['worker'],
  // A worker of these versions can stay blocked on a dead connection.
  progress: [],
  load: ['studio'],
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis({ persistence: 'aof-always' }),
        studio: { main: 'studio.cjs', alias },
        worker: { main: 'worker.cjs', alias },
      },
      options,
    ),
  checks: ({ store }) => [failsParents(store)],
});
