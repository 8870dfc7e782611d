/** Checks sequential or causal consistency of a whole history, and shrinks a violation to a few operations. */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import { refuteCausal } from './causal.ts';
import type { CausalModel } from './causal.ts';
import { contradictionWitness, exhaustedWitness, unexplainedWitness } from './consistency-witness.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { readsFromOf } from './reads-from.ts';
import type { Contradiction } from './saturation.ts';
import { decideSequential, type SequentialDecision } from './sequential-decision.ts';
import { SESSION_OPTIONS, sessionsOf } from './session-steps.ts';
import type { Sessions, SessionOptions } from './session-steps.ts';
import { withoutOrphanedReads, shrinkHistory } from './shrink-history.ts';
import { plural } from '../../base/text.ts';

export interface SequentialOptions extends SessionOptions {
  /**
   * The maximum number of branching steps in the search. If the search needs more, the result is `undecided`.
   * @defaultValue `1_000_000`, which takes a few seconds.
   */
  readonly budget?: number;
}

export const SEQUENTIAL_OPTIONS: OptionFields<SequentialOptions> = { ...SESSION_OPTIONS, budget: true };

interface Decision extends SequentialDecision {
  readonly reason?: string;
}

/**
 * Limits for shrinking a counterexample: the number of trials, the operations in all trials together, and the search
 * steps per trial.
 */
const TRIALS = 400;
const TRIED_OPERATIONS = 1_000_000;
const TRIAL_BUDGET = 20_000;

/** Checks a history of reads, writes and compare-and-sets for sequential consistency. Values may repeat. */
export function checkSequential(operations: readonly Operation[], options: SequentialOptions = {}): ConsistencyResult {
  checkOptions(options, SEQUENTIAL_OPTIONS, 'checkSequential');
  const budget = options.budget ?? 1_000_000;
  wholeNumber(budget, 'budget', {}, 'an integer number of search steps');
  const decide = (part: readonly Operation[], moves: number): Decision =>
    decideSequential(sessionsOf(part, options), moves);
  const reason = `the search budget of ${budget} steps ran out before an order was found or ruled out`;
  return evaluate(operations, 'sequentially consistent', options, (part, trial) => ({
    reason,
    ...decide(part, trial ? TRIAL_BUDGET : budget),
  }));
}

/**
 * Checks a history for causal, causal+, causal memory or PRAM consistency. The result is undecided if a value that was
 * read was written twice.
 */
export function checkCausal(
  operations: readonly Operation[],
  model: CausalModel,
  options: SessionOptions = {},
): ConsistencyResult {
  checkOptions(options, SESSION_OPTIONS, 'checkCausal');
  return evaluate(operations, HOLDING[model], options, (part) => {
    const sessions = sessionsOf(part, options);
    const resolved = readsFromOf(sessions);
    if (resolved.kind === 'ambiguous') return { status: 'undecided', steps: 0, reason: resolved.reason };
    if (resolved.kind === 'unexplained') return { status: 'violated', steps: 0, unexplained: resolved.found };
    const contradiction = refuteCausal(sessions, resolved.readsFrom, model);
    return contradiction === undefined ? { status: 'held', steps: 0 } : { status: 'violated', steps: 0, contradiction };
  });
}

const HOLDING: Readonly<Record<CausalModel, string>> = {
  causal: 'causally consistent',
  'causal+': 'causally consistent, with one order of the writes',
  'causal memory': 'causal memory',
  pram: 'PRAM consistent',
};

type Decide = (operations: readonly Operation[], trial: boolean) => Decision;

function evaluate(
  operations: readonly Operation[],
  holding: string,
  options: SessionOptions,
  decide: Decide,
): ConsistencyResult {
  const sessions = sessionsOf(operations, options);
  if (sessions.problem !== undefined) return { status: 'undecided', message: sessions.problem, steps: 0 };
  const decision = decide(operations, false);
  const { status, steps } = decision;
  if (status === 'undecided') return { status, message: decision.reason ?? 'undecided', steps };
  if (status === 'held') {
    return {
      status,
      message: `${holding}: ${plural(sessions.steps.length, 'operation')} of ${plural(sessions.clients, 'session')}`,
      steps,
    };
  }
  const witness =
    decision.unexplained === undefined
      ? reducedWitness(sessions, decision, options, decide)
      : unexplainedWitness(decision.unexplained);
  return { status, message: witness.sentence, steps, witness };
}

function reducedWitness(
  sessions: Sessions,
  found: Decision,
  options: SessionOptions,
  decide: Decide,
): ReturnType<typeof unexplainedWitness> {
  const refuted = (part: readonly Operation[]): boolean => {
    const { status, unexplained } = decide(part, true);
    return status === 'violated' && unexplained === undefined;
  };
  const whole = sessions.steps.map(({ op }) => op);
  const proof = found.contradiction === undefined ? whole : provingOperations(sessions, found.contradiction);
  const start = refuted(proof) ? proof : whole;
  const core = shrinkHistory(start, refuted, Math.min(TRIALS, Math.ceil(TRIED_OPERATIONS / start.length)));
  const part = sessionsOf(core, options);
  const { contradiction } = decide(core, true);
  return contradiction === undefined ? exhaustedWitness(part) : contradictionWitness(part, contradiction);
}

/**
 * Returns the operations that prove a contradiction: the ends of its edges, the reads that imply those edges, and the
 * writes that they read.
 */
function provingOperations(sessions: Sessions, { edges, read, write }: Contradiction): readonly Operation[] {
  const { steps } = sessions;
  const resolved = readsFromOf(sessions);
  const indexes = new Set(
    edges.flatMap(({ from, to, because }) => [from, to, ...(because === undefined ? [] : [because])]),
  );
  for (const index of [read, write]) if (index !== undefined) indexes.add(index);
  for (const index of indexes) {
    const writer = resolved.kind === 'known' ? (resolved.readsFrom.writer[index] ?? -1) : -1;
    if (writer >= 0) indexes.add(writer);
  }
  const whole = steps.map(({ op }) => op);
  return withoutOrphanedReads(
    steps.filter((step) => indexes.has(step.index)).map(({ op }) => op),
    whole,
  );
}
