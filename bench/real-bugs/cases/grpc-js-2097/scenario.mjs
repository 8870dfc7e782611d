import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['watcher'],
  // The client has no connect timeout, so it waits for TCP's next SYN after a partition.
  duration: '60s',
  build: ({ world, alias, options }) =>
    machines(world, { feed: { main: 'feed.cjs', alias }, watcher: { main: 'watcher.cjs', alias } }, options),
});
