import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app'],
  duration: '15s',
  quietAfter: '5s',
  build: ({ world, alias, options }) => machines(world, { app: { main: 'app.cjs', alias } }, options),
});
