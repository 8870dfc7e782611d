import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app', 'proxy'],
  progress: ['app'],
  build: ({ world, alias, options }) =>
    machines(world, { store: redis(), proxy: { main: 'proxy.cjs' }, app: { main: 'app.cjs', alias } }, options),
});
