import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['broker', 'meter'],
  progress: ['meter'],
  build: ({ world, alias, options }) =>
    machines(world, { broker: { main: 'broker.mjs' }, meter: { main: 'meter.cjs', alias } }, options),
});
