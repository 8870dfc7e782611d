import { defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';

export default ['a', 'b', 'c', 'd'].map((name) =>
  defineScenario({
    name,
    question: 'Does one thread run several scenarios with programs?',
    duration: '1s',
    recovery: false,
    build: ({ world }) => machines(world, { app: { main: 'dispatcher.mjs' } }),
    checks: () => [],
    expect: holds(),
  }),
);
