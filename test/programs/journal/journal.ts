import { crash, defineScenario, holds, ms, s, tornWrite } from 'orrery';
import { machines } from 'orrery/programs';

export default defineScenario({
  name: 'journal',
  question: 'Is what was synced there after each crash?',
  duration: s(4),
  recovery: false,
  build: ({ world }) => machines(world, { writer: { main: 'journal.mjs' } }),
  faults: ({ writer: node }) => [
    tornWrite({ node, at: ms(500), for: s(1) }),
    ...[1, 2, 3].map((second) => crash({ node, at: s(second), for: ms(100) })),
  ],
  checks: () => [],
  expect: holds(),
});
