/** Runs a YAML design from its text. */
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { run, type RunOptions, type RunResult, type Scenario, type Verdict } from '../../../sim/index.ts';

export function scenarioFrom(text: string): Scenario {
  const { design, problems } = parseDesign(text, 'design');
  if (problems.length > 0)
    throw new Error(`${problems.map(({ path, message }) => `${path}: ${message}`).join('\n')}\n${text}`);
  return scenarioOf(design);
}

export const runDesign = (text: string, options: Partial<RunOptions> = {}): RunResult =>
  run(scenarioFrom(text), { seed: 'design', ...options });

/** The status of each check, by its title. */
export const statuses = ({ verdicts }: RunResult): Record<string, string> =>
  Object.fromEntries(verdicts.map(({ check, status }) => [check, status]));

export const verdictOf = ({ verdicts }: RunResult, title: string): Verdict =>
  verdicts.find(({ check }) => check === title) as Verdict;
