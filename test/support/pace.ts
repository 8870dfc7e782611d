/**
 * Estimates the machine's current speed. A shared machine can be half as fast for an hour without any visible load, so
 * timings are scaled by a fixed workload that is measured just before.
 */

/**
 * The CPU time of the workload at normal speed, in milliseconds. It is calibrated against the gossip test in
 * hour.timed.ts, which then takes 8 s.
 */
const USUAL = 60;

/** A workload of objects, strings, maps and a sort that exceeds the CPU cache. */
function work(): number {
  const byName = new Map<string, { readonly at: number; readonly seen: number[] }>();
  let state = 1;
  for (let i = 0; i < 120_000; i++) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    const name = `k${state % 40_000}`;
    const known = byName.get(name);
    if (known === undefined) byName.set(name, { at: i, seen: [state] });
    else known.seen.push(state);
  }
  const rows = [...byName.values()].sort((a, b) => (a.seen[0] as number) - (b.seen[0] as number));
  return rows.reduce((sum, { at, seen }) => (sum + at * seen.length) % 1_000_003, 0);
}

/** Returns the CPU time of this process in milliseconds. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Returns the current slowdown factor, which is at least 1. */
export function pace(): number {
  let best = Infinity;
  for (let round = 0; round < 5; round++) {
    const begin = cpuTime();
    if (work() < 0) throw new Error('never');
    best = Math.min(best, cpuTime() - begin);
  }
  return Math.max(1, best / USUAL);
}
