import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['crawler'],
  duration: '15s',
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(world, { api: { main: 'api.cjs' }, crawler: { main: 'crawler.mjs', alias } }, options),
});
