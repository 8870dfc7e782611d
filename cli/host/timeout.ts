/** A limit for code that does not return: the host stops it where it is, whatever it does. */
import { Script } from 'node:vm';
import { durationText, SimulationError } from '../../sim/index.ts';

/** Only what a script does can be stopped, so a script does the work. */
const WORK = Symbol.for('orrery.work');
const script = new Script("globalThis[Symbol.for('orrery.work')]()");
/** That of the script, which is another one where this module itself runs in a context of its own, as under Jest. */
const itsGlobal = new Script('globalThis').runInThisContext() as object;

/** What `work` gives. Throws SimulationError when it takes longer than `limit`, ms of host time; `name`: whose run it is, where nobody else says so. */
export function within<T>(limit: number, work: () => T, name?: string): T {
  Reflect.set(itsGlobal, WORK, work);
  try {
    return script.runInThisContext({ timeout: Math.ceil(limit) }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    const time = durationText(Math.ceil(limit) * 1_000);
    const who = name === undefined ? '' : `${name}: `;
    throw new SimulationError('limit', `${who}the run did not end within ${time}; --limit gives it another time`);
  } finally {
    Reflect.deleteProperty(itsGlobal, WORK);
  }
}
