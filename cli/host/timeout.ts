/** A wall-clock timeout for synchronous code. It interrupts even an infinite loop. */
import { Script } from 'node:vm';
import { durationText, SimulationError } from '../../sim/index.ts';

/** Node can only time out a `vm` script, so a script calls the function. */
const WORK = Symbol.for('orrery.work');
const script = new Script("globalThis[Symbol.for('orrery.work')]()");
/** The script's global object. It differs from `globalThis` if this module runs in its own context, as under Jest. */
const itsGlobal = new Script('globalThis').runInThisContext() as object;

/**
 * Runs `work` and returns its result. `name`, if given, prefixes the error message.
 * @throws SimulationError if it takes longer than `limit` milliseconds of wall-clock time.
 */
export function runWithTimeout<T>(limit: number, work: () => T, name?: string): T {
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
