/** The scenarios of a project. */
import { relative } from 'node:path';
import { loadFile, type LoadedScenario } from '../load/load-scenario.ts';
import type { Project } from './project.ts';

export interface Loaded {
  readonly loaded: readonly LoadedScenario[];
  readonly failures: readonly Error[];
}

/** Loads all files of a project, also behind one that cannot be loaded. */
export async function loadProject({ files }: Project): Promise<Loaded> {
  const [loaded, failures]: [LoadedScenario[], Error[]] = [[], []];
  for (const file of files) {
    try {
      loaded.push(...(await loadFile(relative('.', file))));
    } catch (error) {
      failures.push(error as Error);
    }
  }
  return { loaded, failures };
}
