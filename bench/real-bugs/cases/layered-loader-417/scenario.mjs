import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['shop'],
  build: ({ world, alias, options }) =>
    machines(world, { store: redis({ persistence: 'aof-always' }), shop: { main: 'shop.cjs', alias } }, options),
});
