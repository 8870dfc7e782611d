/** Finds the code of a thread that the engine starts. */
import { nodeModule } from './calls.ts';

const builtIn = nodeModule as NodeJS.Process['getBuiltinModule'];

/** Returns the URL of an entry point, given its path without the extension. In a build, this module is one or two folders below dist/. */
export function threadEntry(path: string): URL {
  const here = import.meta.url;
  const { URL } = builtIn('node:url');
  if (here.endsWith('.ts')) return new URL(`../../../${path}.ts`, here);
  const near = new URL(`../${path}.js`, here);
  return builtIn('node:fs').existsSync(near) ? near : new URL(`../../${path}.js`, here);
}
