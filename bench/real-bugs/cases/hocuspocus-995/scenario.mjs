import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['server'],
  progress: ['editors'],
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis({ persistence: 'aof-always' }),
        server: { main: 'server.cjs', alias },
        editors: { main: 'editors.cjs' },
      },
      options,
    ),
});
