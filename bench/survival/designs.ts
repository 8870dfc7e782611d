/** The sound designs, with what they claim and the code that they are. */
import { createHash } from 'node:crypto';
import { nemesisOf, readParams, searchSchedules, type NemesisProfile, type Scenario } from '../../sim/index.ts';
import { scenarios } from '../../scenarios/index.ts';
import { bundled } from '../base/bundled.ts';
import { inPackage, scenarioFile } from '../../cli/host/package-paths.ts';
import { SEED, type Task } from './ledger.ts';

export interface SoundDesign {
  readonly name: string;
  readonly scenario: Scenario;
  /** Those that its claims cover. */
  readonly profiles: readonly NemesisProfile[];
}

/**
 * Parameters for designs whose default load makes a schedule several times as dear as most: fewer operations meet the same faults.
 * `orrery search` has the default load.
 */
const LIGHTER: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'copied-deletion-undone': { rate: 50 },
  'engine-choice': { rate: 100, keys: 1_000 },
  'forgotten-order-taken-up': { rate: 20, pieces: 75 },
  'missed-sale-gaps-remembered': { rate: 50 },
  'torn-page-protected': { rate: 150 },
  'unanswered-order-transactions': { rate: 10 },
  'unbilled-order-outbox': { rate: 30 },
  'unread-backup-drilled': { rate: 50 },
};

export const soundDesigns = (): readonly SoundDesign[] =>
  scenarios
    .filter((scenario) => scenario.expect(readParams(scenario.params)).kind === 'holds')
    .map((scenario) => ({ name: scenario.name, scenario, profiles: nemesisOf(scenario).profiles }));

/**
 * A digest of a bundled scenario's file with all of the simulator and the models that it uses. Comments and layout are not in it, nor where
 * files are and in which order they are loaded, nor what the file does not use.
 */
export async function codeOf(name: string): Promise<string> {
  const contents = `export { default } from ${JSON.stringify(scenarioFile(name))}; export { searchSchedules } from './sim/index.ts';`;
  const program = await bundled({
    stdin: { contents, resolveDir: inPackage('.'), loader: 'ts' },
    platform: 'neutral',
    mainFields: ['module', 'main'],
    conditions: ['orrery-source'],
    banner: {},
  });
  const hash = createHash('sha256');
  for (const file of program.split(FILE_NAME).toSorted()) hash.update(file);
  return hash.digest('hex').slice(0, 16);
}

/** What a bundle says before each file's code. */
const FILE_NAME = /^\/\/ .*\n/m;

/** One for each profile of each design, cheap ones first: most are known soon. */
export async function tasksOf(designs: readonly SoundDesign[], schedules: number): Promise<readonly Task[]> {
  const tasks: Task[] = [];
  for (const { name, scenario, profiles } of designs) {
    const params = LIGHTER[name];
    const code = await codeOf(name);
    const firsts = profiles.flatMap((profile) => [
      ...searchSchedules(scenario, { seed: SEED, params: params ?? {}, profile, count: 1 }),
    ]);
    const events = firsts.reduce((sum, first) => sum + first.events, 0);
    const task = { scenario: name, ...(params && { params }), code, schedules, events };
    tasks.push(...profiles.map((profile) => ({ ...task, profile: profile.name })));
  }
  return tasks.sort((a, b) => a.events - b.events);
}
