/** Lets a caller act between the events of a run, without changing them. */
import type { Check, CheckRun, Scenario, World } from '../../sim/internal.ts';
import { withOwnBaseline } from '../../sim/run/shared-baseline.ts';

export interface Follower {
  /** Called before the nodes boot. */
  start?(world: World): void;
  /** Called instead of handling each event. It must call `dispatch`. */
  event(world: World, dispatch: () => void): void;
  /** Called when a check begins. */
  check?(check: Check, run: CheckRun): void;
  /** Called after the last event, before each check is evaluated. */
  end?(world: World): void;
}

/** Returns a scenario whose runs call `follower`. Their checks never repeat the run without faults, so verdicts can differ. */
export function followed(scenario: Scenario, follower: Follower): Scenario {
  let world: World;
  const follow = (check: Check): Check => ({
    ...check,
    begin(view) {
      const run = check.begin(view);
      const finish = run.finish.bind(run);
      follower.check?.(check, run);
      return {
        ...(run.handled && { handled: run.handled.bind(run) }),
        ...(run.disturbed && { disturbed: run.disturbed.bind(run) }),
        finish() {
          follower.end?.(world);
          return finish();
        },
      };
    },
  });
  return {
    ...withOwnBaseline(scenario),
    build(context) {
      const built = scenario.build(context);
      // A check has asked for this run, to see whether an operation ends later.
      if ((context.world as World).exploration.isRunning !== undefined) return built;
      const own = (world = context.world as World);
      const bootEach = own.bootEach.bind(own);
      const dispatch = own.dispatch.bind(own);
      // With an observer, a run of async nodes is not repeated.
      own.guards.asyncObserver ??= {};
      own.dispatch = () => follower.event(own, dispatch);
      own.bootEach = () => {
        follower.start?.(own);
        return bootEach();
      };
      return built;
    },
    checks: (context) => scenario.checks(context).map(follow),
  };
}
