import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app'],
  duration: '35s',
  quietAfter: '20s',
  build: ({ world, alias, options }) =>
    machines(world, { app: { main: 'app.cjs', alias, node: { supervisor: { first: '1s', factor: 1 } } } }, options),
});
