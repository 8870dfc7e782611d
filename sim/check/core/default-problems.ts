/** Turns the problems that one default check has found in a run into its verdict. */
import { exceptionFor, type Exceptions } from '../../base/diagnostics/exceptions.ts';
import type { Warning } from '../../base/diagnostics/warning.ts';
import type { DefaultChecks, Novelty } from './default-checks.ts';
import type { Verdict, Witness } from './verdict.ts';

export interface DefaultProblem extends Pick<Warning, 'code' | 'subject'> {
  readonly witness: Witness;
  /** The kind of violation as a search determines it, and then any former name. */
  readonly ways: readonly string[];
}

interface Circumstances extends Pick<DefaultChecks, 'search'> {
  readonly exceptions: Exceptions;
  readonly hasFaults: boolean;
}

/** A verdict has one witness. It is that of a problem which no known finding accepts, and it lists the others. */
export function verdictOnProblems(
  { check, kind }: Pick<Verdict, 'check' | 'kind'>,
  all: readonly DefaultProblem[],
  { search, exceptions, hasFaults }: Circumstances,
): Verdict {
  const failures = all.filter((one) => exceptionFor(exceptions, one) === undefined);
  const thatAre = (novelty: Novelty): DefaultProblem[] =>
    failures.filter(({ ways }) => (search.noveltyOf?.(check, ways, hasFaults) ?? 'new') === novelty);
  const fresh = thatAre('new');
  const failure = fresh[0] ?? thatAre('depends on faults')[0] ?? failures[0];
  const named = { check, id: check, kind };
  if (failure === undefined)
    return { ...named, status: 'held', message: 'it found only intended or accepted problems' };
  const { witness, ways } = failure;
  const others = [...new Set(fresh.filter((one) => one.ways[0] !== ways[0]).map((one) => one.witness.sentence))];
  return {
    ...named,
    status: 'violated',
    message: witness.sentence,
    witness: { ...witness, problems: failures.map((one) => one.ways), ...(others.length > 0 && { others }) },
  };
}
