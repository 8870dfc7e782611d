/** An esbuild plugin that removes stdlib's typed array polyfills. Node and all supported browsers have typed arrays. */

const NATIVE = {
  '@stdlib/array-float64': 'Float64Array',
  '@stdlib/array-uint8': 'Uint8Array',
  '@stdlib/array-uint16': 'Uint16Array',
  '@stdlib/array-uint32': 'Uint32Array',
  '@stdlib/assert-is-little-endian': 'new Uint8Array(Uint16Array.of(1).buffer)[0] === 1',
  '@stdlib/utils-define-nonenumerable-read-only-property':
    '(object, name, value) => Object.defineProperty(object, name, { value })',
};

export const native = {
  name: 'native',
  setup(bundle) {
    bundle.onResolve({ filter: /^@stdlib\// }, ({ path }) =>
      path in NATIVE ? { path, namespace: 'native' } : undefined,
    );
    bundle.onLoad({ filter: /.*/, namespace: 'native' }, ({ path }) => ({
      contents: `module.exports = ${NATIVE[path]};`,
    }));
  },
};
