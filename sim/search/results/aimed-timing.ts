/**
 * Aims one pause or delay at the steps of a run. The worst case is often one instant, such as the last write under a lease,
 * and a generated fault rarely starts there.
 *
 * It tries the steps around a failing example's fault first. It then groups all steps by what the node does, and by the time
 * since and until it does the same. The groups take turns, the smallest first, so the first and the last step of a burst come
 * early, however long the burst is.
 */
import type { Micros } from '../../base/time.ts';
import { clog, linkDelay, pause } from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, scheduleJson } from '../../faults/core/schedule.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import { familyOf, FAULT_TRAITS } from '../../faults/core/traits.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { allowsKinds, resolveLimits, type ResolvedLimits } from '../../faults/nemesis/limits.ts';
import { causes, isWithin, scaledTo } from '../../faults/nemesis/timing-bounds.ts';
import type { NemesisNode, NemesisTopology } from '../../faults/nemesis/topology.ts';
import { pilotRun } from '../../run/pilot.ts';
import { extendedNemesis } from '../../run/topology-of.ts';
import type { FaultReach } from '../coverage/coverage.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import { Triage } from '../known/triage.ts';
import type { SearchSpace } from '../strategies/search.ts';
import type { Stress } from '../strategies/stressed-timing.ts';
import { withoutExtensionEffects } from '../trials/extension-effects.ts';
import type { RunCounts } from '../trials/run-counter.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import { failuresOf, type Trial } from '../trials/trial.ts';
import { runnerFor, type AnalysisOptions } from './investigate.ts';
import type { BisectionRequest } from './timing-failure.ts';

export interface AimRequest {
  /** The run to start from. Its schedule is the mildest failing example, or empty. */
  readonly outcome: SearchOutcome;
  /** The number of steps to try for each set of other faults. */
  readonly tries: number;
  readonly reach: FaultReach;
  readonly ignoredChecks: readonly string[];
}

export interface AimResult {
  /** The first failure. */
  readonly failed: Pick<BisectionRequest, 'outcome' | 'property'> | undefined;
  readonly runs: RunCounts;
}

/** A step of a node to pause, or a message to delay. */
interface Target {
  readonly at: Micros;
  readonly node: string;
  readonly peer: string | undefined;
  /** Equal for the targets in which one node does the same. */
  readonly activity: string;
}

const MAX_TARGETS = 20_000;
/** The number of an example's pauses or delays that are moved, one at a time. */
const MAX_MOVED = 3;
/** The distances from an example's fault, in repetitions of its step. Trying the farthest first makes a binary search. */
const DISTANCES = [256, 128, 64, 32, 16, 8, 4, 2, 1, 0].flatMap((distance) => [distance, -distance - 1]);

/** Times within a factor of four are mostly equal, so that jitter makes few groups. */
const magnitudeOf = (gap: Micros): number => (32 - Math.clz32(gap / 1_000)) >> 1;

function rarestFirst(series: readonly (readonly Target[])[]): Target[] {
  const described = series.flatMap((targets) =>
    targets.map((target, i) => {
      const gaps = [targets[i - 1], targets[i + 1]].map((one) => one && magnitudeOf(Math.abs(one.at - target.at)));
      return { target, group: `${target.activity} ${gaps.join()}` };
    }),
  );
  const groups = [...Map.groupBy(described, ({ group }) => group).values()].sort((a, b) => a.length - b.length);
  const turns = groups.flatMap((group) => group.map(({ target }, turn) => ({ target, turn })));
  return turns.sort((a, b) => a.turn - b.turn).map(({ target }) => target);
}

function around(fault: Fault, series: readonly (readonly Target[])[]): Target[] {
  const nodes = targetsOf(fault);
  const affected = series.filter(([first]) => nodes.includes(first?.node ?? '') || nodes.includes(first?.peer ?? ''));
  const starts = affected.map((targets) => targets.findLastIndex(({ at }) => at < fault.at) + 1);
  return DISTANCES.flatMap((distance) => affected.flatMap((targets, i) => targets[(starts[i] ?? 0) + distance] ?? []));
}

class Aim {
  private readonly runs: TrialRuns;
  private readonly stress: Stress;
  private readonly reach: FaultReach;
  private readonly topology: NemesisTopology;
  private readonly limits: ResolvedLimits;
  private readonly safetyOnly: boolean;

  constructor(space: SearchSpace, runs: TrialRuns, stress: Stress, { outcome, reach }: AimRequest) {
    const { topology, limits } = extendedNemesis(space.nemesis, space.extensionAt(outcome.index));
    this.runs = runs;
    this.stress = stress;
    this.reach = reach;
    this.topology = topology;
    this.safetyOnly = space.safetyOnly;
    this.limits = resolveLimits(limits, topology, space.safetyOnly);
  }

