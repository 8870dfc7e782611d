/**
 * A pilot run chooses faults while it watches the steps of nodes. Its result is an ordinary fault schedule, with
 * which `run` repeats it exactly.
 */
import { ConfigError } from '../base/errors.ts';
import { declaredLength, runLength } from '../base/run-seed.ts';
import type { Micros } from '../base/time.ts';
import { CheckRunner } from '../check/core/check-runner.ts';
import type { Check } from '../check/core/check.ts';
import type { Fault } from '../faults/core/fault.ts';
import { LiveFaults } from '../faults/inject/live-faults.ts';
import { slicesUntil, type Slices } from '../kernel/engine.ts';
import { limitsFrom, type Limits } from '../kernel/limits.ts';
import { MistakeError } from '../world/guards/mistakes.ts';
import { StepWatcher, type NodeStep } from '../world/recording/steps.ts';
import type { World } from '../world/world.ts';
import { hangGuardOf, type HangGuard } from './hangs/hang-guard.ts';
import { isHang } from './hangs/known-hangs.ts';
import { varyTiming, worldOf } from './world-of.ts';
import { readParams } from './params.ts';
import type { RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';

export interface Pilot {
  /** The time after which nothing more needs to be watched. */
  readonly until: Micros;
  /** Set to end the run early. */
  readonly isDone?: boolean;
  /** Set if its faults gain messages while they are active, so that they are known only when it is done. */
  readonly hasOpenLists?: boolean;
  /** Called after boot, before the first step is reported. */
  begin?(live: LiveFaults, world: World): void;
  step(step: NodeStep, live: LiveFaults): void;
  /** Called when nothing more happens before `next`. Returns true if it has added a fault. */
  idle?(next: Micros, live: LiveFaults): boolean;
  /** Called just before a fault starts, or ends early. */
  beforeFault?(world: World): void;
}

interface Evaluation {
  /** Called before each event. */
  count(): void;
  /** Called when the pilot is done. Handles the remaining events, and returns the function that evaluates the checks. */
  finish(live: LiveFaults, limits: Limits, guard: HangGuard): Slices<Conclusion> | undefined;
}

/** It runs outside the slices, because a check may take any time. */
export type Conclusion = (() => void) | undefined;

/** Begins the checks of a pilot run, before boot. */
export type PilotChecks = (
  world: World,
  checks: readonly Check[],
  end: Micros,
  built: object,
) => Evaluation | undefined;

/** Thrown to leave the event loop. */
const DONE = new Error('the pilot is done');

/**
 * Runs a scenario, and returns the faults that the pilot has added. If the simulated system throws or hangs,
 * it returns the faults so far, so that the run with them reports the error.
 */
export function pilotRun(
  scenario: Scenario,
  options: Omit<RunOptions, 'faults'>,
  pilot: Pilot,
  changed?: (faults: readonly Fault[]) => void,
  beginChecks: PilotChecks = watchCoverage,
): readonly Fault[] {
  const limits = limitsFrom({ ...scenario.limits, ...options.limits });
  const params = readParams(scenario.params, options.params);
  const world = worldOf({ ...options, traffic: false }, undefined, limits);
  // Emptying the array after each event would free its storage.
  const steps: NodeStep[] = [];
  let waiting = 0;
  let live: LiveFaults | undefined;
  let isPilotActing = false;
  try {
    world.steps = new StepWatcher(world, (step) => void (steps[waiting++] = step));
    const { end, duration } = runLength(options.seed, scenario.duration(params));
    world.freedoms.duration = declaredLength(options.seed, end);
    const built = scenario.build({ world, params, duration });
    const context = { ...(built as object), params, duration };
    const checks = scenario.checks(context);
    varyTiming(world, options, checks);
    const evaluation = beginChecks(world, checks, end, context);
    const { redraw } = options;
    if (redraw !== undefined) world.at(redraw.at, { fire: () => world.redraw(redraw.salt) });
    const guard = hangGuardOf(world, { scenario, seed: options.seed, params, limits });
    const until = Math.min(end, pilot.until);
    const dispatch = (): void => {
      evaluation?.count();
      if (options.operations === undefined) world.dispatch();
      else world.dispatchWithholding();
    };
    const react = (faults: LiveFaults): void => {
      for (;;) {
        isPilotActing = true;
        for (let i = 0; i < waiting; i++) pilot.step(steps[i] as NodeStep, faults);
        waiting = 0;
        isPilotActing = false;
        if (pilot.isDone === true) throw DONE;
        while (!faults.popUntil(until)) if (!pilot.idle?.(world.queue.peekTime(), faults)) return;
        pilot.beforeFault?.(world);
        guard.isSliceOver?.();
        dispatch();
      }
    };
    const begin = (): Slices<unknown> => {
      const faults = (live = new LiveFaults(world, changed));
      isPilotActing = true;
      pilot.begin?.(faults, world);
      react(faults);
      const step = (): void => {
        dispatch();
        react(faults);
      };
      return slicesUntil(world.queue, until, limits, step, guard.isSliceOver);
    };
    const conclude = guard.run(slicesOf(guard, begin, () => evaluation?.finish(live as LiveFaults, limits, guard)));
    conclude?.();
  } catch (error) {
    // The run with the pilot's faults finds the line of a mistake.
    const isOfSetUp = error instanceof ConfigError && !(error instanceof MistakeError) && world.guards.hasAsyncNodes;
    if ((isPilotActing && !isHang(error)) || isOfSetUp) throw error;
  } finally {
    for (const cleanUp of world.cleanUps.splice(0).reverse()) cleanUp();
  }
  return live?.faults ?? [];
}

/** All phases share their slices, so that a short run needs only one. */
function* slicesOf(
  guard: HangGuard,
  begin: () => Slices<unknown>,
  finish: () => Slices<Conclusion> | undefined,
): Slices<Conclusion> {
  yield* guard.boot();
  try {
    yield* begin();
  } catch (error) {
    if (error !== DONE) throw error;
  }
  const rest = finish();
  return rest && (yield* rest);
}

/** Evaluates only the `sometimes` checks. */
const watchCoverage: PilotChecks = (world, checks, end) => {
  const span = { end, healedAt: undefined, recoveryFrom: undefined, firstFaultAt: undefined, faults: [] };
  const coverage = checks.filter(({ kind }) => kind === 'sometimes');
  void new CheckRunner(
    world,
    span,
    coverage.map((check) => reportingCoverage(world, check)),
  );
  return undefined;
};

/** Makes a `sometimes` check report the step in which it is first met. Until then, it is evaluated inside `around`. */
export const reportingCoverage = (world: World, check: Check, around = (act: () => void): void => act()): Check => ({
  ...check,
  begin(view) {
    const run = check.begin(view);
    let isMet = false;
    return {
      finish: () => run.finish(),
      disturbed: () => around(() => run.disturbed?.()),
      ...(run.withoutFaults && { withoutFaults: run.withoutFaults.bind(run) }),
      handled(node): void {
        if (isMet || world.steps === undefined) return run.handled?.(node);
        around(() => {
          run.handled?.(node);
          isMet = run.isMet?.() === true;
        });
        if (isMet) world.steps.note(world.named(node.id), 'reaches', check.name);
      },
    };
  },
});
