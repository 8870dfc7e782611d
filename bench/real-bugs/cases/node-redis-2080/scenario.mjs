import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['app'],
  load: ['admin'],
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis(),
        app: { main: 'app.cjs', alias, node: { supervisor: { first: '1s', factor: 1 } } },
        admin: { main: 'admin.cjs' },
      },
      options,
    ),
});
