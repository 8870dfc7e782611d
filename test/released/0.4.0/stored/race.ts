import { always, defineActor, defineScenario, holds } from 'orrery';

// Two writers each send a version with a random tag. The register keeps the one that arrives last.
export default defineScenario({
  name: 'race',
  question: 'Does the register keep the newest version?',
  duration: '1s',
  build({ world }) {
    const register = world.node('register', {
      actor: defineActor({
        role: 'register',
        init: () => ({ versions: [] }),
        on: { write: (state, { version }) => void state.versions.push(version) },
      }),
    });
    for (const version of [1, 2]) {
      const actor = defineActor({
        role: 'writer',
        init: () => ({}),
        start: (_state, ctx) => ctx.setTimer('write', version * 10_000 + ctx.random.int(4)),
        timers: { write: (_state, ctx) => ctx.send(register, 'write', { version, tag: ctx.random.int(3) }) },
      });
      world.node(`writer${version}`, { actor });
    }
    return { register };
  },
  checks: ({ register }) => [always('versions ascend', (view) => view.state(register)?.versions[0] !== 2)],
  expect: holds(),
});
