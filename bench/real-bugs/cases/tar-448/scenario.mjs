import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app'],
  duration: '25s',
  quietAfter: '15s',
  build: ({ world, alias, options }) => machines(world, { app: { main: 'app.cjs', alias } }, options),
});
