/** A wall-clock timeout for synchronous code. It interrupts even an infinite loop. */
import { Script } from 'node:vm';
import { withExemption, type Exemption } from '../../programs/wasi/go/untimed.ts';
import type { Activity, ActivityListener } from '../../programs/os/base/activity.ts';
import { durationText, SimulationError, type Scenario, type World } from '../../sim/index.ts';
import { Exit, ExitCode } from './exit-codes.ts';
import { followActivity, NEVER_YIELDS_MS } from './run-activity.ts';

class TimedOut extends SimulationError {}

/** Thrown for a run that was still making progress at its timeout. It is undecided. */
export class SlowRun extends Exit {}

/** The clock is read less often as a run goes on, but at least once in this many activities. */
const MAX_STRIDE = 1_024;

/** The current activity of a run, and about when it began. */
class LastActivity implements ActivityListener {
  activity: Activity = 'simulator';
  at = 0;
  private reads = 0;
  private untilRead = 0;

  begins(activity: Activity): void {
    this.activity = activity;
    if (--this.untilRead > 0) return;
    this.at = performance.now();
    this.untilRead = Math.min(MAX_STRIDE, ++this.reads >> 6);
  }
}

/** Node can only time out a `vm` script, so a script calls the function. */
const WORK = Symbol.for('orrery.work');
const script = new Script("globalThis[Symbol.for('orrery.work')]()");
/** The script's global object. It differs from `globalThis` if this module runs in its own context, as under Jest. */
const itsGlobal = new Script('globalThis').runInThisContext() as object;

/**
 * Runs `work` and returns its result. `name`, if given, prefixes the error message.
 * @throws SimulationError if it takes longer than `limit` milliseconds of wall-clock time, not counting Go builds.
 */
export function runWithTimeout<T>(limit: number, work: () => T, name?: string): T {
  // A script's timeout cannot be paused, so `work` is abandoned, and starts again when the untimed work is done.
  const results = new Map<string, () => unknown>();
  const wanted = new Map<string, () => unknown>();
  const exempt: Exemption = <R>(key: string, untimed: () => R): R => {
    const result = results.get(key);
    if (result !== undefined) return result() as R;
    wanted.set(key, untimed);
    throw new SimulationError('limit', 'the run waits for a build');
  };
  for (;;) {
    const result = settle(() => withExemption(exempt, () => runTimed(limit, work, name)));
    if (wanted.size === 0) return result();
    for (const [key, untimed] of wanted) results.set(key, settle(untimed));
    wanted.clear();
  }
}

/**
 * Like `runWithTimeout`, for work that runs a scenario.
 * @throws SlowRun at the timeout, unless a single handler or callback has taken most of the time.
 */
export function runScenarioWithTimeout<T>(
  limit: number,
  scenario: Scenario,
  work: (followed: Scenario) => T,
  name?: string,
): T {
  let cleanUps: World['cleanUps'][] = [];
  const last = new LastActivity();
  const build: Scenario['build'] = (context) => {
    const world = context.world as World;
    cleanUps = [...cleanUps.filter(({ length }) => length > 0), world.cleanUps];
    followActivity(world, last);
    last.begins('handler');
    return scenario.build(context);
  };
  try {
    return runWithTimeout(limit, () => work({ ...scenario, build }), name);
  } catch (error) {
    if (!(error instanceof TimedOut)) throw error;
    for (const cleanUp of cleanUps.flat().reverse()) cleanUp();
    const allowed = Math.max(limit / 2, last.activity === 'start-up' ? NEVER_YIELDS_MS : 0);
    if (last.activity !== 'simulator' && performance.now() - last.at > allowed) throw error;
    throw new SlowRun(ExitCode.undecided, error.message);
  }
}

/** Runs `work`, and returns a function that returns its result or throws its error. */
function settle<T>(work: () => T): () => T {
  try {
    const value = work();
    return () => value;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

function runTimed<T>(limit: number, work: () => T, name: string | undefined): T {
  Reflect.set(itsGlobal, WORK, work);
  try {
    return script.runInThisContext({ timeout: Math.ceil(limit) }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    const time = durationText(Math.ceil(limit) * 1_000);
    const who = name === undefined ? '' : `${name}: `;
    throw new TimedOut('limit', `${who}the run did not end within ${time}; use --timeout to allow more time`);
  } finally {
    Reflect.deleteProperty(itsGlobal, WORK);
  }
}
