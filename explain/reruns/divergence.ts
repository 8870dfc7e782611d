/** Distinguishes a scenario that is not deterministic from a run that only its recording has changed. */
import type { RunResult, Scenario } from '../../sim/index.ts';
import { divergentFieldOf } from '../../sim/search/trials/determinism.ts';
import { repeatOptionsOf, repeatRecorded } from './repeat-run.ts';

const ADVICE =
  'Check whether an actor or a library keeps state in a module’s variable. If only an object’s internals differ, give it a toJSON() method that returns its data';

/** State that alternates between runs can make one repetition agree. */
const REPETITIONS = 2;

export const divergenceText = (first: RunResult, second: RunResult, field?: string): string =>
  `two runs had the digests ${first.digest} and ${second.digest}${field === undefined ? '' : `: ${field}`}. ${ADVICE}`;

/** A director serves one run, so a run with a chosen order cannot be repeated twice with one set of options. */
const fieldOf = (result: RunResult, scenario: Scenario): string | undefined =>
  result.order === undefined ? divergentFieldOf(scenario, repeatOptionsOf(result)) : undefined;

/** Repeats a run without a trace, and describes the difference if there is one. */
export function findDivergence(result: RunResult, scenario: Scenario): string | undefined {
  try {
    for (let i = 0; i < REPETITIONS; i++) {
      const repeated = repeatRecorded(result, scenario, {});
      if (repeated.digest !== result.digest) return divergenceText(result, repeated, fieldOf(result, scenario));
    }
    return undefined;
  } catch (error) {
    return `only a repetition of the run ended with an error: ${(error as Error).message}. ${ADVICE}`;
  }
}
