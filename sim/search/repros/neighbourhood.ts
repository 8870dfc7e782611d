/**
 * The schedules around a saved repro. An unrelated change of the code shifts every later event, so the repro alone soon
 * passes although its bug is still there. Its neighbours have the same faults at other times and steps, and other seeds.
 * They take turns with storms of those faults (focused-storms.ts).
 *
 * Neighbours have the scenario's full load, and stay within its limits as far as the repro does.
 */
import { diagnostic, ruleOf } from '../../base/diagnostics/diagnostic.ts';
import { exceptionFor, type Exception } from '../../base/diagnostics/exceptions.ts';
import { conditionsOf, siblingSeed } from '../../base/run-seed.ts';
import { isObjective } from '../../check/core/applicability.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { parseSchedule, scheduleJson } from '../../faults/core/schedule.ts';
import { knownTargets } from '../../faults/core/targets.ts';
import { resolveLimits, timingBoundsOf } from '../../faults/nemesis/limits.ts';
import { profileNamed } from '../../faults/nemesis/profiles.ts';
import { withinBounds } from '../../faults/nemesis/timing-bounds.ts';
import { RandomStream } from '../../random/stream.ts';
import { replayOptionsOf, type Repro } from '../../run/repro.ts';
import type { RunResult } from '../../run/result.ts';
import type { Scenario } from '../../run/scenario.ts';
import { extendedNemesis } from '../../run/topology-of.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import { MixedSearch, type MixedSearchOptions } from '../strategies/mixed-search.ts';
import { SearchSpace, type StormOrigin } from '../strategies/search.ts';
import type { Piloting } from '../strategies/sources.ts';
import { Storm } from '../strategies/storm.ts';
import type { Turn } from '../strategies/strategy.ts';
import { attempt, ENDS_WITHOUT_ERROR, failuresOf, type Attempt, type Trial } from '../trials/trial.ts';
import { focusedStorms, type StormSource } from './focused-storms.ts';
import { ShiftedFaults, type SavedFaults } from './shifted-faults.ts';

export interface NeighbourhoodOptions {
  readonly seed: string;
  /** The number of repros that take turns. */
  readonly stride: number;
  /** Can withhold the verdicts of the repro's own run, if that has missed what the failure needed. */
  readonly review?: ((result: RunResult, repro: Repro) => RunResult) | undefined;
}

const SEEDS = 1_000_000;

export class Neighbourhood extends SearchSpace {
  private readonly repro: Repro;
  private readonly own: NeighbourhoodOptions;
  private readonly saved: SavedFaults;
  private readonly storms: readonly StormSource[];
  private isCheckKnown: boolean | undefined;

  /** @throws ConfigError if a parameter or a node of the repro does not exist. */
  constructor(scenario: Scenario, repro: Repro, options: NeighbourhoodOptions) {
    const { seed } = options;
    const { params, finding } = repro;
    const profile = profileNamed('mixed');
    // A repro is judged under its own faults, however many they are.
    super(scenario, { seed, params, profile, singleFamilies: false });
    this.repro = repro;
    this.own = options;
    const { topology, limits } = extendedNemesis(this.nemesis, conditionsOf(repro.seed).extension);
    const objectives = this.nemesis.requirements().checks.filter(isObjective);
    this.saved = {
      // The fix of a finding can be an assumption.
      faults: withinBounds(parseSchedule(repro.schedule, knownTargets(topology.nodes)), timingBoundsOf(limits)),
      steps: parseSchedule(finding?.steps ?? []),
      isRigid: objectives.some(({ name, id = name }) => this.isSought({ check: name, id })),
      setting: { topology, profile, limits: resolveLimits(limits, topology, false) },
    };
    this.storms = this.saved.isRigid ? [] : focusedStorms(this, this.saved.faults, repro);
  }

  /** Turn 0 is the repro itself, which needs no pilot. */
  override turnAt(index: number): Turn {
    const k = Math.floor(index / this.own.stride);
    return { source: k === 0 ? 'random' : 'reactive', k };
  }

  override seedAt(index: number): string {
    const { seed, schedule } = this.repro;
    const random = this.stream('seed', index);
    const keepsSeed = this.turnAt(index).k === 0 || (schedule.length > 0 && random.chance(0.5));
    return this.stormAt(index)?.seed ?? (keepsSeed ? seed : siblingSeed(seed, random.int(SEEDS)));
  }

  override inputsAt(index: number): Omit<Trial, 'faults'> {
    const { operations, director: _, ...exact } = replayOptionsOf(this.repro);
    const { sequences } = exact;
    // The limits of an older repro can stop workers, and would then fail after a fix too.
    const limited = operations && (this.repro.finding ? operations : { ...operations, keepsJobs: true });
    const own = this.turnAt(index).k === 0 ? { ...exact, ...(limited && { limited }) } : sequences && { sequences };
    return { ...super.inputsAt(index), ...own } as Omit<Trial, 'faults'>;
  }

