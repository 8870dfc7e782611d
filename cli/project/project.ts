/** Finds the user's project and its scenario files. */
import { findUp } from '../../harness/host/find-up.ts';
import type { Configuration } from './configuration.ts';
import { findFiles, type Found } from './find-files.ts';

/** The default glob for scenario files. */
const USUAL = ['**/*.orrery.{ts,mts,js,mjs,yaml,yml}'];

export interface Project extends Found {
  readonly root: string;
  /** The globs that select its scenario files. */
  readonly patterns: readonly string[];
}

const projectIn = (root: string, patterns: readonly string[]): Project => ({
  root,
  patterns,
  ...findFiles(root, patterns),
});

/** Scans the project's files again. */
export const rescanProject = ({ root, patterns }: Project): Project => projectIn(root, patterns);

/**
 * Returns the project that the configuration defines. Without one, returns the first of the folder, its package and its
 * repository that has scenario files.
 */
export function projectAt(folder: string, configuration?: Configuration): Project | undefined {
  if (configuration !== undefined) {
    const { root, config } = configuration;
    return projectIn(root, [config.scenarios ?? USUAL].flat());
  }
  const roots = new Set([folder, findUp(folder, ['package.json', '.git']), findUp(folder, ['.git'])]);
  for (const root of roots) {
    const project = root === undefined ? undefined : projectIn(root, USUAL);
    if (project?.files.length) return project;
  }
  return undefined;
}
