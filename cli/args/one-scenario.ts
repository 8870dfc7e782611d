/** Loads the scenario of a command that takes exactly one. */
import { ConfigError } from '../../sim/index.ts';
import { nameOnCommandLine } from '../../harness/load/command-text.ts';
import { resolveScenarios } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

export async function oneScenario(word: string): Promise<LoadedScenario> {
  const loaded = await resolveScenarios([word]);
  const [one, ...others] = loaded;
  if (one !== undefined && others.length === 0) return one;
  const names = loaded.map(nameOnCommandLine);
  throw new ConfigError('scenario', word, `one scenario, not ${names.length}: ${names.join(', ')}`);
}
