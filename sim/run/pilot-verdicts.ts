/**
 * Evaluates the checks in a pilot run, so that its schedule need not run again.
 *
 * A check may read the times of all faults at any moment, but a pilot knows them only after its last choice. There is a
 * result only if every check has seen exactly what it would see in the plain run with the final schedule.
 */
import type { Micros } from '../base/time.ts';
import { checksUnder } from '../check/core/applicability.ts';
import { CheckRunner, type RunSpan } from '../check/core/check-runner.ts';
import type { Check } from '../check/core/check.ts';
import { validateChecks } from '../check/core/validation.ts';
import { steadyStateRules } from '../check/steady-state/steady-state.ts';
import type { Fault } from '../faults/core/fault.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import type { LiveFaults } from '../faults/inject/live-faults.ts';
import { slicesUntil, type EngineStatistics, type Slices } from '../kernel/engine.ts';
import type { Limits } from '../kernel/limits.ts';
import type { World } from '../world/world.ts';
import { runsInSearch } from './audit.ts';
import { confirmResult } from './continuation.ts';
import type { HangGuard } from './hangs/hang-guard.ts';
import { HistoryReaders } from './history-readers.ts';
import { pilotRun, reportingCoverage, type Conclusion, type Pilot, type PilotChecks } from './pilot.ts';
import { RequiredRecovery } from './required-recovery.ts';
import type { RunResult } from './result.ts';
import { runForCheck } from './run.ts';
import { evaluate, spanOf } from './simulate.ts';
import type { Scenario } from './scenario.ts';

/** The times of faults that are still being chosen. */
class OpenSpan implements RunSpan {
  readonly end: Micros;
  /** Set once the faults cannot change. */
  private final: RunSpan | undefined;
  /** The last time at which a check was told that the faults have not healed. */
  private unhealedAt: Micros = -1;
  private wasReadEarly = false;
  private readonly now: () => Micros;
  private readonly settled: () => RunSpan | undefined;

  constructor(end: Micros, now: () => Micros, settled: () => RunSpan | undefined) {
    this.end = end;
    this.now = now;
    this.settled = settled;
  }

  get healedAt(): Micros | undefined {
    return this.read()?.healedAt;
  }

  get recoveryFrom(): Micros | undefined {
    return this.read()?.recoveryFrom;
  }

  get firstFaultAt(): Micros | undefined {
    return this.read()?.firstFaultAt;
  }

  get faults(): RunSpan['faults'] {
    return this.read()?.faults ?? [];
  }

  expectsFaults(): boolean {
    if ((this.final ?? this.settled()) !== undefined) return false;
    this.unhealedAt = this.now();
    return true;
  }

  /** Fixes the times, and returns whether all earlier answers agree with them. */
  close(final: RunSpan): boolean {
    this.final = final;
    return !this.wasReadEarly && this.unhealedAt < (final.healedAt ?? Infinity);
  }

  private read(): RunSpan | undefined {
    const known = this.final ?? this.settled();
    if (known === undefined) this.wasReadEarly = true;
    return known;
  }
}

/** The engine's statistics, including the events of faults that wait outside its queue. */
class EventCounts {
  private readonly world: World;
  private events = 0;
  private instant: Micros = -1;
  private atInstant = 0;
  private mostAtOneInstant = 0;

  constructor(world: World) {
    this.world = world;
  }

  count(): void {
    const { now } = this.world;
    this.events++;
    this.atInstant = now === this.instant ? this.atInstant + 1 : 1;
    this.instant = now;
    if (this.atInstant > this.mostAtOneInstant) this.mostAtOneInstant = this.atInstant;
  }

  /** Handles the remaining events without watching steps. Returns undefined if the whole run exceeds a limit. */
  *runToEnd(live: LiveFaults, end: Micros, limits: Limits, guard: HangGuard): Slices<EngineStatistics | undefined> {
    const { world } = this;
    world.steps = undefined;
    const dispatch = (): void => {
      this.count();
      world.dispatch();
      while (live.popUntil(end)) {
        guard.isSliceOver?.();
        this.count();
        world.dispatch();
      }
    };
    if (live.popUntil(end)) dispatch();
    const { reached } = yield* slicesUntil(world.queue, end, limits, dispatch, guard.isSliceOver);
    const { events, mostAtOneInstant } = this;
    const isWithin = events <= limits.maxEvents && mostAtOneInstant <= limits.maxEventsAtOneInstant;
    return isWithin ? { events, reached, mostAtOneInstant } : undefined;
  }
}

