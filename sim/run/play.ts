/** Boots the nodes of a run and handles its events. */
import { CheckError, SimulationError } from '../base/errors.ts';
import { isConfigOrInternalError, located } from '../base/guarded.ts';
import { s, type Micros } from '../base/time.ts';
import type { Injector } from '../faults/inject/injector.ts';
import { slicesUntil, type EngineStatistics, type Slices } from '../kernel/engine.ts';
import type { Limits } from '../kernel/limits.ts';
import type { DirectedRun } from '../world/directed/directed-run.ts';
import { currentEventText, currentNode, isEngineEvent, withEventContext } from '../world/recording/event-text.ts';
import type { World } from '../world/world.ts';
import type { HangGuard } from './hangs/hang-guard.ts';

interface PlayOptions {
  readonly end: Micros;
  readonly limits: Limits;
  readonly directed: DirectedRun | undefined;
  readonly withholds: boolean;
  readonly guard: HangGuard;
}

interface Played {
  readonly engine: EngineStatistics;
  /** The exception of an actor that has ended the run. */
  readonly thrown: SimulationError | undefined;
}

/** Handles every event until `end`, in time order or in the order that the director chooses. */
export function play(world: World, injector: Injector, options: PlayOptions): Played {
  const { directed, withholds, guard } = options;
  const { probe } = world.guards;
  let thrown: SimulationError | undefined;
  const where = (): string => currentEventText(world);
  // A ConfigError caused by an actor's own code is a failure of the run, like any other exception.
  const passes = (error: unknown): boolean => isConfigOrInternalError(error) && isEngineEvent(world);
  const locate = (error: unknown): unknown => located(error, where, passes);
  const abort = (error: unknown): void => {
    if (!isActorException(error, world)) throw error;
    thrown = error;
    world.finalChecks = undefined;
    world.queue.isClosed = true;
  };
  const dispatch = (): void => {
    try {
      if (probe !== undefined) probe.enter(currentNode(world));
      if (withholds) world.dispatchWithholding();
      else world.dispatch();
    } catch (error) {
      abort(locate(error));
    }
  };
  directed?.begin();
  const engine = withEventContext(world, () =>
    guard.run(slicesOf(world, injector, options, { dispatch, abort, locate })),
  );
  return { engine, thrown };
}

interface Handlers {
  dispatch(this: void): void;
  /** Ends the run with an actor's exception, and throws any other error. */
  abort(this: void, error: unknown): void;
  /** Adds the current event to an exception. */
  locate(this: void, error: unknown): unknown;
}

/** The boot and the events share their slices, so that a short run needs only one. */
function* slicesOf(
  world: World,
  injector: Injector,
  options: PlayOptions,
  handlers: Handlers,
): Slices<EngineStatistics> {
  const { end, limits, directed, guard } = options;
  const { dispatch, abort, locate } = handlers;
  try {
    yield* guard.boot();
  } catch (error) {
    abort(located(error, 'the nodes, booting', isConfigOrInternalError));
    return { events: 0, reached: 0, mostAtOneInstant: 0 };
  }
  injector.arm();
  try {
    if (directed !== undefined) return yield* directed.slicesUntil(end, limits, dispatch, guard.isSliceOver);
    return yield* slicesWithOvertime(world, options, dispatch);
  } catch (error) {
    throw locate(error);
  }
}

function* slicesWithOvertime(world: World, options: PlayOptions, dispatch: () => void): Slices<EngineStatistics> {
  const { end, limits, guard } = options;
  const usual = yield* slicesUntil(world.queue, end, limits, dispatch, guard.isSliceOver);
  const total = sumOf(usual, yield* overtime(world, options, dispatch));
  // Checks take the time at which the queue was closed for the end of the run.
  if (total.reached > end) world.queue.isClosed = true;
  return total;
}

const sumOf = (earlier: EngineStatistics, later: EngineStatistics): EngineStatistics => ({
  events: earlier.events + later.events,
  reached: Math.max(earlier.reached, later.reached),
  mostAtOneInstant: Math.max(earlier.mostAtOneInstant, later.mostAtOneInstant),
});

/** Continues after the end, until the exploration of a search or the pending operations have finished. */
export function* overtime(
  { queue, exploration }: World,
  { limits, guard }: Pick<PlayOptions, 'limits' | 'guard'>,
  dispatch: () => void,
): Slices<EngineStatistics> {
  let total: EngineStatistics = { events: 0, reached: 0, mostAtOneInstant: 0 };
  while (exploration.isRunning?.() === true && !queue.isClosed && queue.now < limits.maxTime) {
    const next = Math.max(queue.now + s(1), queue.size > 0 ? queue.peekTime() : 0);
    total = sumOf(
      total,
      yield* slicesUntil(queue, Math.min(next, limits.maxTime), limits, dispatch, guard.isSliceOver),
    );
  }
  return total;
}

/** A program's own exceptions only end its process. One that leaves its machine is an error of the set-up. */
function isActorException(error: unknown, world: World): error is SimulationError {
  const node = currentNode(world);
  const isProgram = node?.actor.spec.process !== undefined && node.guard === undefined;
  return error instanceof SimulationError && error.rule === 'exception' && !(error instanceof CheckError) && !isProgram;
}
