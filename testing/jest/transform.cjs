/** Compiles TypeScript for Jest with esbuild. It neither checks types nor hoists `jest.mock`. */
const { transformSync } = require('esbuild');

module.exports = {
  process(source, sourcefile, { supportsStaticESM }) {
    const { code, map } = transformSync(source, {
      loader: sourcefile.endsWith('ts') ? 'ts' : 'js',
      format: supportsStaticESM ? 'esm' : 'cjs',
      supported: { 'dynamic-import': supportsStaticESM },
      target: 'node26',
      sourcefile,
      sourcemap: true,
    });
    // Jest's coverage ignores a map that is a string.
    return { code, map: JSON.parse(map) };
  },
};
