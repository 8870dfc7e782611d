import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['reader'],
  // No version detects a half-open connection.
  progress: [],
  build: ({ world, alias, options }) =>
    machines(world, { feed: { main: 'feed.cjs' }, reader: { main: 'reader.cjs', alias } }, options),
});
