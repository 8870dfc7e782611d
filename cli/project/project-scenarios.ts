/** The project's scenarios by their names, for commands that take one. They are loaded when a name is looked for, and not before. */
import type { Call } from '../commands/registry.ts';
import { withOwnScenarios } from '../load/load-scenario.ts';
import { loadProject, type Loaded } from './load-project.ts';
import { projectAt } from './project.ts';

export function inProject<T>({ configuration, terminal }: Call, work: () => T): T {
  let loading: Promise<Loaded> | undefined;
  const load = async (): Promise<Loaded> => {
    const project = projectAt(process.cwd(), configuration);
    return project === undefined ? { loaded: [], failures: [] } : loadProject(project);
  };
  return withOwnScenarios({ load: () => (loading ??= load()), tell: terminal.err }, work);
}
