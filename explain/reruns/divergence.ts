/** Distinguishes a scenario that is not deterministic from a run that only its recording has changed. */
import type { RunResult, Scenario } from '../../sim/index.ts';
import { repeatRecorded } from './repeat-run.ts';

const ADVICE =
  'Check whether an actor or a library keeps state in a module’s variable, or whether build uses Math.random or Date';

/** State that alternates between runs can make one repetition agree. */
const REPETITIONS = 2;

export const divergenceText = (first: RunResult, second: RunResult): string =>
  `two runs had the digests ${first.digest} and ${second.digest}. ${ADVICE}`;

/** Repeats a run without a trace, and describes the difference if there is one. */
export function findDivergence(result: RunResult, scenario: Scenario): string | undefined {
  try {
    for (let i = 0; i < REPETITIONS; i++) {
      const repeated = repeatRecorded(result, scenario, {});
      if (repeated.digest !== result.digest) return divergenceText(result, repeated);
    }
    return undefined;
  } catch (error) {
    return `only a repetition of the run ended with an error: ${(error as Error).message}. ${ADVICE}`;
  }
}
