/** Scenario files as they are now: one is loaded again when it, or anything that it imports, has other content. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { loadFile, type LoadedScenario } from '../load/load-scenario.ts';

export interface FreshFile {
  /** The same objects as before where nothing has changed. */
  readonly loaded: readonly LoadedScenario[];
  readonly failure?: Error;
  /** What has changed since the last time, absolute. */
  readonly changed: readonly string[];
  readonly inputs: readonly string[];
}

interface Known extends FreshFile {
  /** Content of the inputs when they were loaded. */
  readonly digests: ReadonlyMap<string, string>;
}

/** A clock of a file system may be so late, ms. */
const SLACK_MS = 20;
const MOST_TRIES = 5;

/** Of a file that was written while it was read. */
const UNSURE = 'unsure';

export class FreshFiles {
  readonly #known = new Map<string, Known>();

  async load(path: string): Promise<FreshFile> {
    const file = resolve(path);
    const known = this.#known.get(file);
    const changed = [...(known?.digests ?? [])].filter(([input, digest]) => digestOf(input) !== digest);
    // What failed may do so for want of a file that nobody knows yet.
    if (known !== undefined && known.failure === undefined && changed.length === 0) return { ...known, changed: [] };
    let fresh = await this.#read(path, known);
    // Half of a file is nothing to tell of. One that is always being written is taken as it is.
    for (let tries = 1; tries < MOST_TRIES && [...fresh.digests.values()].includes(UNSURE); tries++) {
      await new Promise((rested) => setTimeout(rested, 2 * SLACK_MS));
      fresh = await this.#read(path, known);
    }
    this.#known.set(file, fresh);
    return { ...fresh, changed: changed.map(([input]) => input) };
  }

  async #read(path: string, before: Known | undefined): Promise<Known> {
    const began = Date.now() - SLACK_MS;
    const digests = (inputs: readonly string[]): Map<string, string> =>
      new Map(inputs.map((input) => [input, modifiedSince(input, began) ? UNSURE : digestOf(input)]));
    try {
      const loaded = await loadFile(path);
      const inputs = loaded[0]?.inputs ?? [resolve(path)];
      return { loaded, inputs, changed: [], digests: digests(inputs) };
    } catch (error) {
      const inputs = before?.inputs ?? [resolve(path)];
      return { loaded: [], failure: error as Error, inputs, changed: [], digests: digests(inputs) };
    }
  }
}

function digestOf(file: string): string {
  try {
    return createHash('sha256').update(readFileSync(file)).digest('hex');
  } catch {
    return 'gone';
  }
}

const modifiedSince = (file: string, instant: number): boolean =>
  (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > instant;
