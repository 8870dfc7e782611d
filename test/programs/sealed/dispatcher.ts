import { defineScenario, holds } from 'orrery';
import { machines } from 'orrery/programs';

export default defineScenario({
  name: 'dispatcher',
  question: "Does a machine see the host's connection pool?",
  duration: '1s',
  recovery: false,
  build: ({ world }) => machines(world, { app: { main: 'dispatcher.mjs' } }),
  checks: () => [],
  expect: holds(),
});
