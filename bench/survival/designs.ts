/** Lists the correct designs, with their claimed profiles and a hash of their code. */
import { createHash } from 'node:crypto';
import { nemesisOf, readParams, searchSchedules, type NemesisProfile, type Scenario } from '../../sim/index.ts';
import { hasStormChecks } from '../../sim/run/fault-window.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { bundled } from '../base/bundled.ts';
import { inPackage, scenarioFile } from '../../harness/host/package-paths.ts';
import { REACTIVE, SEED, STORM, type Task } from './ledger.ts';

export interface SoundDesign {
  readonly name: string;
  readonly scenario: Scenario;
  /** The profiles that the design claims to tolerate. */
  readonly profiles: readonly NemesisProfile[];
}

/**
 * Lower loads for designs whose schedules are unusually expensive. They get the same faults with fewer operations.
 * `orrery search` uses the default load.
 */
const LIGHTER: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'replicated-deletion-pitr': { rate: 50 },
  'engine-choice': { rate: 100, keys: 1_000 },
  'event-handler-idempotent': { rate: 20, pieces: 75 },
  'cqrs-projection-gap-tracking': { rate: 50 },
  'torn-page-protected': { rate: 150 },
  'offset-commit-transactional': { rate: 10 },
  'dual-write-outbox': { rate: 30 },
  'untested-backup-restore-drills': { rate: 50 },
};

export const soundDesigns = (): readonly SoundDesign[] =>
  bundledScenarios
    .filter((scenario) => scenario.expect(readParams(scenario.params)).kind === 'holds')
    .map((scenario) => ({ name: scenario.name, scenario, profiles: nemesisOf(scenario).profiles }));

/**
 * Returns a hash of a bundled scenario and all the code that it uses. Comments, formatting, file locations, load order
 * and unused code do not affect it.
 */
export async function codeOf(name: string): Promise<string> {
  const contents = `export { default } from ${JSON.stringify(scenarioFile(name))}; export { MixedSearch } from './sim/search/strategies/mixed-search.ts';`;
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

/** Matches the comment that the bundler writes before each file. */
const FILE_NAME = /^\/\/ .*\n/m;

/** Returns one task per design and profile, and one each for a design's reactive schedules and storms, cheapest first. */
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
    const storms = hasStormChecks(nemesisOf(scenario).requirements()) ? [STORM] : [];
    const names = profiles.length === 0 ? [] : [...profiles.map((profile) => profile.name), REACTIVE, ...storms];
    tasks.push(...names.map((profile) => ({ ...task, profile })));
  }
  return tasks.sort((a, b) => a.events - b.events);
}
