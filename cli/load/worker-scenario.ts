/** Loads a scenario again in a worker thread, because code cannot be passed between threads. */
import { ConfigError, type Scenario } from '../../sim/index.ts';
import { loadBundle, resolveScenarios } from './load-scenario.ts';

export interface ScenarioSource {
  /** The name of the scenario. */
  readonly scenario: string;
  /** The bundle and path of the user's file. It is absent for a bundled scenario. */
  readonly source?: { readonly bundle: string; readonly file: string };
}

/** `executed` is as for `loadBundle`. */
export async function loadWorkerScenario(
  { source, scenario: name }: ScenarioSource,
  executed?: string,
): Promise<Scenario> {
  const loaded =
    source === undefined ? await resolveScenarios([name]) : await loadBundle(source.bundle, source.file, executed);
  const one = loaded.find((candidate) => candidate.scenario.name === name);
  if (one === undefined) throw new ConfigError('scenario', name, 'the scenario that the command started with');
  return one.scenario;
}
