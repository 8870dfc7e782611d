/** The job that `orrery run --remedies` gives to run threads. */
import { measure, type TrialMetrics, type Trial } from '../../design/remedies/trial-metrics.ts';
import { simulate } from '../host/simulate.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

export const measureTrial = (
  { scenario }: LoadedScenario,
  { trial }: { readonly trial: Trial },
): Promise<TrialMetrics | undefined> => simulate(() => measure(scenario, trial));
