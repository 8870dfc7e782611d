/** A test runner's fake timers replace the global function. */
const hostImmediate = globalThis.process?.getBuiltinModule?.('node:timers').setImmediate;

/**
 * Runs `work` in a new event-loop callback. A run with async nodes or programs cannot start inside a promise job, where test
 * runners call tests: use `await inOwnTurn(() => run(scenario, { seed: '1' }))`.
 */
export const inOwnTurn = <T>(work: () => T): Promise<T> =>
  new Promise((resolve, reject) => {
    (hostImmediate ?? setTimeout)(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error as Error);
      }
    });
  });
