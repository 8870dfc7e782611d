import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['hub', 'reader'],
  progress: [],
  duration: '18s',
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      { store: redis({ persistence: 'aof-always' }), hub: { main: 'hub.cjs', alias }, reader: { main: 'reader.cjs' } },
      options,
    ),
});
