/** Asks the programs of a run to record their calls. The command line loads this module for every scenario. */
import type { Micros, RunResult, Scenario, World } from '../../../sim/internal.ts';
import type { CallLog } from '../../../sim/trace/call-log.ts';

/** Limits the code that gets source lines, because capturing stacks takes most of the time. */
export interface StackFocus {
  /** No stack is captured after this time. */
  readonly until?: Micros;
}

/** `machines` sets `log` if it finds its world here. */
interface CallLogRequest {
  readonly focus?: StackFocus | undefined;
  log?: { finish(result: RunResult): CallLog };
}

export const callLogRequests: WeakMap<object, CallLogRequest> = new WeakMap();

/**
 * Adds `callLog` to the result of a scenario of programs. `play` must run the scenario that it gets with the option
 * `record`, which distinguishes its run from the pilot and baseline runs that it may need.
 */
export function withCallLog<T extends RunResult | undefined>(
  scenario: Scenario,
  play: (scenario: Scenario) => T,
  focus?: StackFocus,
): T {
  let request: CallLogRequest = {};
  let world: World | undefined;
  const result = play({
    ...scenario,
    build(context) {
      if ((context.world as World).keepsTrace) {
        world = context.world as World;
        callLogRequests.set(world, (request = { focus }));
      }
      return scenario.build(context);
    },
  });
  if (request.log === undefined || result === undefined) return result;
  const callLog = request.log.finish(result);
  return { ...result, callLog: world?.mask?.(callLog) ?? callLog };
}
