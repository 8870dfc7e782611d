/** Measures contestants in alternation (A B C A B C …), so that background load affects all of them equally. */

/** The result of a contestant that timed itself, such as an external program that excludes its start-up. */
export interface Timed {
  readonly units: number;
  readonly nanoseconds: number;
}

/** One of the implementations that are compared. It has its own state. */
export interface Contestant {
  /** Does one round of work. Returns the number of units (events, jobs or calls), and optionally its own timing. */
  run(): number | Timed;
}

/** The number of unmeasured rounds, in which code is compiled and tables grow. */
const WARM_UP = 2;

/** Returns the nanoseconds per unit: one list per contestant, with one value per round. */
export function contest(rounds: number, contestants: readonly Contestant[]): number[][] {
  const times: number[][] = contestants.map(() => []);
  for (let round = -WARM_UP; round < rounds; round++) {
    contestants.forEach((contestant, i) => {
      const from = performance.now();
      const done = contestant.run();
      const { units, nanoseconds } =
        typeof done === 'number' ? { units: done, nanoseconds: (performance.now() - from) * 1e6 } : done;
      if (round >= 0) times[i]?.push(nanoseconds / units);
    });
  }
  return times;
}