/** A generator function that is created for each run would keep its world alive through its prototype. */
function* concluding(
  rest: Slices<EngineStatistics | undefined>,
  conclude: (engine: EngineStatistics) => void,
): Slices<Conclusion> {
  const engine = yield* rest;
  return engine && (() => conclude(engine));
}

export interface PilotVerdicts {
  readonly faults: FaultSchedule;
  /** Absent if only a plain run can give it. */
  readonly result?: RunResult;
}

/**
 * Does a pilot run, and continues it to the end if `complete` returns the pilot's faults unchanged. Returns undefined if the
 * system or a check throws before the pilot is done.
 */
export function evaluatedPilotRun(
  scenario: Scenario,
  options: { readonly seed: string; readonly params: RunResult['params'] },
  pilot: Pilot & { readonly most: number },
  complete: (faults: FaultSchedule) => FaultSchedule,
  changed?: (faults: readonly Fault[]) => void,
): PilotVerdicts | undefined {
  let verdicts: PilotVerdicts | undefined;
  let chosen: readonly Fault[] = [];
  let whenFull: RunSpan | undefined;
  const evaluating: PilotChecks = (world, given, end, built) => {
    const declared = validateChecks(given, `scenario ${scenario.name}: checks`);
    const own = checksUnder(declared, world.conditions);
    // Coverage checks steer the pilot, so they must see what they see in a pilot run without verdicts.
    let isSteering = false;
    const steer = (act: () => void): void => {
      isSteering = true;
      act();
      isSteering = false;
    };
    const settled = (): RunSpan | undefined => {
      if (isSteering || chosen.length < pilot.most) return undefined;
      whenFull ??= spanOf(
        chosen.toSorted((a, b) => a.at - b.at),
        end,
      );
      return world.now >= (whenFull.healedAt ?? Infinity) ? whenFull : undefined;
    };
    const span = new OpenSpan(end, () => world.now, settled);
    const watching = (check: Check): Check =>
      check.kind === 'sometimes' ? reportingCoverage(world, check, steer) : check;
    const board = new CheckRunner(world, span, own.map(watching), steadyStateRules(scenario.steadyState?.(built)));
    const audits = (scenario.audits?.(built) ?? []).filter(runsInSearch).map((audit) => audit.begin(board.view));
    const counts = new EventCounts(world);
    const finish = (live: LiveFaults, limits: Limits, guard: HangGuard): Slices<Conclusion> | undefined => {
      // Constructors have validated these faults, and a storm has many.
      const planned = chosen.toSorted((a, b) => a.at - b.at);
      const faults = complete(planned);
      verdicts = { faults };
      const isKept = planned.length === faults.length && planned.every((fault, i) => fault === faults[i]);
      if (planned.length === 0 || !isKept || !span.close(spanOf(planned, end))) return;
      changed?.(planned);
      const healed = span.healedAt;
      const recovery = new RequiredRecovery(scenario, world, own, healed, end);
      const { checks } = recovery;
      for (const check of checks.slice(own.length)) board.add(check);
      world.finalChecks = board;
      const readers = new HistoryReaders(world, board.view);
      const ended = { planned, injector: live.injector, healed, recovery, readers, declared, checks, board, audits };
      return concluding(counts.runToEnd(live, end, limits, guard), (engine) => {
        const plain = { ...ended, engine, params: options.params, isBaseline: false, hasOwnFaults: () => false };
        world.mayContinue = planned.every(({ at }) => at < end);
        const result = evaluate(scenario, world, options, { ...plain, run: runForCheck });
        if (confirmResult(world, limits, guard)) verdicts = { faults, result };
      });
    };
    return { count: () => counts.count(), finish };
  };
  const follow = (faults: readonly Fault[]): void => {
    chosen = faults;
    whenFull = undefined;
    changed?.(faults);
  };
  pilotRun(scenario, options, pilot, follow, evaluating);
  return verdicts;
}
