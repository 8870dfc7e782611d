/** `orrery run`: runs scenarios and reports whether each had its expected outcome. */
import { availableParallelism } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { runOutline } from '../../reports/model/run-outline.ts';
import type { WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import { ConfigError, parseSchedule } from '../../sim/index.ts';
import { errorOf, isBroken, type ReportEntry, type BrokenEntry } from '../../reports/model/entry.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import type { Call } from './registry.ts';
import { Exit, ExitCode, exitCodeFor } from '../host/exit-codes.ts';
import { plannedReports } from '../../harness/pages/related-reports.ts';
import { nameOnCommandLine } from '../../harness/load/command-text.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { resolveScenarios } from '../load/load-scenario.ts';
import { isDesign, type LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { projectAt, type Project } from '../project/project.ts';
import { readFaultsOrRepro } from '../run/kept-repro.ts';
import {
  chosenReporters,
  folderOf,
  reportAll,
  reportEntry,
  reportRemedies,
  type Reporter,
  type ReporterArguments,
} from '../run/reporters.ts';
import { runAll } from '../run/run-all.ts';
import { execute } from '../run/run-threads.ts';
import { searchNeighbours } from './search-neighbours.ts';
import { changeLines } from '../run/stale-repro.ts';
import { RunFiles } from '../run/output-files.ts';
import { type RunPlan, brokenEntry } from '../run/run-one.ts';
import { runProgress } from '../run/progress.ts';
import type { Terminal } from '../host/terminal.ts';
import { parseWallTime, requireInteger } from '../../harness/host/parse-values.ts';
import type { PageKind } from '../../harness/pages/write-reports.ts';
import { sanitise } from '../host/sanitise.ts';
import { exitOf } from '../host/print-error.ts';
import { endProcess } from '../host/end-process.ts';

export interface RunArguments extends ReporterArguments {
  readonly scenarios: readonly string[];
  readonly seed?: string | undefined;
  readonly param?: readonly string[] | undefined;
  readonly faults?: string | undefined;
  readonly pages: PageKind;
  readonly jobs?: number | undefined;
  readonly timeout: string;
  readonly strict?: boolean;
  readonly remedies?: boolean;
  readonly watch: boolean;
  readonly bundled: boolean;
}

/** The settings that apply to every scenario and to every rerun in watch mode. */
interface Settings {
  readonly args: RunArguments;
  readonly reporters: readonly Reporter[];
  readonly jobs: number;
  readonly plan: Omit<RunPlan, 'lone' | 'summary'>;
}

function settingsFrom(args: RunArguments): Settings {
  const reporters = chosenReporters(args, process.env['GITHUB_ACTIONS'] === 'true');
  const params = parseParamArguments(args.param ?? []);
  const jobs = requireInteger('--jobs', args.jobs ?? availableParallelism());
  const limit = parseWallTime('--timeout', args.timeout);
  const { faults, kept } = args.faults === undefined ? {} : readFaultsOrRepro(args.faults);
  if (args.seed === '') throw new ConfigError('--seed', args.seed, 'a non-empty string');
  const pages = folderOf(reporters, args.out);
  const isBrief = reporters.every(({ name }) => name === 'list' || name === 'html' || name === 'silent');
  const needsHistory = reporters.some(({ name }) => name === 'json' || name === 'html');
  return {
    args,
    reporters,
    jobs,
    plan: {
      seed: args.seed ?? kept?.repro.seed,
      params,
      faults,
      kept,
      pages,
      kind: args.pages,
      out: args.out,
      limit,
      isBrief,
      needsHistory,
    },
  };
}

export async function runScenarios(args: RunArguments, call: Call): Promise<ExitCode> {
  const settings = settingsFrom(args);
  const { terminal } = call;
  const isNamed = args.bundled || args.scenarios.length > 0;
  const project = isNamed ? undefined : projectToRun(call);
  if (args.watch) {
    const { watchScenarios } = await import('../project/watch.ts');
    const run = (loaded: readonly LoadedScenario[], of?: string): Promise<ExitCode> =>
      runLoaded(loaded, settings, { terminal, of });
    return watchScenarios({ words: args.scenarios, project, run }, terminal);
  }
  const invalid: BrokenEntry[] = [];
  const words = project?.files.map((file) => relative('.', file)) ?? args.scenarios;
  const loaded = await resolveScenarios(words, (word, error) => {
    const { code, message } = exitOf(error);
    if (words.length === 1 || code === ExitCode.internal) throw error;
    invalid.push({ scenario: word, seed: '', error: message, replayCommand: `orrery run ${quoted(word)}` });
  });
  if (loaded.length === 0) throw new Exit(ExitCode.usage, invalid.map(({ error }) => error).join('\n'));
  return runLoaded(loaded, settings, { terminal, of: project && `project ${project.root}` }, invalid);
}

/** @throws Exit if there is no scenario file to run. A CI job must not pass on the bundled scenarios instead. */
function projectToRun({ terminal, configuration }: Call): Project {
  const project = projectAt(process.cwd(), configuration);
  if (project?.isCutShort)
    terminal.err(
      `warning: ${project.root} has too many folders to scan; list the scenario files in orrery.config.json`,
    );
  if (project !== undefined && project.files.length > 0) return project;
  const problem =
    project === undefined
      ? 'no file here is named like shop.orrery.yaml or shop.orrery.ts'
      : `project ${project.root} has no scenarios`;
  const remedy = 'Pass the path of a file, create one with orrery init, or pass --bundled to run the bundled scenarios';
  throw new Exit(ExitCode.nothingMatched, `${problem}. ${remedy}`);
}

/** `invalid` has an entry for each file that could not be loaded. */
async function runLoaded(
  loaded: readonly LoadedScenario[],
  settings: Settings,
  { terminal, of }: { readonly terminal: Terminal; readonly of?: string | undefined },
  invalid: readonly BrokenEntry[] = [],
): Promise<ExitCode> {
  const { args, reporters, jobs, plan } = settings;
  if (args.remedies === true && (loaded.length !== 1 || !loaded.every(isDesign)))
    throw new Exit(ExitCode.usage, '--remedies needs one YAML design, as in: orrery run shop.yaml --remedies');
  await printHeading(loaded, plan.seed, of, terminal);
  const { pages } = plan;
  const total = loaded.length + invalid.length;
  const lone = total === 1 && reporters.every(({ name, path }) => name === 'list' && path === undefined);
  const summary = reporters.some(({ name }) => name === 'json' || (name === 'list' && (args.summary ?? total === 1)));
  // The file name of a run with other parameters or faults is only known afterwards.
  const isVaried = plan.faults !== undefined || Object.keys(plan.params).length > 0;
  const planned = pages === undefined || isVaried ? undefined : plannedReports(loaded, args.seed);
  const policies = new Map<string, WarningPolicy>();
  for (const one of loaded) policies.set(one.scenario.name, await warningPolicyOf(one, args));
  const progress = runProgress(loaded, terminal);
  const entries: ReportEntry[] = [];
  const files = new RunFiles();
  const runPlan = { ...plan, lone, summary, planned, policies, isSingle: total === 1 };
  let ending: Promise<never> | undefined;
  const interrupt = (partial: readonly string[]): Promise<never> => {
    progress.clear();
    for (const line of partial) terminal.err(line);
    terminal.err(`interrupted after ${entries.length} of ${loaded.length} scenarios`);
    const cause = new Exit(ExitCode.interrupted, 'interrupted');
    const unfinished = loaded.slice(entries.length).map((one) => brokenEntry(one, { ...runPlan, lone: false }, cause));
    const documents = reporters.filter(({ name }) => name === 'json' || name === 'junit');
    reportAll([...entries, ...unfinished, ...invalid], documents, terminal, files.write);
    return (ending = endProcess(ExitCode.interrupted));
  };
  progress.show(0);
  const runs = runAll(loaded, runPlan, { most: jobs, asked: args.jobs !== undefined, interrupt, write: files.write });
  for await (const first of runs) {
    await ending;
    progress.clear();
    const entry = await withNeighbours(first, loaded[entries.length] as LoadedScenario, runPlan, args, terminal);
    entries.push(entry);
    reportEntry(entry, reporters, terminal, total);
    if (lone && errorOf(entry) !== undefined) terminal.err(`orrery: ${sanitise(errorOf(entry) as string)}`);
    if (plan.kept !== undefined && !isBroken(entry))
      for (const line of changeLines(plan.kept.repro, loaded[entries.length - 1]?.code, entry.result))
        terminal.err(line);
    progress.show(entries.length);
  }
  progress.clear();
  for (const { error } of invalid) terminal.err(`orrery: ${sanitise(error)}`);
  if (args.remedies === true)
    entries[0] = await withRemedies(loaded[0] as LoadedScenario, entries[0] as ReportEntry, settings, terminal);
  const all = [...entries, ...invalid];
  const labelled = entries.map((entry, i) => ({ ...entry, ...labelsOf(loaded[i] as LoadedScenario) }));
  if (pages !== undefined) {
    const { writeSuite } = await import('../../harness/pages/write-reports.ts');
    writeSuite(pages, [...labelled, ...invalid], files.write, planned);
  }
  reportAll(all, reporters, terminal, files.write);
  if (files.trouble !== undefined) {
    terminal.err(`orrery: ${files.trouble}`);
    return ExitCode.usage;
  }
  if (pages !== undefined) terminal.err(`HTML reports: ${join(pages, 'index.html')}`);
  if (args.remedies !== true && total === 1 && loaded.every(isDesign) && entries.some(isViolated))
    terminal.err('To try changes of single fields under which the checks hold, add --remedies');
  if (plan.faults === undefined)
    for (const [i, entry] of entries.entries()) await printNextStep(loaded[i] as LoadedScenario, entry, terminal);
  return exitCodeFor(...all.map((entry) => runOutline(entry).status));
}

async function printHeading(
  loaded: readonly LoadedScenario[],
  given: string | undefined,
  of: string | undefined,
  { err }: Terminal,
): Promise<void> {
  const count = `${loaded.length} ${loaded.length === 1 ? 'scenario' : 'scenarios'}`;
  const seed = `seed ${seedText(given, loaded)}`;
  err(of === undefined ? `${seed} · ${count}` : `${of}: ${count} · ${seed}`);
  for (const { compose } of loaded)
    if (compose !== undefined) err((await import('../compose/read-plan.ts')).planText(compose));
}

/** Replaces the entry of a run that has passed the repro of another release by the one that its neighbours decide. */
async function withNeighbours(
  entry: ReportEntry,
  one: LoadedScenario,
  plan: RunPlan,
  args: RunArguments,
  terminal: Terminal,
): Promise<ReportEntry> {
  if (isBroken(entry) || !entry.needsNeighbours || plan.kept === undefined) return entry;
  const kept = await searchNeighbours(one, plan.kept, args, terminal);
  const { seed, schedule } = kept.repro;
  const ofNeighbour = kept.repro !== plan.kept.repro && { seed, faults: parseSchedule(schedule), params: {} };
  const withEngine = plan.pages === undefined ? one : await (await import('../html/engine.ts')).withPageEngine(one);
  return execute('run', withEngine, { ...plan, kept, ...ofNeighbour });
}

const isViolated = (entry: ReportEntry): boolean => !isBroken(entry) && entry.result.status === 'violated';

async function withRemedies(
  one: LoadedScenario,
  entry: ReportEntry,
  { plan, jobs, reporters }: Settings,
  terminal: Terminal,
): Promise<ReportEntry> {
  if (isBroken(entry)) return entry;
  if (entry.result.status === 'held') {
    terminal.err('--remedies tried no change, because no check failed');
    return entry;
  }
  const { remediesFor } = await import('../run/remedies.ts');
  const remedies = await remediesFor(one, entry.result, plan, jobs, terminal);
  reportRemedies(remedies, reporters, terminal);
  const found = { ...entry, remedies };
  if (plan.pages === undefined || entry.page === undefined) return found;
  // The report was written before the search for remedies, which can take minutes.
  const { writeRunReport } = await import('../../harness/pages/write-reports.ts');
  const withEngine = await (await import('../html/engine.ts')).withPageEngine(one);
  writeRunReport(plan.pages, withEngine, found, {
    name: basename(entry.page, '.html'),
    ...(plan.kind && { kind: plan.kind }),
  });
  return found;
}

async function printNextStep(one: LoadedScenario, entry: ReportEntry, { err }: Terminal): Promise<void> {
  if (one.compose === undefined || isBroken(entry)) return;
  const { nextStepLine } = await import('../compose/next-step.ts');
  err(
    nextStepLine(one.compose, entry.result, dirname(one.file ?? '')) ??
      `Next: orrery search ${quoted(nameOnCommandLine(one))}`,
  );
}

/** Returns the labels for the HTML index. Variants of a design share a user's file or, if they are bundled, a seed. */
const labelsOf = ({ scenario, file, namesInFile }: LoadedScenario): Pick<ReportEntry, 'title' | 'tags' | 'group'> => ({
  title: scenario.title,
  tags: scenario.tags,
  group: file === undefined ? scenario.seed : namesInFile ? file : undefined,
});

const seedText = (given: string | undefined, loaded: readonly LoadedScenario[]): string => {
  const seeds = new Set(loaded.map(({ scenario }) => given ?? scenario.seed));
  return seeds.size === 1 ? ([...seeds][0] as string) : 'per scenario (printed with each result)';
};
