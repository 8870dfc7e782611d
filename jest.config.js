export const SETUP = [
  '<rootDir>/test/support/optimise-later.ts',
  '<rootDir>/test/support/property-seed.ts',
  '<rootDir>/test/support/plain-commands.ts',
];

/**
 * Test files run in bare Node, two at a time, and share what they load: no modules are mocked and nothing is compiled in advance, so
 * Node must be started with test/runner/typescript.mjs, as package.json does. Its longer scripts also ask for a larger young
 * generation, in which most of what a run allocates dies uncopied.
 */
/** @type {import('jest').Config} */
export default {
  runner: 'jest-light-runner',
  testSequencer: '<rootDir>/test/runner/sequencer.mjs',
  roots: ['<rootDir>/test'],
  testMatch: ['**/*.test.ts'],
  setupFiles: [...SETUP, '<rootDir>/test/support/save-time.ts'],
  // Jest would leave one of two cores idle.
  maxWorkers: 2,
};
