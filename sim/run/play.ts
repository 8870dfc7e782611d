/** Boots the nodes of a run and handles its events. */
import { CheckError, SimulationError } from '../base/errors.ts';
import { guarded, isConfigOrInternalError, located } from '../base/guarded.ts';
import { s, type Micros } from '../base/time.ts';
import type { Injector } from '../faults/inject/injector.ts';
import { runUntil, type EngineStatistics } from '../kernel/engine.ts';
import type { Limits } from '../kernel/limits.ts';
import type { DirectedRun } from '../world/directed-run.ts';
import { currentEventText, currentNode, isEngineEvent, withEventContext } from '../world/event-text.ts';
import type { World } from '../world/world.ts';

interface PlayOptions {
  readonly end: Micros;
  readonly limits: Limits;
  readonly directed: DirectedRun | undefined;
  readonly withholds: boolean;
}

interface Played {
  readonly engine: EngineStatistics;
  /** The exception of an actor that has ended the run. */
  readonly thrown: SimulationError | undefined;
}

/** Handles every event until `end`, in time order or in the order that the director chooses. */
export function play(world: World, injector: Injector, { end, limits, directed, withholds }: PlayOptions): Played {
  let thrown: SimulationError | undefined;
  const where = (): string => currentEventText(world);
  // A ConfigError caused by an actor's own code is a failure of the run, like any other exception.
  const passes = (error: unknown): boolean => isConfigOrInternalError(error) && isEngineEvent(world);
  const abort = (error: unknown): void => {
    if (!isActorException(error, world)) throw error;
    thrown = error;
    world.queue.isClosed = true;
  };
  const dispatch = (): void => {
    try {
      if (withholds) world.dispatchWithholding();
      else world.dispatch();
    } catch (error) {
      abort(located(error, where, passes));
    }
  };
  directed?.begin();
  try {
    guarded('the nodes, booting', () => world.start());
  } catch (error) {
    abort(error);
    return { engine: { events: 0, reached: 0, mostAtOneInstant: 0 }, thrown };
  }
  injector.arm();
  const loop = (): EngineStatistics =>
    directed?.runUntil(end, limits, dispatch) ?? runWithOvertime(world, end, limits, dispatch);
  const engine = guarded(where, () => withEventContext(world, loop), passes);
  return { engine, thrown };
}

/** Continues after `end` until the exploration of a search has finished. */
function runWithOvertime(
  { queue, exploration }: World,
  end: Micros,
  limits: Limits,
  dispatch: () => void,
): EngineStatistics {
  let total = runUntil(queue, end, limits, dispatch);
  while (exploration.isRunning?.() === true && !queue.isClosed && queue.now < limits.maxTime) {
    const { events, reached, mostAtOneInstant } = runUntil(
      queue,
      Math.min(queue.now + s(1), limits.maxTime),
      limits,
      dispatch,
    );
    total = {
      events: total.events + events,
      reached,
      mostAtOneInstant: Math.max(total.mostAtOneInstant, mostAtOneInstant),
    };
  }
  // Checks take the time at which the queue was closed for the end of the run.
  if (total.reached > end) queue.isClosed = true;
  return total;
}

/** A program's own exceptions only end its process. One that leaves its machine is an error of the set-up. */
function isActorException(error: unknown, world: World): error is SimulationError {
  const node = currentNode(world);
  const isProgram = node?.actor.spec.process !== undefined && node.guard === undefined;
  return error instanceof SimulationError && error.rule === 'exception' && !(error instanceof CheckError) && !isProgram;
}
