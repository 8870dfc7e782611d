/**
 * Measures the CPU time of the race batches that a search of a Compose project would run, with two sizes of a table that
 * no request touches. workloads/races.ts starts it with the Node flags that programs need, and the arguments `file`,
 * `rounds` and the two numbers of rows. It prints the nanoseconds of each round.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { withOverrides } from '../../cli/compose/files.ts';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { loadFile } from '../../cli/load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { migrationsOf } from '../../compose/servers/postgres-init.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import type * as Programs from '../../entries/programs.ts';
import type * as Engine from '../../sim/index.ts';
import type { ExperimentReport, ExperimentTask } from '../../sim/world/clients/experiment.ts';
import { cpuTimeOfTree } from '../base/process-tree.ts';
import { ENGINE_BUNDLE } from '../base/row.ts';

/** The sums over all race batches. `starts` is the time that as many runs take without any experiment. */
export interface RaceCosts {
  time: number;
  starts: number;
  interleavings: number;
  executions: number;
}

/** The costs of one round, for each number of rows. */
export type RaceRound = readonly [small: RaceCosts, large: RaceCosts];

const [file = '', rounds = '', ...rowCounts] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'orrery-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

// A loaded scenario imports the built package, and not the copy of it in the benchmark's bundle.
const load = <T>(path: string): Promise<T> => import(pathToFileURL(inPackage(path)).href) as Promise<T>;
const { run } = await load<typeof Engine>(ENGINE_BUNDLE);
const { inOwnTurn } = await load<typeof Programs>('dist/programs/index.js');

/** Returns the project's scenario with one more table. It writes nothing to the project's folder. */
async function scenarioWith(rows: string): Promise<Engine.Scenario> {
  const plan = readPlan(withOverrides(file), folder);
  const database = plan.entries.find(({ factory }) => factory === 'postgres');
  if (database === undefined) throw new Error(`${file} has no PostgreSQL service to which rows could be added`);
  const sql = `create table untouched_rows (id int primary key, body text not null);
    insert into untouched_rows select n, md5(n::text) from generate_series(1, ${rows}) n`;
  database.options['migrations'] = [...migrationsOf(database), { sql }];
  const path = join(folder, `rows-${rows}.ts`);
  writeFileSync(path, scenarioText(plan, folder));
  return ((await loadFile(path))[0] as LoadedScenario).scenario;
}

async function perform(
  scenario: Engine.Scenario,
  experiment: ExperimentTask,
): Promise<ExperimentReport & { readonly time: number }> {
  const before = cpuTimeOfTree();
  const { experimented } = await inOwnTurn(() => run(scenario, { seed: '1', faults: [], experiment }));
  if (experimented === undefined) throw new Error(`a ${experiment.stage} of ${file} ended before its task was done`);
  return { ...experimented, time: cpuTimeOfTree() - before };
}

const NO_JOBS: ExperimentTask = { stage: 'batch', plan: {} };

const scenarios: Engine.Scenario[] = [];
for (const rows of rowCounts) scenarios.push(await scenarioWith(rows));
// The first run of each scenario creates its database.
for (const scenario of scenarios) await perform(scenario, NO_JOBS);
const survey = await perform(scenarios[0] as Engine.Scenario, { stage: 'survey', plan: {} });
const batches = survey.batches.filter(({ oracle }) => oracle === 'race');
if (batches.length === 0)
  throw new Error(`${file} has no write to race: ${survey.untested.map(({ reason }) => reason).join('; ')}`);

const noCosts = (): RaceCosts => ({ time: 0, starts: 0, interleavings: 0, executions: 0 });

async function measureRound(round: number): Promise<RaceRound> {
  const costs: RaceRound = [noCosts(), noCosts()];
  for (const [at, { task }] of batches.entries())
    // The sizes take turns to go first, because the second finds the code of the batch already compiled.
    for (const size of (round + at) % 2 === 0 ? [0, 1] : [1, 0]) {
      const scenario = scenarios[size] as Engine.Scenario;
      const sums = costs[size] as RaceCosts;
      const { time, interleavings = 0, executions } = await perform(scenario, task);
      sums.time += time;
      sums.interleavings += interleavings;
      sums.executions += executions;
      sums.starts += (await perform(scenario, NO_JOBS)).time;
    }
  return costs;
}

const measured: RaceRound[] = [];
for (let round = 0; round < Number(rounds); round++) measured.push(await measureRound(round));
process.stdout.write(JSON.stringify(measured));
process.exit();
