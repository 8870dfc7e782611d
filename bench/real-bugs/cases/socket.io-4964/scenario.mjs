import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['sensor'],
  build: ({ world, alias, options }) =>
    machines(world, { hub: { main: 'hub.cjs' }, sensor: { main: 'sensor.cjs', alias } }, options),
});
