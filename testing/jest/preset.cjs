/** The Jest preset `orrery`. A project's own `transform` takes precedence. */

/** Since version 5, fast-check is only an ES module, which Jest loads only if it is compiled. */
const FAST_CHECK = 'fast-check/lib/fast-check\\.js$';

module.exports = {
  setupFiles: [require.resolve('../../dist/testing/jest/set-up.cjs')],
  dependencyExtractor: require.resolve('./dependencies.cjs'),
  transform: {
    [`\\.[cm]?ts$|${FAST_CHECK}`]: require.resolve('./transform.cjs'),
    // Jest drops its default as soon as any transform is configured.
    '\\.(jsx?|tsx)$': 'babel-jest',
  },
  transformIgnorePatterns: [`/node_modules/(?!.*${FAST_CHECK})`, '\\.pnp\\.[^\\/]+$'],
};
