import { counter, defineScenario, exponential, flag, holds, linearizable, ms, s } from 'orrery';
import { machines, redisCommands } from 'orrery/programs';

export default defineScenario({
  name: 'redis-counter',
  question: 'Is each visitor counted exactly once?',
  params: { resend: flag(true, 'whether ioredis resends commands that got no response, as it does by default') },
  duration: s(10),
  build: ({ world, params }) =>
    machines(world, {
      // A typical cloud disk, on which an fsync takes a few milliseconds.
      db: { main: 'server.js', node: { disk: { fsync: exponential({ mean: ms(3) }) } } },
      visitors: { main: 'visitors.js', env: { RESEND: params.resend ? 'yes' : 'no' }, records: [redisCommands()] },
    }),
  checks: () => [linearizable(counter())],
  expect: holds(),
});
