/** Loads `runs.ts` with the engine of a checkout. The protocol bugs always come from this one. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inPackage } from '../../harness/host/package-paths.ts';
import { bundled } from '../base/bundled.ts';
import type * as runs from './runs.ts';

export type Runs = typeof runs;

export async function loadRuns(checkout: string): Promise<Runs> {
  const code = await bundled({
    entryPoints: [inPackage('bench/steps/runs.ts')],
    plugins: [
      {
        name: 'engine',
        setup: ({ onResolve }) =>
          onResolve({ filter: /^\.\.\/\.\.\// }, ({ path, importer }) =>
            importer.startsWith(inPackage('bench')) ? { path: resolve(checkout, 'bench/steps', path) } : undefined,
          ),
      },
    ],
  });
  // The YAML parser needs `require`, which only a module in a file can create.
  const folder = mkdtempSync(join(tmpdir(), 'orrery-steps-'));
  try {
    const file = join(folder, 'runs.mjs');
    writeFileSync(file, code);
    return await import(pathToFileURL(file).href);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
