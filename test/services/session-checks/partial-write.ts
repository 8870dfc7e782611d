/** The scenario of partial-write.repro.json, which release 0.4.0 wrote. */
import { defineScenario, holds } from 'orrery';
import { httpLoad, machines, postgres } from 'orrery/programs';

export default defineScenario({
  name: 'partial-write',
  question: 'Can a failed sign-up lock its user out?',
  duration: '30s',
  build: ({ world }) =>
    machines(
      world,
      {
        db: postgres(),
        app: { main: 'app.cjs', args: ['split', 'passwords'] },
        load: httpLoad({ url: 'http://app', openapi: '/openapi.json', think: '400ms' }),
      },
      { defaultChecks: { within: '3s', serverErrors: false } },
    ),
  checks: () => [],
  expect: holds(),
});
