/** The shrinking step that removes client operations. */
import { siblingSeed } from '../../base/run-seed.ts';
import { ms } from '../../base/time.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunResult } from '../../run/result.ts';
import { withWorld } from '../../run/with-world.ts';
import type { KeptOperation } from '../../world/clients/kept-operations.ts';
import type { OperationLimits, Withholding } from '../../world/clients/operation-limits.ts';
import { livenessStart } from '../trials/liveness-start.ts';
import { answerOf } from '../trials/oracle.ts';
import { hasPrograms } from '../trials/shrink-budget.ts';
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
/** The runs for removing ranges of operations, the number of those that may remove nothing in a row, and the other seeds. */
const RUNS = { most: 100, inVain: 16, seeds: 12 } as const;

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
  const accept = (limited: OperationLimits, seed = m.trial.seed): boolean => {
    const next = { ...m.trial, seed, limited };
    return isValid(next) && m.accept(seed === m.trial.seed ? 'operations' : 'seed', next);
  };
  const nodes = [...new Set([...Object.keys(m.trial.limited?.only ?? {}), ...listed.map(({ node }) => node)])];
  let left = listed;
  const keepOnly = (some: readonly Listed[], seed?: string): boolean => {
    if (some.length >= left.length || some.length > MAX_LISTED) return false;
    const keptBy = (id: string): KeptOperation[] =>
      some.flatMap(({ node, kept }) =>
        node === id ? (m.trial.limited?.only?.[id]?.find(({ n }) => n === kept.n) ?? kept) : [],
      );
    const only = Object.fromEntries(nodes.map((id) => [id, keptBy(id)]));
    if (!accept({ ...limitsOf(m.trial), only }, seed)) return false;
    left = some;
    return true;
  };
  const { named, recent, larger } = guesses(listed, result, m.oracle.property);
  // Removing an operation changes the latencies of the later ones, so a narrow race recurs only with some seeds.
  const seeds = Array.from({ length: RUNS.seeds }, (_, k) => siblingSeed(m.trial.seed, k + 1));
  const mayReseed = m.trial.noise === undefined && !hasPrograms(m.topology) && recent.length <= left.length / 2;
  const isGuessed =
    keepOnly(named) ||
    keepOnly(recent) ||
    (mayReseed && recent.length > named.length && seeds.some((seed) => keepOnly(recent, seed))) ||
    larger.some((some) => keepOnly(some));
  if (!isGuessed && left.length > 2 * MAX_LISTED) {
    const stopAt = (before: number): boolean => accept({ ...limitsOf(m.trial), before });
    const before = smallestAccepted(0, m.end, stopAt, { tries: 8, grain: ms(10) });
    left = left.filter((one) => startOf(one) < before);
  }
  if (left.length <= 2 * MAX_LISTED) removeRanges(m, () => left, keepOnly);
}

/** The sets of operations that may be enough, the smallest first. */
interface Guesses {
  /** Those of the witness. */
  readonly named: readonly Listed[];
  /** Those from the first of them to the violation. */
  readonly recent: readonly Listed[];
  readonly larger: readonly (readonly Listed[])[];
}

function guesses(listed: readonly Listed[], result: RunResult, property: string): Guesses {
  const ids = result.verdicts.find((one) => isCheckNamed(one, property))?.witness?.operations ?? [];
  const named = listed.filter(({ recorded }) => recorded.some(({ id }) => ids.includes(id)));
  const keys = new Set(named.flatMap(({ recorded }) => recorded.map(({ key }) => key)));
  const until = Math.max(violationTime(result, property), ...named.map(startOf));
  const earlier = listed.filter((one) => startOf(one) <= until);
  const alike = earlier.filter(({ recorded }) => recorded.some(({ key }) => keys.has(key)));
  const from = Math.min(...named.map(startOf));
  const recent = alike.filter((one) => startOf(one) >= from);
  return { named, recent, larger: named.length > 0 ? [alike, earlier] : [earlier] };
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
