/**
 * Measures random search schedules per processor second on ten bundled scenarios, optionally beside another build.
 *
 * A schedule costs its generation, the run with all checks, and its coverage. Both builds are loaded from their `dist`
 * folders, take turns schedule by schedule, and must produce equal digests.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { sum } from '../../sim/base/collections.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import type * as Engine from '../../sim/index.ts';
import type { FaultSchedule, NemesisProfile, RunResult, Scenario } from '../../sim/index.ts';
import { ENGINE_BUNDLE, type Row, type Scale, type ScheduleLine } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';

/** Correct designs from ten families. */
const SCENARIOS = [
  'raft-partition',
  'stale-read-write-back',
  'write-skew-serializable',
  'torn-page-protected',
  'kafka-acks-all',
  'cache-race-leases',
  'double-charge-idempotency-keys',
  'retry-storm-budgeted',
  'dual-write-outbox',
  'stale-shard-map-fenced',
];

/** The name of these rows as a group. */
export const SCHEDULES = 'schedules';

const SEED = 'bench';
/** A round ends with the schedule that reaches this many events, so every machine runs the same schedules. */
const ROUND_EVENTS = 50_000;
/** The number of unmeasured rounds, in which V8 does most of its optimisation. */
const WARM_UP = 7;

/** One build's search of one scenario. Schedule k uses the scenario's profiles in rotation, as `orrery search` does. */
export interface Searcher {
  generate(k: number): FaultSchedule;
  run(k: number, faults: FaultSchedule): Pick<RunResult, 'digest' | 'engine'>;
}

async function searcherIn(folder: string, name: string): Promise<Searcher> {
  const load = (path: string): Promise<unknown> => import(pathToFileURL(join(folder, path)).href);
  const { nemesisOf, run, coverageOf } = (await load(ENGINE_BUNDLE)) as typeof Engine;
  const { bundledScenarios } = (await load('dist/scenarios/index.js')) as { bundledScenarios: readonly Scenario[] };
  const scenario = bundledScenarios.find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`the build in ${folder} has no scenario ${name}`);
  const { profiles, draw } = nemesisOf(scenario);
  return {
    generate: (k) => draw(profiles[k % profiles.length] as NemesisProfile, SEED, k),
    run(k, faults) {
      const result = run(scenario, { seed: `${SEED}/${k}`, faults });
      coverageOf(result);
      return result;
    },
  };
}

function processorSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

interface Round {
  schedules: number;
  events: number;
  /** The processor time of each build. */
  readonly seconds: number[];
}

/** Runs schedules from number `first` until they have had `events` events. */
function round(builds: readonly Searcher[], first: number, events: number, clock: () => number): Round {
  const done: Round = { schedules: 0, events: 0, seconds: builds.map(() => 0) };
  while (done.events < events) {
    const k = first + done.schedules++;
    const inTurn = <T>(act: (build: Searcher) => T): [T, T?] => {
      const results: T[] = [];
      for (let turn = 0; turn < builds.length; turn++) {
        const i = (k + turn) % builds.length;
        const from = clock();
        results[i] = act(builds[i] as Searcher);
        done.seconds[i] = (done.seconds[i] as number) + clock() - from;
      }
      return results as [T, T?];
    };
    // Builds may generate different schedules. Both run the other build's, which this one can still read.
    const [own, faults = own] = inTurn((build) => build.generate(k));
    const [ours, theirs = ours] = inTurn((build) => build.run(k, faults));
    if (ours.digest !== theirs.digest)
      throw new Error(`schedule ${k} has the digest ${ours.digest} in this build and ${theirs.digest} in the other`);
    done.events += ours.engine.events;
  }
  return done;
}

/**
 * Measures this build, and the other one if there are two. `clock` returns seconds.
 * @throws Error if their digests differ.
 */
export function scheduleLine(
  scenario: string,
  builds: readonly Searcher[],
  { rounds, size }: Scale,
  clock: () => number = processorSeconds,
): ScheduleLine {
  const all: Round[] = [];
  const schedulesOf = (some: readonly Round[]): number => sum(some.map(({ schedules }) => schedules));
  for (let i = -Math.ceil(WARM_UP * size); i < rounds; i++)
    all.push(round(builds, schedulesOf(all), ROUND_EVENTS * size, clock));
  const measured = all.slice(-rounds);
  const schedules = schedulesOf(measured);
  const [ours = [], theirs] = builds.map((_, i) => measured.map(({ seconds }) => seconds[i] as number));
  const events = sum(measured.map((one) => one.events));
  const line = { table: 'schedules', scenario, schedules, events, rate: schedules / sum(ours) } as const;
  if (theirs === undefined) return line;
  const ratios = spreadOf(perRound(ours, theirs, (x, y) => y / x));
  return { ...line, other: { rate: schedules / sum(theirs), ratios } };
}

export const schedules: readonly Row[] = SCENARIOS.map((name) => ({
  name: `${SCHEDULES}-${name}`,
  group: SCHEDULES,
  // These are the settings of search workers. A helper thread would also work for one build during the other's turn.
  flags: ['--no-concurrent-recompilation', '--no-parallel-scavenge'],
  async measure(scale) {
    const folders = scale.against === undefined ? [inPackage('.')] : [inPackage('.'), scale.against];
    return [scheduleLine(name, await Promise.all(folders.map((folder) => searcherIn(folder, name))), scale)];
  },
}));
