const hostImmediate = setImmediate;

/**
 * Runs `work` in a new event-loop callback. A run with programs cannot start directly after an `await`, so use
 * `await inOwnTurn(() => run(scenario, { seed: '1' }))`.
 */
export const inOwnTurn = <T>(work: () => T): Promise<T> =>
  new Promise((resolve, reject) => {
    hostImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error as Error);
      }
    });
  });
