import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app'],
  duration: '35s',
  quietAfter: '20s',
  build: ({ world, alias, options }) =>
    machines(world, { mirror: { main: 'mirror.cjs' }, app: { main: 'app.cjs', alias } }, options),
});
