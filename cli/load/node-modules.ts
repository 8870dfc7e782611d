/**
 * Gives a scenario and its packages Node's modules. Those without I/O are used as they are. A package may also import the
 * others, because many do so for a feature that the scenario does not use, but it cannot call them during a run.
 */
import { builtinModules, createRequire, isBuiltin } from 'node:module';
import type { Message, Plugin } from 'esbuild';
import { isInPackages } from '../../programs/os/base/host-paths.ts';
import { AS_PROGRAM, hasIo, withoutIo } from '../../sim/world/host/without-io.ts';
import { declareFiles, FILES } from './placeholders.ts';

const idOf = (specifier: string): string => specifier.replace(/^node:/, '');

const READER = declareFiles('files');
const PROMISES = `{ ...files.builtIn('fs/promises'), readFile: async (...a) => files.readFileSync(...a), readdir: async (...a) => files.readdirSync(...a) }`;

/** The parts of `node:fs` that the scenario's own files can import. */
const DATA_MODULES: Readonly<Record<string, string>> = {
  fs: `${READER}
export const { readFileSync, readdirSync, existsSync } = files;
export const promises = ${PROMISES};
export default { ...files.builtIn('fs'), promises };`,
  'fs/promises': `${READER}
const promises = ${PROMISES};
export const { readFile, readdir } = promises;
export default promises;`,
};

/** An ES module has no `require`, so a CommonJS package gets the module through this one. */
const required = (id: string): string => `import builtin from 'node:${id}'; module.exports = builtin;`;

const BUILT_IN = new RegExp(`^node:|^(${builtinModules.join('|')})$`);
/** A scenario's own files can import these too, for the parts that do no I/O. */
const OFTEN_IN_MEMORY = ['sqlite', 'worker_threads'];
const RESOLVING = 'orrery.dataFiles';

export const nodeModulesPlugin: Plugin = {
  name: 'orrery-node-modules',
  setup(build) {
    build.onResolve({ filter: BUILT_IN }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (pluginData === RESOLVING || !isBuiltin(path)) return undefined;
      // A package of the same name, such as `url`, takes precedence.
      const installed = path.startsWith('node:')
        ? undefined
        : await build.resolve(path, { kind, resolveDir, pluginData: RESOLVING });
      if (installed?.errors.length === 0) return installed;
      const id = idOf(path);
      if (hasIo(id) && (isInPackages(importer) || OFTEN_IN_MEMORY.includes(id)))
        return { path: id, namespace: 'without-io' };
      if (hasIo(id) && !(id in DATA_MODULES)) return undefined;
      const isWrapped = id in DATA_MODULES || kind === 'require-call';
      return isWrapped ? { path: id, namespace: 'data-files' } : { path: `node:${id}`, external: true };
    });
    build.onLoad({ filter: /.*/, namespace: 'data-files' }, ({ path }) => ({
      contents: DATA_MODULES[path] ?? required(path),
    }));
    build.onLoad({ filter: /.*/, namespace: 'without-io' }, ({ path }) => ({
      contents: `module.exports = ${FILES}.builtIn(${JSON.stringify(path)});`,
    }));
  },
};

/** esbuild only warns if a file uses a function that its namespace import of `node:fs` lacks. */
export const isMissingFunction = ({ id, text }: Message): boolean =>
  id === 'import-is-undefined' && text.includes('"data-files:');

/** Adds the remedy to an error of esbuild about a module that a scenario cannot use. */
export function withModuleAdvice(message: string): string {
  const [, name = ''] = /^Could not resolve "(.+)"/.exec(message) ?? [];
  if (!isBuiltin(name) && !message.includes('"data-files:')) return message;
  return `${message}: a scenario can use only Node's modules without I/O, and readFileSync, readdirSync and existsSync of fs; ${AS_PROGRAM}`;
}

/** Returns the functions with which a bundle's packages load modules. `readers` replace those of `node:fs`. */
export function moduleLoaders(readers: object): object {
  const builtIn = (id: string): object => ({ ...withoutIo(id), ...(id === 'fs' && readers) });
  const requireIn = (file: string): unknown => {
    const own = createRequire(file);
    return Object.assign((id: string) => (isBuiltin(id) && hasIo(idOf(id)) ? builtIn(idOf(id)) : own(id)), own);
  };
  return { builtIn, requireIn };
}
