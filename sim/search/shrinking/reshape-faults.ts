/**
 * Looks for a shorter schedule where removal has stalled, because every fault affects the timing of the next ones.
 *
 * Many short faults often act as one long fault, and the first ones only decide which node has which role. So this is a
 * random walk over schedules with the same failure: it merges, resizes and removes faults, and changes the seed. A step
 * that keeps the number of faults is accepted too, because it changes which faults can be removed next.
 */
import { siblingSeed } from '../../base/run-seed.ts';
import { canonicalJson } from '../../base/values/json.ts';
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { withoutFault, type FaultSchedule } from '../../faults/core/schedule.ts';
import { FAULT_TRAITS } from '../../faults/core/traits.ts';
import type { ResolvedLimits } from '../../faults/nemesis/limits.ts';
import { isWithin } from '../../faults/nemesis/timing-bounds.ts';
import { RandomStream } from '../../random/stream.ts';
import type { StormPlan } from '../strategies/storm.ts';
import { Oracle, type OracleOptions } from '../trials/oracle.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import type { Trial } from '../trials/trial.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { overAt, overlap } from './fault-bounds.ts';
import { isByChance, listsMessages } from './messages.ts';
import { SMALL, type SecondSearchOptions } from './second-search.ts';
import { ShrinkState } from './shrink-state.ts';
import { shortenedFor } from './until-violated.ts';

/** The walk ends at this number of faults. */
const FEW = 3;
/** The walk may use this many budgets of runs in total, and one budget without removing a fault. */
const BUDGETS = 2;
/** A step that the limits reject, or that was tried before, takes no run. This bounds the attempts for each run. */
const ATTEMPTS = 10;

interface Walk {
  readonly random: RandomStream;
  readonly limits: ResolvedLimits;
  /** A fault grows by up to its own length, or by up to this time if it is shorter. */
  readonly reach: Micros;
}

type Change = (faults: FaultSchedule, walk: Walk) => FaultSchedule;

const isResizable = (fault: Fault): boolean =>
  FAULT_TRAITS[fault.kind].canEndEarly && overAt(fault) < Infinity && !isByChance(fault) && !listsMessages(fault);

const effectOf = (fault: Fault): string => canonicalJson({ ...fault, id: '', at: 0, for: 0 });

/** Gives a fault another window. It absorbs the faults with the same effect that it then touches. */
function resized(faults: FaultSchedule, fault: Fault, from: Micros, to: Micros): FaultSchedule {
  if (!isResizable(fault)) return faults;
  const touched = faults.filter(
    (other) => other !== fault && effectOf(other) === effectOf(fault) && other.at <= to && overAt(other) >= from,
  );
  const at = Math.min(from, ...touched.map((other) => other.at));
  const end = Math.max(to, ...touched.map(overAt));
  return faults
    .filter((other) => !touched.includes(other))
    .map((other) => (other === fault ? ({ ...fault, at, for: end - at } as Fault) : other))
    .toSorted((a, b) => a.at - b.at);
}

/** Samples a count from 1 to `most`. Each is half as likely as the one before. */
function few(random: RandomStream, most: number): number {
  let count = 1;
  while (count < most && random.chance(0.5)) count++;
  return count;
}

const remove: Change = (faults, { random }) => withoutFault(faults, random.pick(faults).id);

const removeFirst: Change = (faults, { random }) => faults.slice(random.between(1, faults.length - 2));

const lengthen: Change = (faults, { random, limits, reach }) => {
  const fault = random.pick(faults);
  const by = random.between(0, Math.max(fault.for ?? 0, reach));
  return random.chance(0.5)
    ? resized(faults, fault, Math.max(limits.begin, fault.at - by), overAt(fault))
    : resized(faults, fault, fault.at, Math.min(limits.heal, overAt(fault) + by));
};

