/** Runs a bundled search program in a worker thread. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { MutantSearch, MutantSearchResult } from './search.ts';

/** Returns one result per seed. The promise is rejected if the program throws. */
export async function startSearch(program: string, mutantSearch: MutantSearch): Promise<readonly MutantSearchResult[]> {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-mutant-'));
  try {
    const file = join(folder, 'hunt.mjs');
    writeFileSync(file, program);
    return await new Promise((resolve, reject) => {
      const worker = new Worker(file, { workerData: mutantSearch });
      worker.once('message', resolve);
      worker.once('error', reject);
      worker.once('exit', (code) => reject(new Error(`the hunt ended without a result, with code ${code}`)));
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
