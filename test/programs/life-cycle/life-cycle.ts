import { always, choice, defineScenario, holds, s } from 'orrery';
import { machines } from 'orrery/programs';

export default defineScenario({
  name: 'life-cycle',
  question: 'What do clients see when a server stops?',
  // The client exits after its last request, at 3.5 s.
  duration: s(3),
  recovery: false,
  params: { mode: choice('default', ['default', 'drain', 'ignore'], 'the handling of SIGTERM') },
  build: ({ world, params }) =>
    machines(world, {
      a: { main: 'server.mjs', env: { MODE: params.mode }, node: { disk: { crashKeeps: 'nothing' } } },
      b: { main: 'server.mjs', env: { MODE: params.mode } },
      client: { main: 'client.mjs', env: { TO: 'a', AT: '900,1500,3500' } },
    }),
  checks: () => [always('the client runs', (view) => view.state('client')?.exitCode === null)],
  expect: holds(),
});
