/** A promise that fails the test run unless it is awaited, so that a test cannot pass because of a missing `await`. */
import { builtIn, isInOwnTurn } from '../sim/async/host-process.ts';
import { inOwnTurn } from '../sim/index.ts';

/**
 * Returns the promise of `work`, which runs in a turn of its own once the promise is awaited. If that has not happened when the
 * pending promise jobs have run, `neglected` becomes an uncaught exception, for which every test runner fails.
 *
 * It is no instance of `Promise`, because `await` would not call the `then` of one.
 */
export function mustAwait(work: () => void, neglected: Error): Promise<void> {
  let started: Promise<void> | undefined;
  const start = (): Promise<void> => (started ??= inOwnTurn(work));
  let isReported = false;
  // Jest's fake timers replace only the `nextTick` of its copy of `process`.
  const schedule = (): void => void Promise.resolve().then(() => builtIn('node:process').nextTick(check));
  const isDecided = (): boolean => started !== undefined || isReported;
  function check(): void {
    if (isDecided()) return;
    // A later call of `isInOwnTurn` runs this tick early, before the remaining promise jobs.
    if (!isInOwnTurn()) return schedule();
    if (isDecided()) return;
    isReported = true;
    throw neglected;
  }
  schedule();
  // Other fake timers can replace the real `nextTick`.
  void inOwnTurn(check);
  return {
    // oxlint-disable-next-line unicorn/no-thenable
    then: (fulfilled, rejected) => start().then(fulfilled, rejected),
    catch: (rejected) => start().catch(rejected),
    finally: (settled) => start().finally(settled),
    [Symbol.toStringTag]: 'Promise',
  };
}
