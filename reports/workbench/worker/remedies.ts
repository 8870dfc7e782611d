/** Searches for the changes under which a design's checks hold, and reports them as they are confirmed. */
import type { Design } from '../../../design/core/design.ts';
import { scenarioOf } from '../../../design/index.ts';
import { measure } from '../../../design/remedies/trial-metrics.ts';
import { findRemedies } from '../../../design/remedies/find-remedies.ts';
import type { Price, Remedies } from '../../../sim/internal.ts';
import { writeParam } from '../../../design/remedies/write-param.ts';
import { remedyDetails, remedyOption, remedyTrials } from '../../summary/remedy-text.ts';
import type { ShownRemedy, WorkerMessage } from '../messages.ts';

export function searchRemedies(text: string, design: Design, report: (message: WorkerMessage) => void): void {
  const scenario = scenarioOf(design);
  const shown = ({ remedies, before }: Remedies): readonly ShownRemedy[] =>
    remedies.map((remedy) => ({
      option: remedyOption(remedy),
      details: remedyDetails(remedy, before as Price),
      edit: writeParam(text, design, remedy.param, remedy.value),
    }));
  const search = findRemedies(design, { seed: scenario.seed, params: {} });
  let step = search.next([]);
  while (step.done !== true) {
    const { trials, soFar } = step.value;
    const remedies = shown(soFar);
    const measured = trials.map((trial, i) => {
      report({ kind: 'remedies', remedies, runs: soFar.runs + i });
      return measure(scenario, trial);
    });
    step = search.next(measured);
  }
  report({ kind: 'remedies', remedies: shown(step.value), runs: step.value.runs, trials: remedyTrials(step.value) });
}
