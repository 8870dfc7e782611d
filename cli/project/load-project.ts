/** Loads the scenarios of a project. */
import { relative } from 'node:path';
import { loadFile } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { Project } from './project.ts';

export interface Loaded {
  readonly loaded: readonly LoadedScenario[];
  readonly failures: readonly Error[];
}

/** Loads every file of a project, and collects errors instead of stopping at the first. */
export async function loadProject({ files }: Project): Promise<Loaded> {
  const loaded: LoadedScenario[] = [];
  const failures: Error[] = [];
  for (const file of files) {
    try {
      loaded.push(...(await loadFile(relative('.', file))));
    } catch (error) {
      failures.push(error as Error);
    }
  }
  return { loaded, failures };
}