const shorten: Change = (faults, { random }) => {
  const fault = random.pick(faults);
  const by = random.between(0, Math.floor((fault.for ?? 0) / 2));
  return random.chance(0.5)
    ? resized(faults, fault, fault.at + by, overAt(fault))
    : resized(faults, fault, fault.at, overAt(fault) - by);
};

/** Extends a fault over the next few that have the same effect. */
const merge: Change = (faults, { random }) => {
  const fault = random.pick(faults);
  const later = faults.filter((other) => other.at > fault.at && effectOf(other) === effectOf(fault));
  const last = later[few(random, later.length) - 1];
  return last === undefined ? faults : resized(faults, fault, fault.at, overAt(last));
};

/** Replaces a few consecutive faults by one of them, which lasts for the time of all. */
const keepOne: Change = (faults, { random }) => {
  const count = 1 + few(random, faults.length - 1);
  const first = random.between(0, faults.length - count);
  const group = faults.slice(first, first + count);
  const kept = random.pick(group);
  const rest = faults.filter((fault) => fault === kept || !group.includes(fault));
  return resized(rest, kept, (group[0] as Fault).at, Math.max(...group.map(overAt)));
};

/** Each entry is equally likely, so a repeated one has twice the share. */
const STEPS: readonly { readonly change: Change; readonly changesSeed?: true }[] = [
  { change: remove },
  { change: remove },
  { change: lengthen },
  { change: lengthen },
  { change: shorten },
  { change: merge },
  { change: keepOne },
  { change: remove, changesSeed: true },
  { change: removeFirst, changesSeed: true },
];

/** Returns whether the resized faults are within the limits, and take nodes down together only where they did `before`. */
function isAllowed(faults: FaultSchedule, before: FaultSchedule, limits: ResolvedLimits): boolean {
  const old = ({ id }: Fault): Fault => before.find((fault) => fault.id === id) as Fault;
  const down = faults.filter(({ kind }) => FAULT_TRAITS[kind].takesDown);
  const fits = (fault: Fault): boolean =>
    overAt(fault) <= limits.heal &&
    overAt(fault) - fault.at >= limits.minDuration &&
    overAt(fault) - fault.at <= limits.maxDuration;
  return (
    isWithin(faults, limits.timing) &&
    faults.every((fault) => fault === old(fault) || fits(fault)) &&
    down.every((fault) => down.every((other) => !overlap(fault, other) || overlap(old(fault), old(other))))
  );
}

/** Returns the trial with the fewest faults found that has the same failure as `failing`, a trial of the storm `plan`. */
export function reshapeFaults(runs: TrialRuns, plan: StormPlan, failing: Trial, options: SecondSearchOptions): Trial {
  if (failing.faults.length <= SMALL) return failing;
  const { budget, property, keepsSeed } = options;
  const { result } = runs.of(failing);
  const evaluation: OracleOptions = { ...options, way: result && violationKind(result, property) };
  const oracle = new Oracle(runs, { ...evaluation, budget: BUDGETS * budget });
  oracle.shortened = shortenedFor(new ShrinkState(oracle, failing));
  const random = new RandomStream(failing.seed, 'reshape');
  const walk: Walk = { random, limits: plan.setting.limits, reach: 4 * plan.mix.length };
  let best = failing;
  let current = failing;
  let giveUpAt = budget;
  for (let k = 1; best.faults.length > FEW && oracle.runs < giveUpAt && k <= ATTEMPTS * BUDGETS * budget; k++) {
    const { change, changesSeed } = random.pick(STEPS);
    const faults = change(current.faults, walk);
    if (!isAllowed(faults, current.faults, walk.limits)) continue;
    const next = { ...current, faults, ...(changesSeed && !keepsSeed && { seed: siblingSeed(failing.seed, k) }) };
    const answer = oracle.ask(next);
    if (answer === undefined) break;
    if (answer !== 'same') continue;
    current = next;
    if (faults.length >= best.faults.length || !oracle.fails(next)) continue;
    best = next;
    giveUpAt = oracle.runs + budget;
    options.progress?.(best);
  }
  return best;
}
