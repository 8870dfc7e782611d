/** Runs a YAML design that is given as a string. */
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { run, type RunOptions, type RunResult } from '../../sim/index.ts';

/** Counts traffic by default, as `orrery run` does. Throws if the design is invalid. */
export function runDesign(source: string, options: Partial<RunOptions> = {}): RunResult {
  const { design, problems } = parseDesign(`question: What is measured?\n${source}`, 'design');
  if (problems.length > 0) throw new Error(JSON.stringify(problems));
  return run(scenarioOf(design), { seed: '1', traffic: true, ...options });
}
