/** Makes the project's scenarios available by name to a command. They are loaded on the first lookup. */
import type { Terminal } from '../host/terminal.ts';
import { withProjectScenarios } from '../load/load-scenario.ts';
import type { Configuration } from './configuration.ts';
import { loadProject, type Loaded } from './load-project.ts';
import { projectAt } from './project.ts';

interface Context {
  readonly configuration?: Configuration | undefined;
  readonly terminal: Terminal;
}

export function inProject<T>({ configuration, terminal }: Context, work: () => T): T {
  let loading: Promise<Loaded> | undefined;
  const load = async (): Promise<Loaded> => {
    const project = projectAt(process.cwd(), configuration);
    return project === undefined ? { loaded: [], failures: [] } : loadProject(project);
  };
  return withProjectScenarios({ load: () => (loading ??= load()), notify: terminal.err }, work);
}
