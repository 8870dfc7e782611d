import { machines, postgres } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['worker'],
  // The queues that a crashed worker had locked stay locked for four hours.
  progress: [],
  build: ({ world, alias, options }) =>
    machines(world, { db: postgres(), worker: { main: 'worker.mjs', alias } }, options),
});
