/** A wall-clock timeout for synchronous code. It interrupts even an infinite loop. */
import { Script } from 'node:vm';
import { withExemption, type Exemption } from '../../programs/go/untimed.ts';
import { durationText, SimulationError } from '../../sim/index.ts';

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
    throw new SimulationError('limit', `${who}the run did not end within ${time}; use --timeout to allow more time`);
  } finally {
    Reflect.deleteProperty(itsGlobal, WORK);
  }
}
