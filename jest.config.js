import { availableParallelism, totalmem } from 'node:os';

const SETUP = [
  '<rootDir>/test/support/optimise-later.ts',
  '<rootDir>/test/support/property-seed.ts',
  '<rootDir>/test/support/plain-commands.ts',
];

/** The settings of each suite. A suite consists of the files `test/**\/*.<suite>.ts`; test/runner/jest.mjs selects it. */
const SUITES = {
  test: {},
  // These two divide the suite `test` by a tag in the titles.
  fast: { testMatch: ['**/*.test.ts'], testNamePattern: '^(?![^]*@slow)' },
  slow: { testMatch: ['**/*.test.ts'], testNamePattern: '@slow', filter: '<rootDir>/test/runner/slow-files.cjs' },
  manual: {},
  browser: { passWithNoTests: true },
  // A validation may take hours.
  validate: {
    passWithNoTests: true,
    setupFilesAfterEnv: [],
    reporters: ['default', '<rootDir>/test/support/one-table.js'],
  },
  compatibility: { globalSetup: '<rootDir>/test/compatibility/install.mjs' },
  fleet: { maxWorkers: 1 },
  // The list of tests shows which ones this machine cannot run.
  real: { verbose: true, maxWorkers: 1 },
  package: { setupFiles: SETUP, maxWorkers: 1 },
  // One file at a time, so that the measurements do not disturb each other.
  timed: { passWithNoTests: true, setupFiles: SETUP, setupFilesAfterEnv: [], maxWorkers: 1 },
};
const suite = process.env.ORRERY_SUITE ?? 'test';

/** Test files run in plain Node and share the modules that they load. No module is mocked or compiled in advance. */
/** @type {import('jest').Config} */
export default {
  runner: 'jest-light-runner',
  testSequencer: '<rootDir>/test/runner/sequencer.mjs',
  roots: ['<rootDir>/test'],
  modulePathIgnorePatterns: [
    '<rootDir>/test/compatibility/node_modules',
    '<rootDir>/test/compose/corpus/',
    '<rootDir>/test/fixtures/',
  ],
  testMatch: [`**/*.${suite}.ts`],
  setupFiles: [...SETUP, '<rootDir>/test/support/save-time.ts'],
  setupFilesAfterEnv: ['<rootDir>/test/support/time-limit.ts'],
  // By default Jest leaves one core idle. Each worker is allowed 2 GiB, for itself and the commands that it starts.
  maxWorkers: Math.min(availableParallelism(), Math.ceil(totalmem() / 2 ** 31)),
  ...SUITES[suite],
};
