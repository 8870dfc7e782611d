/**
 * Jest's Node environment with fast globals. In a `vm` context, every access to a global such as `Math` is slow, and
 * constants with the same names bypass that lookup. `Date` is not among them, because a run replaces it.
 */
const { createRequire } = require('node:module');
const { runInContext } = require('node:vm');

const GLOBALS = 'Array, Float64Array, JSON, Map, Math, Number, Object, Set, String, Symbol';

module.exports = function FastEnvironment(config, context) {
  // The runner depends on the environment of its own version, which Orrery's folder may not be able to resolve.
  const { TestEnvironment } = createRequire(config.projectConfig.runner)('jest-environment-node');
  const environment = new TestEnvironment(config, context);
  runInContext(`const { ${GLOBALS} } = globalThis;`, environment.getVmContext());
  return environment;
};
