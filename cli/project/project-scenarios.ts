/** Makes the project's scenarios available by name to a command. They are loaded on the first lookup. */
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import type { Terminal } from '../host/terminal.ts';
import { nameOnCommandLine } from '../../harness/load/command-text.ts';
import { withProjectScenarios } from '../load/load-scenario.ts';
import type { Configuration } from './configuration.ts';
import { loadProject, type Loaded } from './load-project.ts';
import { projectAt } from './project.ts';

interface Context {
  readonly configuration?: Configuration | undefined;
  readonly terminal: Terminal;
}

async function loadEnclosing(configuration: Configuration | undefined): Promise<Loaded> {
  const project = projectAt(process.cwd(), configuration);
  return project === undefined ? { loaded: [], failures: [] } : loadProject(project);
}

export function inProject<T>({ configuration, terminal }: Context, work: () => T): T {
  let loading: Promise<Loaded> | undefined;
  return withProjectScenarios({ load: () => (loading ??= loadEnclosing(configuration)), notify: terminal.err }, work);
}

/**
 * Returns the argument that selects the project's only scenario, and reports the choice.
 * @throws Exit if there is none, there are several, or a file fails to load.
 */
export async function onlyScenario(command: string, context: Context, isBundled: boolean): Promise<string> {
  const missing = (advice: string): Exit => new Exit(ExitCode.usage, `${command} needs a scenario${advice}`);
  if (isBundled) throw missing('. Give a name from orrery list --bundled');
  const { loaded, failures } = await loadEnclosing(context.configuration);
  if (failures.length > 0) throw new Exit(ExitCode.usage, failures.map(({ message }) => message).join('\n'));
  const words = loaded.map(nameOnCommandLine);
  const [only] = words;
  if (only === undefined) throw missing('. Give a file or a name from orrery list, or create one with orrery init');
  if (words.length > 1) {
    const commands = words.map((word) => `\n  orrery ${command} ${quoted(word)}`);
    throw missing(`, and the project has ${words.length}. Choose one:${commands.join('')}`);
  }
  context.terminal.err(`using ${only}, the project’s only scenario`);
  return only;
}
