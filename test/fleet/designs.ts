/** Fast scenarios that fail under crashes, for fleet searches. */

/** A store that does not wait for fsync. */
export const HASTY_STORE = `
import { defineScenario, linearizable, register, s, violates } from 'orrery';
import { client, closedLoop, kvOperations, kvStore } from 'orrery/models';

export default defineScenario({
  name: 'hasty-store',
  question: 'Does a write survive a crash without fsync?',
  params: {},
  duration: s(6),
  build({ world }) {
    const store = world.node('store', { actor: kvStore({ fsync: 'never' }) });
    const workload = closedLoop({ users: 1, think: '50ms' });
    for (const name of ['ann', 'bob'])
      world.node(name, { actor: client({ target: store, workload, ...kvOperations({ keys: 2, readShare: 0.5 }) }) });
    return {};
  },
  checks: () => [linearizable(register())],
  expect: violates('linearizable register'),
});
`;

/** Five ticking nodes, of which one must not be down and another must not be paused. In some runs a tick throws. */
export const BEATS = `
import { always, defineScenario, holds, s } from 'orrery';

export default defineScenario({
  name: 'beats',
  question: 'Is n1 ever down, or n2 paused?',
  params: {},
  duration: s(4),
  recovery: false,
  expect: holds(),
  build({ world }) {
    for (const ref of world.refs('n', 5)) {
      world.node(ref, {
        actor: {
          role: 'server',
          init: () => ({ beats: 0 }),
          start: (_state, ctx) => ctx.setTimer('beat', 10_000),
          timers: { beat(state, ctx) { if (ctx.random.next() < 1e-4) throw new Error('no beat'); state.beats++; ctx.setTimer('beat', 10_000); } },
        },
      });
    }
    return {};
  },
  checks: () => [
    always('n1 is never down', (view) => view.node('n1').status === 'up'),
    always('n2 is never paused', (view) => view.node('n2').status !== 'paused'),
  ],
});
`;

/** A project whose program loads `recover.cjs` only after a restart. */
export const RESTARTS = {
  'package-lock.json': '{}',
  'app.cjs': "if (Date.now() % 60_000 > 50) require('./recover.cjs'); setInterval(() => {}, 1000);",
  'recover.cjs': '',
  'length.ts': "export default '4s';",
  'restarts.ts': `
import { always, defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';
import duration from './length.ts';

export default defineScenario({
  name: 'restarts',
  question: 'Does the program restart?',
  duration,
  recovery: false,
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'] } },
  expect: holds(),
  build: ({ world }) => machines(world, { app: { main: 'app.cjs' } }),
  checks: () => [always('no failure', ({ nodes }) => nodes.every(({ state }) => state?.exitCode !== 1))],
});
`,
};
