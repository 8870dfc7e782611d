/** Caches loaded scenario files. A file is reloaded when its content or that of any import changes. */
import { resolve } from 'node:path';
import { recompiledBy } from '../../sim/async/node-file.ts';
import { topologyOf } from '../../sim/index.ts';
import { usesAsyncNodes } from '../load/entry-points.ts';
import { loadFile } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { digestAt, digestOf, SLACK_MS, UNSURE } from './file-digests.ts';

export interface CachedFile {
  /** The scenarios. They are the same objects as before if nothing has changed. */
  readonly loaded: readonly LoadedScenario[];
  readonly failure?: Error;
  /** The absolute paths that changed since the previous load. */
  readonly changed: readonly string[];
  readonly inputs: readonly string[];
}

interface Known extends CachedFile {
  /** The digests of the inputs at load time. */
  readonly digests: ReadonlyMap<string, string>;
}

const MAX_TRIES = 5;

export class ScenarioCache {
  readonly #known = new Map<string, Known>();

  async load(path: string): Promise<CachedFile> {
    const file = resolve(path);
    const known = this.#known.get(file);
    const changed = [...(known?.digests ?? [])].filter(([input, digest]) => digestOf(input) !== digest);
    // Always retry a failed load: the cause may be a missing file that is not among the known inputs.
    if (known !== undefined && known.failure === undefined && changed.length === 0) return { ...known, changed: [] };
    let fresh = await this.#read(path, known);
    // Retry rather than report errors in a half-written file. A file that keeps changing is eventually used as it is.
    for (let tries = 1; tries < MAX_TRIES && [...fresh.digests.values()].includes(UNSURE); tries++) {
      await new Promise((done) => setTimeout(done, 2 * SLACK_MS));
      fresh = await this.#read(path, known);
    }
    this.#known.set(file, fresh);
    return { ...fresh, changed: changed.map(([input]) => input) };
  }

  async #read(path: string, before: Known | undefined): Promise<Known> {
    const began = Date.now();
    const digests = (inputs: readonly string[]): Map<string, string> =>
      new Map(inputs.map((input) => [input, digestAt(input, began)]));
    try {
      const loaded = await loadFile(path);
      const inputs = [...(loaded[0]?.inputs ?? [resolve(path)]), ...nodeFilesOf(loaded)];
      return { loaded, inputs, changed: [], digests: digests(inputs) };
    } catch (error) {
      const inputs = before?.inputs ?? [resolve(path)];
      return { loaded: [], failure: error as Error, inputs, changed: [], digests: digests(inputs) };
    }
  }
}

/** Only `build` names the files of async nodes. */
const nodeFilesOf = (loaded: readonly LoadedScenario[]): string[] =>
  recompiledBy(() => {
    for (const { scenario, bundle = '' } of loaded) if (usesAsyncNodes(bundle)) topologyOf(scenario);
  });
