/** Explains a run of a loaded scenario. */
import { explain, type ExplainOptions, type Explanation } from '../../explain/index.ts';
import type { RunResult } from '../../sim/index.ts';
import { isDebugged } from '../host/debugger.ts';
import { type LoadedScenario, isComposeFile } from '../load/loaded-scenario.ts';
import { projectSources } from './project-sources.ts';

export function explainRun(
  result: RunResult,
  one: Pick<LoadedScenario, 'scenario' | 'file' | 'folder'>,
  options: ExplainOptions = {},
): Explanation {
  const isCompose = result.experiment !== undefined && isComposeFile(one.file ?? '');
  const readSource = projectSources(one);
  // Under a debugger, further runs would hit its breakpoints with other faults.
  return explain(result, one.scenario, {
    isCompose,
    mayRerun: !isDebugged(),
    ...(readSource && { readSource }),
    ...options,
  });
}
