/** Finds the reports of the scenarios that a scenario fixes or is fixed by, so that a report has no dead link. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Scenario } from '../../sim/index.ts';
import type { HtmlOptions } from '../../reports/index.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { nameOnCommandLine } from '../load/command-text.ts';
import type { LoadedScenario } from '../load/loaded-scenario.ts';
import { plainName } from './file-names.ts';

/** The file names of the reports that a command is going to write, by scenario. */
export type PlannedReports = ReadonlyMap<string, string>;

const relatedNames = ({ fixedBy = [], fixes = [] }: Scenario): readonly string[] => [...fixedBy, ...fixes];

/** Returns the reports of these scenarios that another one links to. They must run with their own parameters and faults. */
export function plannedReports(loaded: readonly LoadedScenario[], seed: string | undefined): PlannedReports {
  const scenarios = loaded.map(({ scenario }) => scenario);
  const linked = new Set(scenarios.flatMap(relatedNames));
  const targets = scenarios.filter(({ name }) => linked.has(name));
  return new Map(targets.map((one) => [one.name, `${plainName(one.name, seed ?? one.seed)}.html`]));
}

/** Returns a link for each related scenario whose report is planned or is in `folder`, and a command for the others. */
export function relatedReports(
  one: LoadedScenario,
  seed: string,
  folder: string,
  planned: PlannedReports | undefined,
): NonNullable<HtmlOptions['related']> {
  const targetOf = (name: string): { url: string } | { command: string } => {
    // Variants share their seed, and the default seed of any other scenario is its name.
    const files = [seed, one.scenario.seed, name].map((likely) => `${plainName(name, likely)}.html`);
    const file = planned?.get(name) ?? files.find((likely) => existsSync(join(folder, likely)));
    if (file !== undefined) return { url: encodeURIComponent(file) };
    const isInFile = one.namesInFile?.includes(name) === true;
    const argument = isInFile ? nameOnCommandLine({ ...one, scenario: { ...one.scenario, name } }) : name;
    return { command: `orrery run ${quoted(argument)} --reporter html` };
  };
  return Object.fromEntries(relatedNames(one.scenario).map((name) => [name, targetOf(name)]));
}
