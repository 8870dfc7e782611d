/** Compiles TypeScript for Jest with esbuild. It neither checks types nor hoists `jest.mock`. */
const { transformSync } = require('esbuild');

module.exports = {
  process: (source, sourcefile, { supportsStaticESM }) =>
    transformSync(source, {
      loader: 'ts',
      format: supportsStaticESM ? 'esm' : 'cjs',
      supported: { 'dynamic-import': supportsStaticESM },
      target: 'node26',
      sourcefile,
      sourcemap: true,
    }),
};
