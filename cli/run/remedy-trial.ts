/** The job that `orrery run --remedies` gives to run threads. */
import { measure, type Figures, type Trial } from '../../design/remedies/figures.ts';
import { simulate } from '../host/simulate.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

export const measureTrial = (
  { scenario }: LoadedScenario,
  { trial }: { readonly trial: Trial },
): Promise<Figures | undefined> => simulate(() => measure(scenario, trial));
