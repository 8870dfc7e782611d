import { noAcknowledgedWriteLost } from 'orrery';
import { machines, redis } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['server', 'editor-1', 'editor-2'],
  progress: [],
  duration: '15s',
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        store: redis({ persistence: 'aof-always' }),
        server: { main: 'server.cjs', alias },
        editor: { main: 'editor.cjs', instances: 2, alias },
      },
      options,
    ),
  checks: ({ store }) => [
    noAcknowledgedWriteLost({ survivors: () => JSON.parse(store.get('shopping') ?? 'null')?.data.items ?? [] }),
  ],
});