  /** Each round has shifted faults, and then a storm of each source. */
  override stormAt(index: number): ReturnType<StormSource> {
    const place = (this.turnAt(index).k - 1) % (this.storms.length + 1);
    return this.storms[place - 1]?.(this.stream('storm', index).int(SEEDS));
  }

  override stormOriginAt(): StormOrigin | undefined {
    return this.repro.finding?.storm;
  }

  protected override pilotingAt(index: number): Piloting {
    const { faults } = this.saved;
    if (this.turnAt(index).k === 0 || faults.length === 0) return { complete: () => faults };
    const plan = this.stormAt(index);
    const pilot = plan
      ? new Storm(plan, `${this.options.seed}/${index}`)
      : new ShiftedFaults(this.saved, this.stream('shift', index));
    return { pilot, complete: (chosen) => chosen };
  }

  /** The repros take the place of the scenario's own run. */
  protected override ownRunAt(): undefined {
    return undefined;
  }

  /** Any violation and any gap counts, but only the repro's check needs a verdict. If that check is gone, all of them do. */
  protected override outcomeOf(index: number, trial: Trial, ended: Attempt): SearchOutcome {
    const { result } = ended;
    if (result === undefined) return super.outcomeOf(index, trial, ended);
    const isFocused =
      this.hasCheck(result) || (this.isCheckKnown ??= this.hasCheck(attempt(this.scenario, this.trial(0)).result));
    // A system that did no work has not shown that an exception is gone either.
    const isGap = ({ reason = 'inconclusive', gap }: Verdict): boolean =>
      reason === 'no-progress' || gap !== undefined || ruleOf(reason).severity === 'gap';
    const exceptionOf = (subject: string): Exception | undefined =>
      exceptionFor(this.nemesis.exceptions, { code: 'other-violation', subject });
    const counts = (one: Verdict): boolean =>
      !isFocused || this.isSought(one) || (one.status === 'undecided' ? isGap(one) : !exceptionOf(one.check));
    // The signs of an empty pass are looked up by the original list.
    const verdicts = result.verdicts.every(counts) ? result.verdicts : result.verdicts.filter(counts);
    const hasHeld = verdicts.every(({ status }) => status === 'held');
    const own: RunResult = { ...result, verdicts, ...(hasHeld && { status: 'held' }) };
    const reviewed = this.turnAt(index).k === 0 ? this.own.review?.(own, this.repro) : undefined;
    const counted = super.outcomeOf(index, trial, { result: reviewed ?? own });
    const isSkipped = isFocused && counted.status === 'held' && !this.hasCheck({ verdicts });
    const outcome: SearchOutcome = isSkipped ? { ...counted, status: 'unjudged' } : counted;
    const others = failuresOf(ended, false).filter((check) => exceptionOf(check) === 'accepted');
    if (others.length === 0 || outcome.violated.length > 0) return outcome;
    const example = { count: 1, index, seed: trial.seed, schedule: scheduleJson(trial.faults) };
    const warnings = others.map((check) => ({
      ...diagnostic('other-violation', check, `“${check}” is violated, which is not the failure of the repro`),
      ...example,
    }));
    const workWarnings = [...(outcome.coverage.workWarnings ?? []), ...warnings];
    return { ...outcome, coverage: { ...outcome.coverage, workWarnings } };
  }

  private get sought(): readonly string[] {
    const { finding, violated } = this.repro;
    return finding === undefined ? violated : [finding.check];
  }

  private isSought(check: Pick<Verdict, 'check' | 'id'>): boolean {
    return this.sought.some((name) => isCheckNamed(check, name));
  }

  /** Every run that has a result has shown that it ends without an error. */
  private hasCheck({ verdicts = [], notApplicable = [] }: Partial<RunResult> = {}): boolean {
    const isError = this.sought.some((name) => name.startsWith(ENDS_WITHOUT_ERROR));
    return isError || [...verdicts, ...notApplicable].some((one) => this.isSought(one));
  }

  private stream(name: string, index: number): RandomStream {
    return new RandomStream(this.options.seed, `neighbour/${name}/${index}`);
  }
}

export type Spaces = Pick<MixedSearch, 'spaceAt'>;

/** Chooses between an ordinary search and one around repros. Repros take turns, so each runs before any neighbour. Those of experiments have no schedules. */
export function spacesOf(
  scenario: Scenario,
  options: MixedSearchOptions,
  repros: readonly Repro[] = [],
  review?: NeighbourhoodOptions['review'],
): Spaces {
  const own = repros.filter(({ experiment }) => experiment === undefined);
  if (own.length === 0) return new MixedSearch(scenario, options);
  const spaces = own.map(
    (repro) => new Neighbourhood(scenario, repro, { seed: options.seed, stride: own.length, review }),
  );
  return { spaceAt: (index) => spaces[index % spaces.length] as SearchSpace };
}
