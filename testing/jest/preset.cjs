/** The Jest preset `orrery`. A project's own `transform` takes precedence. */
module.exports = {
  setupFiles: [require.resolve('../../dist/testing/jest/set-up.cjs')],
  transform: {
    '\\.[cm]?ts$': require.resolve('./transform.cjs'),
    // Jest drops its default as soon as any transform is configured.
    '\\.(jsx?|tsx)$': 'babel-jest',
  },
};
