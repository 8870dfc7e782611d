/** Lets a file import a WebAssembly module, as the builds of packages for bundlers do. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Plugin } from 'esbuild';

interface ModuleClass {
  new (bytes: Uint8Array): object;
  imports(module: object): readonly { readonly module: string }[];
  exports(module: object): readonly { readonly name: string }[];
}

/** Returns an ES module that instantiates the WebAssembly module with its imports, and has its exports. */
function moduleOf(bytes: Buffer): string {
  const { Module } = Reflect.get(globalThis, 'WebAssembly') as { readonly Module: ModuleClass };
  const compiled = new Module(bytes);
  const sources = [...new Set(Module.imports(compiled).map(({ module }) => JSON.stringify(module)))];
  const names = Module.exports(compiled).map(({ name }) => JSON.stringify(name));
  return [
    ...sources.map((source, i) => `import * as import${i} from ${source};`),
    `const bytes = Uint8Array.from(atob("${bytes.toString('base64')}"), (byte) => byte.charCodeAt(0));`,
    `const imports = { ${sources.map((source, i) => `${source}: import${i}`).join(', ')} };`,
    'const { exports: all } = new WebAssembly.Instance(new WebAssembly.Module(bytes), imports);',
    ...names.map((name, i) => `const export${i} = all[${name}]; export { export${i} as ${name} };`),
  ].join('\n');
}

export const wasmPlugin: Plugin = {
  name: 'orrery-wasm',
  setup(build) {
    build.onLoad({ filter: /\.wasm$/ }, ({ path }) => {
      try {
        return { contents: moduleOf(readFileSync(path)), resolveDir: dirname(path) };
      } catch (error) {
        return { errors: [{ text: `${path} is not a valid WebAssembly module: ${(error as Error).message}` }] };
      }
    });
  },
};