  /** Yields the example with one pause or delay moved to a step, and then single faults. */
  *trials(example: Trial, tries: number): Generator<Trial> {
    const { kind, amount } = this.stress;
    const movable = example.faults.filter((fault) => causes(fault, kind)).slice(0, MAX_MOVED);
    for (const moved of movable) {
      const others = example.faults.filter((fault) => fault !== moved);
      yield* this.trialsBeside({ ...example, faults: scaledTo(others, kind, amount) }, moved, tries);
    }
    if (movable.length === 0 || example.faults.length > 1)
      yield* this.trialsBeside({ ...example, faults: [] }, undefined, tries);
  }

  private *trialsBeside(base: Trial, moved: Fault | undefined, tries: number): Generator<Trial> {
    if (base.faults.length >= (this.limits.maxFaults ?? Infinity)) return;
    const series = [...Map.groupBy(this.targetsIn(base), ({ activity }) => activity).values()];
    const near = moved === undefined ? [] : around(moved, series).slice(0, tries / 2);
    let left = tries;
    for (const target of new Set([...near, ...rarestFirst(series)])) {
      const fault = this.faultsAt(target).find((one) => this.admits(one, base.faults));
      if (fault === undefined) continue;
      yield { ...base, faults: schedule([...base.faults, { ...fault, id: moved?.id ?? 'F1' }]) };
      if (--left === 0) return;
    }
  }

  private targetsIn({ seed, params, faults }: Trial): readonly Target[] {
    const { begin, heal } = this.limits;
    const isPause = this.stress.kind === 'pause';
    const targets: Target[] = [];
    pilotRun(
      this.runs.scenario,
      { seed, params },
      {
        until: heal,
        get isDone(): boolean {
          return targets.length >= MAX_TARGETS;
        },
        begin: (live) => faults.forEach((fault) => live.add(fault)),
        step({ at, node: { id: node }, actions }) {
          if (at <= begin) return;
          const texts = actions.map(({ verb, name, peer }) => `${node} ${verb} ${name} ${peer?.id}`);
          if (isPause) return void targets.push({ at, node, peer: undefined, activity: texts.join() });
          for (const [i, { verb, peer }] of actions.entries()) {
            const isSent = verb === 'sends' || verb === 'replies' || verb === 'rejects';
            if (isSent && peer && peer.id !== node) targets.push({ at, node, peer: peer.id, activity: texts[i] ?? '' });
          }
        },
      },
    );
    return targets;
  }

  /** Returns the faults that postpone a target by the whole amount, in the order of preference. They start just before it. */
  private faultsAt({ at: step, node, peer }: Target): readonly Fault[] {
    const { heal, maxDuration } = this.limits;
    const at = step - 1;
    const length = Math.min(this.stress.amount, maxDuration, heal - at);
    if (length < 2) return [];
    if (peer === undefined) return [pause({ node, at, for: length })];
    const link = { from: node, to: peer, at };
    return [linkDelay({ ...link, for: 2, extra: length }), clog({ ...link, for: length })];
  }

  private admits(fault: Fault, others: readonly Fault[]): boolean {
    const { topology, limits, reach } = this;
    const nodesOf = (one: Fault): readonly NemesisNode[] =>
      topology.nodes.filter(({ id }) => targetsOf(one).includes(id));
    const mayAffect = ({ id, role }: NemesisNode): boolean =>
      !limits.spare.has(id) && reach[role]?.includes(familyOf(fault)) === true;
    const all = [...others, fault];
    if (!nodesOf(fault).every(mayAffect) || !allowsKinds(limits, [fault]) || !isWithin(all, limits.timing))
      return false;
    const arena = new Arena(topology, limits, this.safetyOnly);
    const claim = (one: Fault): boolean =>
      !FAULT_TRAITS[one.kind].takesDown || arena.claim(nodesOf(one), { at: one.at, for: one.for ?? Infinity });
    others.forEach(claim);
    return claim(fault);
  }
}

/** `space` has the scenario under `stress`, whose kind is `pause` or `delay`. */
export function aimTiming(
  space: SearchSpace,
  stress: Stress,
  request: AimRequest,
  { stop, known = [] }: Pick<AnalysisOptions, 'stop' | 'known'>,
): AimResult {
  const { outcome, tries, ignoredChecks } = request;
  const runs = runnerFor(space, outcome.seed);
  runs.counter.purpose = 'shrink';
  const failureIn = (trial: Trial): string | undefined => {
    const ended = withoutExtensionEffects(runs.scenario, trial, runs.of(trial));
    const failures = failuresOf(ended, space.safetyOnly).filter((check) => !ignoredChecks.includes(check));
    if (failures.length === 0) return undefined;
    const { open } = new Triage(space, runs, known, stop).visit(trial);
    return failures.find((check) => open.has(check));
  };
  for (const trial of new Aim(space, runs, stress, request).trials(space.trialOf(outcome), tries)) {
    if (stop?.() === true) break;
    const property = failureIn(trial);
    if (property === undefined) continue;
    const failed = { outcome: { ...outcome, schedule: scheduleJson(trial.faults) }, property };
    return { failed, runs: runs.counter.counts };
  }
  return { failed: undefined, runs: runs.counter.counts };
}
