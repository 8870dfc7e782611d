/** The scenario that a thread works on, loaded there again: code does not cross threads. */
import { ConfigError, type Scenario } from '../../sim/index.ts';
import { loadBundle, resolveScenarios } from './load-scenario.ts';

export interface ScenarioSource {
  /** Its name. */
  readonly scenario: string;
  /** The user's file as it was bundled, and its path; absent for a scenario that comes with orrery. */
  readonly source?: { readonly bundle: string; readonly file: string };
}

export async function scenarioOfThread({ source, scenario: name }: ScenarioSource): Promise<Scenario> {
  const loaded = source === undefined ? await resolveScenarios([name]) : await loadBundle(source.bundle, source.file);
  const one = loaded.find((candidate) => candidate.scenario.name === name);
  if (one === undefined) throw new ConfigError('scenario', name, 'the scenario that the command began with');
  return one.scenario;
}
