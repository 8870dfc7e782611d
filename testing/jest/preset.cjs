/** The Jest preset `orrery`. A project's own `transform` and `testEnvironment` take precedence. */
module.exports = {
  testEnvironment: require.resolve('./environment.cjs'),
  transform: {
    '\\.[cm]?ts$': require.resolve('./transform.cjs'),
    // Jest drops its default as soon as any transform is configured.
    '\\.(jsx?|tsx)$': 'babel-jest',
  },
};
