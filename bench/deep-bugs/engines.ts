/** Loads the bugs and the search with the engine of a checkout, so that one process can compare two. */
import { join, resolve } from 'node:path';
import { inPackage } from '../../harness/host/package-paths.ts';
import type { Scenario } from '../../sim/index.ts';
import { bundled } from '../base/bundled.ts';
import type { firstFinding } from './first-finding.ts';

export interface Engine {
  readonly ALL_BUGS: readonly Scenario[];
  readonly firstFinding: typeof firstFinding;
}

/** `checkout` is a folder with the sources of Orrery and its dependencies. The bugs always come from this one. */
export async function loadEngine(checkout: string = inPackage('.')): Promise<Engine> {
  const contents = "export * from './index.ts'; export * from './first-finding.ts';";
  const code = await bundled({
    stdin: { contents, resolveDir: inPackage('bench/deep-bugs'), loader: 'ts' },
    banner: {},
    plugins: [
      {
        name: 'engine',
        setup: ({ onResolve }) =>
          onResolve({ filter: /^\.\.\/\.\.\/sim\// }, ({ path }) => ({
            path: resolve(join(checkout, 'bench/deep-bugs', path)),
          })),
      },
    ],
  });
  // Without a name, every stack trace would contain the whole module.
  return import(`data:text/javascript,${encodeURIComponent(`${code}//# sourceURL=deep-bugs.js`)}`);
}
