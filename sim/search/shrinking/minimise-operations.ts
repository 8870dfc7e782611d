/** The shrinking step that removes client operations. */
import { ms } from '../../base/time.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunResult } from '../../run/result.ts';
import { withWorld } from '../../run/with-world.ts';
import type { KeptOperation } from '../../world/kept-operations.ts';
import type { OperationLimits, Withholding } from '../../world/operation-limits.ts';
import { livenessStart } from '../trials/liveness-start.ts';
import { answerOf } from '../trials/oracle.ts';
import { attempt, type Trial } from '../trials/trial.ts';
import { smallestAccepted } from './bisect.ts';
import { violationTime } from './likely-faults.ts';
import type { ShrinkState } from './shrink-state.ts';

/** An operation as a client's plan lists it, and its entries in the history. */
interface Listed {
  readonly node: string;
  readonly kept: KeptOperation;
  readonly recorded: Operation[];
}

/** A repro lists at most this many operations. A longer workload is only cut off. */
const MAX_LISTED = 2_000;
/** The runs for removing ranges of operations, and the number of those that may remove nothing in a row. */
const RUNS = { most: 100, inVain: 16 } as const;

/**
 * Removes the operations that the failure does not need. A check can also fail because operations are missing. The
 * remaining ones must therefore pass without the faults, as the whole workload does.
 */
export function removeOperations(m: ShrinkState): void {
  const { trial, oracle } = m;
  const steps = { ...m.kept };
  const needsFaults = (one: Trial): boolean => {
    const faultless = { ...one, ...livenessStart(m.scenario, one), faults: [] };
    // The last step is tested even if it has used up the budget.
    return one.faults.length === 0 || !oracle.fails(faultless);
  };
  const seen = observe(m);
  if (seen === undefined) return;
  // Testing each step doubles the runs, so that is done only if the result fails the test.
  const { onStep } = m;
  m.onStep = undefined;
  reduce(m, seen, () => true);
  if (m.trial !== trial && !needsFaults(m.trial)) {
    m.restore(trial, steps);
    reduce(m, seen, (next) => oracle.ask(next) === 'same' && needsFaults(next));
  }
  m.onStep = onStep;
  if (m.trial !== trial) onStep?.();
}

interface Seen {
  readonly result: RunResult;
  /** In the order of their start. */
  readonly listed: readonly Listed[];
}

/** Runs the trial once more, to learn its operations. Returns undefined if it has none. */
function observe({ scenario, trial, oracle }: ShrinkState): Seen | undefined {
  if (!oracle.spend()) return undefined;
  let withholding: Withholding | undefined;
  const observed = withWorld(scenario, (world) => (withholding ??= world.withholding));
  const outcome = attempt(observed, { ...trial, limited: limitsOf(trial) });
  const { result } = outcome;
  if (result === undefined || answerOf(outcome, oracle.property, oracle.safetyOnly, oracle.way) !== 'same')
    return undefined;
  const entries = new Map<KeptOperation | undefined, Listed>();
  for (const [node, { started }] of withholding?.plans ?? [])
    for (const kept of started) entries.set(kept, { node, kept, recorded: [] });
  for (const operation of result.operations.filter(({ background }) => background !== true))
    entries.get(withholding?.origins.get(operation.id))?.recorded.push(operation);
  return { result, listed: [...entries.values()].sort((a, b) => startOf(a) - startOf(b)) };
}

const limitsOf = ({ limited }: Trial): OperationLimits => limited ?? { keepsJobs: true };

const startOf = ({ kept, recorded }: Listed): number => recorded[0]?.invokedAt ?? kept.at ?? 0;

function reduce(m: ShrinkState, { result, listed }: Seen, isValid: (next: Trial) => boolean): void {
  const accept = (limited: OperationLimits): boolean => {
    const next = { ...m.trial, limited };
    return isValid(next) && m.accept('operations', next);
  };
  const nodes = [...new Set([...Object.keys(m.trial.limited?.only ?? {}), ...listed.map(({ node }) => node)])];
  let left = listed;
  const keepOnly = (some: readonly Listed[]): boolean => {
    if (some.length >= left.length || some.length > MAX_LISTED) return false;
    const keptBy = (id: string): KeptOperation[] =>
      some.flatMap(({ node, kept }) =>
        node === id ? (m.trial.limited?.only?.[id]?.find(({ n }) => n === kept.n) ?? kept) : [],
      );
    if (!accept({ ...limitsOf(m.trial), only: Object.fromEntries(nodes.map((id) => [id, keptBy(id)])) })) return false;
    left = some;
    return true;
  };
  const isGuessed = guesses(listed, result, m.oracle.property).some(keepOnly);
  if (!isGuessed && left.length > 2 * MAX_LISTED) {
    const stopAt = (before: number): boolean => accept({ ...limitsOf(m.trial), before });
    const before = smallestAccepted(0, m.end, stopAt, { tries: 8, grain: ms(10) });
    left = left.filter((one) => startOf(one) < before);
  }
  if (left.length <= 2 * MAX_LISTED) removeRanges(m, () => left, keepOnly);
}

/** Returns the sets of operations that may be enough, the smallest first. */
function guesses(listed: readonly Listed[], result: RunResult, property: string): readonly (readonly Listed[])[] {
  const ids = result.verdicts.find((one) => isCheckNamed(one, property))?.witness?.operations ?? [];
  const named = listed.filter(({ recorded }) => recorded.some(({ id }) => ids.includes(id)));
  const keys = new Set(named.flatMap(({ recorded }) => recorded.map(({ key }) => key)));
  const until = Math.max(violationTime(result, property), ...named.map(startOf));
  const earlier = listed.filter((one) => startOf(one) <= until);
  const alike = earlier.filter(({ recorded }) => recorded.some(({ key }) => keys.has(key)));
  return [named, ...(named.length > 0 ? [alike] : []), earlier];
}

/** Removes ever smaller ranges, the earliest first. It gives up soon on a failure that needs its load. */
function removeRanges(
  m: ShrinkState,
  left: () => readonly Listed[],
  keepOnly: (some: readonly Listed[]) => boolean,
): void {
  const lastRun = m.oracle.runs + RUNS.most;
  let inVain = 0;
  for (let size = Math.ceil(left().length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < left().length;) {
      if (inVain >= RUNS.inVain || m.oracle.runs >= lastRun || m.oracle.ended !== undefined) return;
      const isRemoved = keepOnly(left().toSpliced(start, size));
      inVain = isRemoved ? 0 : inVain + 1;
      if (!isRemoved) start += size;
    }
  }
}
