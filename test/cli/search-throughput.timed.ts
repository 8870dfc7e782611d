/**
 * Reports how much faster a search is with two workers than with one. The target is 1.7 times.
 *
 * Wall-clock speed is meaningless on a shared machine, so this measures the CPU time that a search uses outside its
 * workers. On w idle cores, a search is w · W / (W + rest) times as fast as one worker, where W is the workers' time
 * and rest is that of the main thread and V8's helpers. The wall-clock ratio is also reported, for the rounds in which
 * both searches got the cores that they requested.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from '@jest/globals';
import { reportTiming } from '../support/report-timing.ts';
import { testIfPresent } from '../support/shared.ts';
import { makeFolder } from '../support/folders.ts';

const POOL = resolve('dist/bench/search-pool.js');

interface Turn {
  /** The schedules per wall-clock second. `cores` is the number of cores that the process received. */
  readonly rate: number;
  readonly cores: number;
  /** The CPU time of the workers, in milliseconds per schedule. `rest` is that of all other threads. */
  readonly workers: number;
  readonly rest: number;
}

/** This runs in a separate process, because it needs the built pool and measures its threads. */
const MEASURE = `
import { readdirSync, readFileSync } from 'node:fs';
const [pool, name, profile] = process.argv.slice(2);
const { SearchPool } = await import(pool);
const threads = () => new Map(readdirSync('/proc/self/task').map((id) =>
  [id, Number(readFileSync('/proc/self/task/' + id + '/schedstat', 'utf8').split(' ')[0]) / 1e6]));
async function measured(count) {
  const stop = new Int32Array(new SharedArrayBuffer(4));
  const before = threads();
  const pool = new SearchPool({ scenario: name, seed: 'rate', params: {}, profiles: [profile], strategy: 'random', stop: stop.buffer }, count);
  let next = 0;
  const run = async (schedules) => {
    const end = next + schedules;
    const feed = async () => { while (next < end) await pool.schedules([next++, next++, next++, next++]); };
    await Promise.all(Array.from({ length: 2 * count }, feed));
  };
  await run(150 * count);
  const own = [...threads().keys()].filter((id) => !before.has(id));
  const turn = async (schedules) => {
    const [from, busy] = [performance.now(), threads()];
    await run(schedules);
    const [took, now] = [performance.now() - from, threads()];
    let [workers, rest] = [0, 0];
    for (const [id, at] of now) {
      const spent = at - (busy.get(id) ?? 0);
      if (own.includes(id)) workers += spent; else rest += spent;
    }
    return { rate: 1000 * schedules / took, cores: (workers + rest) / took, workers: workers / schedules, rest: rest / schedules };
  };
  return { turn, pool };
}
const [one, two] = [await measured(1), await measured(2)];
const turns = [];
for (let i = 0; i < 5; i++) turns.push([await one.turn(100), await two.turn(200)]);
await one.pool.end();
await two.pool.end();
console.log(JSON.stringify(turns));
`;

function turnsOf(scenario: string, profile: string): readonly (readonly [Turn, Turn])[] {
  const folder = makeFolder('rate');
  writeFileSync(join(folder, 'measure.mjs'), MEASURE);
  const args = [join(folder, 'measure.mjs'), pathToFileURL(POOL).href, scenario, profile];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as [Turn, Turn][];
}

const median = (values: readonly number[]): number => values.toSorted((x, y) => x - y)[values.length >> 1] as number;

/** `clock` is undefined when the machine was too busy. */
function speedUps(
  scenario: string,
  profile: string,
): { readonly possible: number; readonly clock: number | undefined } {
  const turns = turnsOf(scenario, profile);
  const possible = median(turns.map(([, { workers, rest }]) => (2 * workers) / (workers + rest)));
  const fair = turns.filter(([a, b]) => a.cores > 0.95 && b.cores > 1.9);
  const clock = fair.length === 0 ? undefined : median(fair.map(([a, b]) => b.rate / a.rate));
  return { possible, clock };
}

const LEAST = 1.7;

// Per-thread CPU times are only available on Linux.
testIfPresent('/proc/self/task').each([
  ['lease-drift-fenced', 'clocks'],
  ['lost-message-fsync', 'crashes'],
])('%s: speed-up of two workers over one', (scenario, profile) => {
  if (!existsSync(POOL)) throw new Error(`${POOL} is not there: npm run build makes it`);
  const { possible, clock } = speedUps(scenario, profile);
  expect(possible).not.toBeNaN();
  reportTiming(`${scenario}, two workers by CPU time`, possible, 'times one', { min: LEAST });
  if (clock !== undefined) reportTiming(`${scenario}, two workers by wall clock`, clock, 'times one', { min: LEAST });
});
