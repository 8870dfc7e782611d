/** Prepares the failing runs of the corpus. No other file of the corpus runs the engine, so `--base` replaces only its imports. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { explain } from '../../explain/index.ts';
import { repeatRecorded, WHOLE } from '../../explain/reruns/repeat-run.ts';
import { PLAIN } from '../../reports/base/paint.ts';
import { plainSection } from '../../reports/model/report.ts';
import { stepRows } from '../../reports/model/run-sections.ts';
import { sectionBody } from '../../reports/print/terminal.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { investigate, nemesisOf, readParams, replay, run } from '../../sim/index.ts';
import type { Finding, RunResult, Scenario } from '../../sim/index.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';
import { DEEP_BUGS } from '../deep-bugs/index.ts';

const RUNS = 3;
const MAX_SEEDS = 50;
const MAX_SCHEDULES = 200;
const TERMINAL_WIDTH = 120;

type Given = Readonly<Record<string, boolean>>;

export interface Failure {
  readonly result: RunResult;
  readonly finding?: Finding;
}

/** Returns a protocol bug, a bundled scenario, or a classic design of `checkout`. */
export function scenarioNamed(name: string, checkout: string = '.'): Scenario {
  const known = [...DEEP_BUGS, ...bundledScenarios].find((one) => one.name === name);
  if (known !== undefined) return known;
  const source = readFileSync(join(checkout, 'examples/classics', `${name}.yaml`), 'utf8');
  return scenarioOf(parseDesign(source, name).design);
}

/** Returns the shrunk first finding, as `orrery search --bail` does. */
export function shrunkFinding(scenario: Scenario, seed: string, given: Given = {}): Finding | undefined {
  const params = readParams(scenario.params, given);
  const { profiles } = nemesisOf(scenario, params);
  const search = new MixedSearch(scenario, { seed, params, profiles, strategy: 'alternate' });
  for (let index = 0; index < MAX_SCHEDULES; index++) {
    const outcome = search.outcome(index);
    const [property] = outcome.violated;
    if (property !== undefined) return investigate(search.spaceAt(index), outcome, property).finding;
  }
  return undefined;
}

function firstFailingSeeds(scenario: Scenario, first: number): Failure[] {
  const failures: Failure[] = [];
  for (let seed = first; seed < first + MAX_SEEDS; seed++) {
    const result = run(scenario, { seed: String(seed) });
    if (result.status === 'violated') failures.push({ result });
    if (failures.length === RUNS) return failures;
  }
  throw new Error(`${scenario.name} violates a check with too few of the first ${MAX_SEEDS} seeds`);
}

/** A protocol bug's own faults are timed for its own seed, so that one run replaces all the searches that miss it. */
export function failuresOf(scenario: Scenario, find: typeof shrunkFinding = shrunkFinding, first = 1): Failure[] {
  if (!DEEP_BUGS.includes(scenario)) return firstFailingSeeds(scenario, first);
  const found = Array.from({ length: RUNS }, (_, i) => String(first + i)).flatMap((seed) => {
    const finding = find(scenario, seed);
    return finding?.repro ? [{ result: replay(scenario, finding.repro).result, finding }] : [];
  });
  return found.length === RUNS ? found : [...found, { result: run(scenario) }];
}

/** Returns the shrunk findings of the first searches that find the bug of an async system. */
export function failuresOfTwin(scenario: Scenario, first: number): Failure[] {
  const failures: Failure[] = [];
  for (let seed = first; seed < first + MAX_SEEDS; seed++) {
    const finding = shrunkFinding(scenario, String(seed), { bug: true });
    if (finding?.repro) failures.push({ result: replay(scenario, finding.repro).result, finding });
    if (failures.length === RUNS) return failures;
  }
  throw new Error(`too few of ${MAX_SEEDS} searches find the bug of ${scenario.name}`);
}

/** Returns the run with its trace and its steps. */
export function explainFailure(scenario: Scenario, { result, finding }: Failure): RunResult {
  const recorded = repeatRecorded(result, scenario, { record: WHOLE, traffic: true });
  return { ...recorded, ...explain(result, scenario, { ...(finding && { finding }), record: () => recorded }).result };
}

/** Returns the number of lines that the list reporter prints for the steps. */
export const countLines = (result: RunResult): number =>
  sectionBody(plainSection('', { style: 'steps', rows: stepRows(result) }), PLAIN, TERMINAL_WIDTH).length;
