/** Prints the warnings of the runs that pass a matcher, each once per scenario. */
import { warningText } from '../reports/model/warning-sections.ts';
import { vacuityGaps, type Vacuity } from '../sim/base/diagnostics/vacuity.ts';
import { warning, warningKey, type Warning } from '../sim/base/diagnostics/warning.ts';
import type { RunResult } from '../sim/run/result.ts';
import { mergeVacuity, vacuityOf } from '../sim/run/vacuity.ts';

/**
 * One run of a property may well test nothing, and a matcher cannot know which run is the last. It waits for as many runs
 * as a short property has. A `sometimes` check can be rare, so it gets the default number of fast-check.
 */
const PROPERTY_RUNS = { vacuity: 25, sometimes: 100 } as const;

/** What all passing runs of a scenario have had in common so far. */
interface Passes {
  count: number;
  vacuity: Vacuity | undefined;
  unreached: readonly string[];
  readonly printed: Set<string>;
}

const passesByScenario = new Map<string, Passes>();
const inProperties = new Set<string>();

/** Notes that an arbitrary generates runs of the scenario with this name. */
export const expectManyRuns = (scenario: string): void => void inProperties.add(scenario);

export function warnOnPass(result: RunResult): void {
  const { scenario, verdicts, notApplicable = [], actorWarnings = [] } = result;
  const unreached = [
    ...verdicts.filter(({ kind, status }) => kind === 'sometimes' && status === 'violated'),
    ...notApplicable.filter(({ unmet }) => unmet),
  ].map(({ check }) => check);
  const passes = passesByScenario.getOrInsertComputed(scenario, () => ({
    count: 0,
    vacuity: vacuityOf(result),
    unreached,
    printed: new Set<string>(),
  }));
  passes.count++;
  passes.vacuity &&= mergeVacuity(passes.vacuity, vacuityOf(result));
  passes.unreached = passes.unreached.filter(
    (name) => !verdicts.some(({ check, status }) => check === name && status === 'held'),
  );
  const isDue = (runs: number): boolean => passes.count >= runs || !inProperties.has(scenario);
  // A later run may still supply the evidence, so only a search can call these gaps.
  const untested = vacuityGaps(
    isDue(PROPERTY_RUNS.vacuity) ? passes.vacuity : undefined,
    isDue(PROPERTY_RUNS.sometimes) ? passes.unreached : [],
    passes.count === 1 ? 'this run' : `the first ${passes.count} runs`,
  ).map(({ code, subject, message }) => warning('untested-so-far', subject, message, code));
  const warnings: readonly Warning[] = [...actorWarnings, ...untested];
  for (const one of warnings.filter((each) => !passes.printed.has(warningKey(each)))) {
    passes.printed.add(warningKey(one));
    console.warn(`warning: ${scenario}: ${warningText(one)}`);
  }
}
