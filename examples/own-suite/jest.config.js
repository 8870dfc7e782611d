/** @type {import('jest').Config} */
export default {
  extensionsToTreatAsEsm: ['.ts'],
  testEnvironment: '<rootDir>/environment.cjs',
  transform: { '\\.ts$': '<rootDir>/transform.cjs' },
};
