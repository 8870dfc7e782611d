/**
 * Replaces the failure of a storm by a smaller one, before shrinking. Removing an early fault of a storm shifts all later
 * steps, so shrinking alone stalls. But the mix that has found a failure finds it again often, and sometimes early.
 */
import { siblingSeed } from '../../base/run-seed.ts';
import { schedule } from '../../faults/core/schedule.ts';
import { RandomStream } from '../../random/stream.ts';
import { evaluatedPilotRun } from '../../run/pilot-verdicts.ts';
import { pilotRun } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { StormMix } from '../strategies/storm-mix.ts';
import { Storm, type StormPlan } from '../strategies/storm.ts';
import { answerOf, Oracle, type OracleOptions } from '../trials/oracle.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import type { Trial } from '../trials/trial.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { keepLastFaults, keepSuspects, suspectsIn, violationTime } from './likely-faults.ts';
import { isByChance } from './messages.ts';
import { removeFaults } from './minimise-faults.ts';
import { Reanchoring } from './reanchor.ts';
import { countListed, shortenLists } from './shorten-lists.ts';
import { ShrinkState } from './shrink-state.ts';
import { endingAt, graceOf, shortenedFor } from './until-violated.ts';

export interface SecondSearchOptions extends OracleOptions {
  /** Whether all runs have the seed of the failure, which for programs also chooses the requests and the timing. */
  readonly keepsSeed: boolean;
  /** Receives the storm's own trial, and then each smaller example. */
  readonly progress?: (best: Trial) => void;
}

interface Example {
  readonly trial: Trial;
  readonly mix: StormMix;
  /** The number of faults, plus a share for each message that a bad network affects before the violation. */
  readonly size: number;
}

/** Shrinking copes with an example of this size. */
export const SMALL = 6;
const REMOVAL_SHARE = 0.1;
const MESSAGES_PER_FAULT = 5;
/** Enough runs to remove the listed messages after the violation, and to try a few groups of the rest. */
const LIST_RUNS = 8;

/** Returns the smallest trial found that has the same failure as `drawn`, the failing trial of the storm `plan`. */
export function searchAgain(runs: TrialRuns, plan: StormPlan, drawn: Trial, options: SecondSearchOptions): Trial {
  const { property, safetyOnly = false, keepsSeed } = options;
  options.progress?.(drawn);
  const shown = runs.of(drawn);
  const way = shown.result && violationKind(shown.result, property);
  const oracle = new Oracle(runs, { ...options, way });
  const first = new ShrinkState(oracle, drawn);
  if (shown.result !== undefined) keepSuspects(first, shown.result);
  let best = trimmed(runs, oracle, first.trial, plan.mix);
  // If the timing matters little, plain removal is quicker than a search.
  const plain = new ShrinkState(
    new Oracle(runs, { ...options, way, budget: options.budget * REMOVAL_SHARE }),
    best.trial,
  );
  if (best.size > SMALL) removeFaults(plain);
  if (plain.trial !== best.trial) best = trimmed(runs, oracle, plain.trial, plan.mix);
  options.progress?.(best.trial);
  const random = new RandomStream(drawn.seed, 'second search');
  const endsEarly = best.size > SMALL && !keepsSeed && shortenedFor(new ShrinkState(oracle, best.trial)) !== undefined;
  for (let k = 1; best.size > SMALL && oracle.spend(); k++) {
    const run = { ...drawn, seed: keepsSeed ? drawn.seed : siblingSeed(drawn.seed, k) };
    const whole = { plan: { ...plan, mix: varied(best, plan, random) }, scenario: runs.scenario };
    const { plan: next, scenario } = endsEarly && k % 2 === 1 ? earlyStorm(whole, random) : whole;
    const storm = (): Storm => new Storm(next, `${next.mix.seed}/${k}`);
    const piloted = evaluatedPilotRun(scenario, run, storm(), (faults) => faults);
    const trial = { ...run, faults: piloted?.faults ?? schedule(pilotRun(scenario, run, storm())) };
    if (piloted?.result !== undefined && answerOf(piloted, property, safetyOnly, way) !== 'same') continue;
    if (!oracle.fails(trial)) continue;
    const example = trimmed(runs, oracle, trial, whole.plan.mix);
    if (example.size >= best.size) continue;
    best = example;
    options.progress?.(best.trial);
  }
  return best.trial;
}

interface PlannedRun {
  readonly plan: StormPlan;
  readonly scenario: Scenario;
}

/** A violation of safety is about as likely at any time of a storm, and an early one has fewer faults and shorter runs. */
function earlyStorm({ plan, scenario }: PlannedRun, random: RandomStream): PlannedRun {
  const { limits, topology } = plan.setting;
  const grace = graceOf(topology.end);
  const heal = Math.min(limits.heal, limits.begin + random.pick([1, 2, 2, 3]) * grace);
  const maxDuration = Math.max(limits.minDuration, Math.min(limits.maxDuration, heal - limits.begin));
  const setting = { ...plan.setting, limits: { ...limits, heal, maxDuration } };
  return {
    plan: { ...plan, setting, mix: { ...plan.mix, from: limits.begin } },
    scenario: endingAt(scenario, heal + Math.ceil(grace / 2)),
  };
}

/** Returns the example's mix with few faults. It may start later, and lack parts that the failure may not need. */
function varied({ mix, trial, size }: Example, { setting }: StormPlan, random: RandomStream): StormMix {
  const { begin } = setting.limits;
  const last = Math.max(begin, trial.faults.at(-1)?.at ?? begin);
  const late = Math.max(begin, last - random.between(0, SMALL * mix.gap));
  const slow = mix.slow && { ...mix.slow, mostMessages: countListed(trial.faults) };
  if (mix.parts.length === 0)
    return { ...mix, from: random.pick([begin, mix.from, random.between(begin, last)]), slow };
  const network = mix.network.filter(() => random.chance(0.75));
  return {
    ...mix,
    slow: random.chance(0.75) ? slow : undefined,
    // Trimming removes some of these faults.
    most: Math.min(mix.most, Math.ceil(2 * size)),
    from: random.pick([mix.from, late, random.between(begin, last)]),
    network: network.length > 0 || mix.parts.length > 1 ? network : mix.network,
    background: mix.background.filter(() => random.chance(0.75)),
    permanentFrom: trial.faults.some(({ stays }) => stays === true) ? begin : Infinity,
  };
}

/** Removes the faults that come too late or have no effect, and then tries only the last ones. */
function trimmed(runs: TrialRuns, oracle: Oracle, failing: Trial, mix: StormMix): Example {
  const m = new ShrinkState(oracle, failing, new Reanchoring(oracle, failing));
  const shown = runs.of(failing).result;
  if (shown !== undefined) m.acceptFaults('faults', suspectsIn(m, shown));
  keepLastFaults(m, SMALL);
  shortenLists(m, LIST_RUNS);
  const { trial } = m;
  const { result } = runs.of(trial);
  const at = result === undefined ? Infinity : violationTime(result, oracle.property);
  const messages = trial.faults.filter(isByChance).reduce((sum, fault) => {
    const effects = result?.faults.find(({ id }) => id === fault.id)?.effects ?? 0;
    return sum + effects * Math.min(1, Math.max(0, at - fault.at) / (fault.for ?? m.end));
  }, countListed(trial.faults));
  return { trial, mix, size: trial.faults.length + messages / MESSAGES_PER_FAULT };
}
