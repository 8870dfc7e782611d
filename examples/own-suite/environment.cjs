// Jest runs tests in a vm context, where every access to a global such as Math is slow. Constants with the same names
// bypass that lookup, and make simulations more than twice as fast.
const { runInContext } = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

const GLOBALS = 'Array, Float64Array, JSON, Map, Math, Number, Object, Set, String, Symbol';

module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${GLOBALS} } = globalThis;`, this.getVmContext());
  }
};
