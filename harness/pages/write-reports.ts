/**
 * Writes HTML reports and the index of a suite. A run is repeated with tracing for its report, and must produce the
 * same digest.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  ConfigError,
  necessity,
  reproOf,
  run,
  SimulationError,
  type Inevitability,
  type NecessityRow,
  type RunOptions,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';
import { readParams } from '../../sim/run/params.ts';
import { isStatedByStep } from '../../sim/run/resolve-steps.ts';
import { isSafetyFailure, necessityOf } from '../../sim/search/shrinking/necessity.ts';
import { Timing } from '../../sim/search/shrinking/timing.ts';
import { trialOf } from '../../sim/search/trials/trial-runs.ts';
import {
  headline,
  htmlReport,
  jsonReportParts,
  markdownReport,
  orderMarkdown,
  orderPage,
  quickReport,
  searchMarkdown,
  searchPage,
  seedReport,
  suiteIndex,
  type OrderEntry,
  type PageAssets,
  type ReportEntry,
  type RunEntry,
  type SearchEntry,
} from '../../reports/index.ts';
import { isBroken } from '../../reports/model/entry.ts';
import { writeAtomically } from '../host/files.ts';
import { inPackage } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/loaded-scenario.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import {
  recordingOf,
  repeatRecorded,
  TIMED,
  trialRunsOf,
  WHOLE,
  WHOLE_RUN_EVENTS,
} from '../../explain/reruns/repeat-run.ts';
import { nameOfRun } from './file-names.ts';
import { type PlannedReports, relatedReports } from './related-reports.ts';
import { projectSources } from './project-sources.ts';
import { sourcesOf } from '../../explain/reruns/handler-lines.ts';
import { isDebugged } from '../host/debugger.ts';
import { sourceFor } from '../load/source-fields.ts';
import { divergenceText } from '../../explain/reruns/divergence.ts';
import { reasonToOmitCode } from '../load/secrets.ts';

/**
 * The content of a run's HTML report: the recorded trace, or only the inputs from which the browser repeats the run.
 */
export type PageKind = 'recorded' | 'seed' | 'quick';

function assetsIn(folder: string): PageAssets {
  const text = (name: string): string => readFileSync(join(folder, name), 'utf8');
  return {
    script: text('page.js'),
    style: text('page.css'),
    loader: text('load.js').trim(),
    services: { script: text('services.js'), style: text('services.css') },
  };
}

let assets: PageAssets | undefined;
const pageAssets = (): PageAssets => (assets ??= assetsIn(inPackage('dist/page')));

let shared: string | undefined;
/** Returns the simulator core that every report includes. It runs before the scenario's script. */
export const sharedEngine = (): string => (shared ??= readFileSync(inPackage('dist/page/engine.js'), 'utf8'));

let tables: string | undefined;
/** Returns the style sheet for reports without scripts. */
export const pageStyle = (): Pick<PageAssets, 'style'> => ({
  style: (tables ??= readFileSync(inPackage('dist/page/tables.css'), 'utf8')),
});

/** Level 7 is 2% larger than level 9 and takes a sixth of the time. */
const compress = (bytes: Uint8Array): Uint8Array => gzipSync(bytes, { level: 7 });

/**
 * Runs a scenario once, with the recording that its report needs. This suffices if tracing is known not to change the
 * digest. Returns undefined if the run is too long to record in full; the best window is only known after the run.
 */
export function runForPage(one: LoadedScenario, options: RunOptions, asked: PageKind): RunResult | undefined {
  const { scenario } = one;
  const kind = kindFor(one, asked);
  if (kind === 'quick' && !expectsViolation(scenario, options)) return run(scenario, { ...options, traffic: true });
  const recording = kind === 'quick' ? { record: { ...WHOLE, isLight: true } } : { record: WHOLE, traffic: TIMED };
  const result = run(scenario, { ...options, ...recording });
  return result.engine.events <= WHOLE_RUN_EVENTS ? result : undefined;
}

const expectsViolation = (scenario: Scenario, { params }: RunOptions): boolean =>
  scenario.expect(readParams(scenario.params, params)).kind === 'violates';

/** A scenario that cannot run in a browser needs a recorded trace. */
const kindFor = ({ pageScript }: LoadedScenario, kind: PageKind = 'recorded'): PageKind =>
  kind === 'quick' && pageScript === undefined ? 'recorded' : kind;

/** Repeats a run with the recording that its report needs. */
export function repeatForPage(one: LoadedScenario, result: RunResult, kind: PageKind): RunResult {
  const { scenario } = one;
  const record = recordingOf(result);
  if (kindFor(one, kind) !== 'quick') return repeatRecorded(result, scenario, { record, traffic: TIMED });
  // The steps of a violation need a light recording, so one run serves both.
  const isLight = result.status === 'violated' && result.steps === undefined;
  const light = isLight && repeatRecorded(result, scenario, { record: { ...record, isLight }, traffic: true });
  return light && light.digest === result.digest ? light : repeatRecorded(result, scenario, { traffic: true });
}

interface Found {
  /** The name of the check. */
  readonly property: string;
  readonly necessity?: readonly NecessityRow[];
  readonly inevitability?: Inevitability;
}

export interface PagePlace {
  /**
   * The base name of the report's files.
   * @defaultValue The scenario and the seed.
   */
  readonly name?: string;
  /**
   * The relative path of the index page that links to the report.
   * @defaultValue `'index.html'`
   */
  readonly index?: string;
  /** The other reports that the command writes to the same folder. */
  readonly planned?: PlannedReports | undefined;
  /** A search's analysis of the failure. */
  readonly found?: Found;
  /**
   * The content of the report.
   * @defaultValue `'recorded'`
   */
  readonly kind?: PageKind;
  /**
   * The function that writes each file.
   * @defaultValue Writes to disk.
   */
  readonly write?: typeof writeAtomically;
  /**
   * The result of `runForPage` or `repeatForPage`.
   * @defaultValue The run is repeated.
   */
  readonly recorded?: RunResult | undefined;
}

/**
 * The maximum number of events to spend on finding the necessary faults. Above it, the report does this in the browser.
 */
const NECESSITY_EVENTS = 150_000;

/** Reruns a failing run without each of its faults in turn, to find which are necessary. */
function neededFaults(one: LoadedScenario, result: RunResult): readonly NecessityRow[] | undefined {
  const { scenario } = one;
  const { verdict } = headline(result);
  const cost = result.engine.events * result.schedule.length;
  if (result.status !== 'violated' || verdict === undefined || result.order !== undefined) return undefined;
  if (cost === 0 || cost > NECESSITY_EVENTS) return undefined;
  const trial = trialOf(result);
  if (trial.faults.some(isStatedByStep)) return undefined;
  const evaluation = { property: verdict.check };
  // The evidence of programs shows the call that each fault follows, and their runs are expensive.
  if (hasPrograms(result)) {
    const ignoresHealing = isSafetyFailure(result, verdict.check);
    return necessityOf(trialRunsOf(result, scenario), trial, { ...evaluation, ignoresHealing });
  }
  const table = necessity(scenario, trial, evaluation);
  return verdict.kind === 'slo' ? table : new Timing(scenario, trial, evaluation).explained(table);
}

const REPORTS = { recorded: htmlReport, seed: seedReport, quick: quickReport } as const satisfies Record<
  PageKind,
  unknown
>;

/**
 * Writes a run's HTML report, with Markdown and JSON versions next to it. Returns the report's file name within
 * `folder`.
 */
export function writeRunReport(folder: string, one: LoadedScenario, entry: RunEntry, place: PagePlace = {}): string {
  const { result, replayCommand, regression } = entry;
  const repro = reproOf(result, sourceFor(one, folder));
  const record = recordingOf(result);
  const omitted = one.pageScript === undefined ? undefined : reasonToOmitCode(one, result.params);
  const script = omitted === undefined ? one.pageScript : undefined;
  const kind = omitted === undefined ? kindFor(one, place.kind) : 'recorded';
  const earlier = kind === kindFor(one, place.kind) ? place.recorded : undefined;
  // A repeated run has only the instants of the faults, and not the steps that started them, nor any analysis.
  const recorded = {
    ...(earlier ?? repeatForPage(one, result, kind)),
    question: result.question,
    expectation: result.expectation,
    faults: result.faults,
    verdicts: result.verdicts,
    ...(result.review && { review: result.review }),
    ...(result.leadingCheck !== undefined && { leadingCheck: result.leadingCheck }),
    ...(result.evidence && { evidence: result.evidence }),
    ...(result.steps && { steps: result.steps }),
  };
  if (recorded.digest !== result.digest)
    throw new SimulationError(
      'determinism',
      `${result.scenario} is not deterministic: ${divergenceText(result, recorded)}`,
    );
  const { name = nameOfRun(result, false), index = 'index.html', write = writeAtomically } = place;
  const found = place.found?.property === headline(result).verdict?.check ? place.found : undefined;
  const isUnshrunk = place.found?.necessity?.some(({ without }) => without === 'not tested') === true;
  const needed =
    found?.necessity?.filter(({ without }) => without !== 'not tested') ??
    (kind === 'quick' || isUnshrunk ? undefined : neededFaults(one, result));
  const known = needed === undefined ? {} : { necessity: needed };
  if (kind === 'seed' && script === undefined) {
    const expected = `recorded, because ${result.scenario} uses Node-only APIs and cannot run in a browser`;
    throw new ConfigError('--pages', kind, expected);
  }
  const readSource = isDebugged() ? undefined : projectSources(one);
  const sources = readSource && sourcesOf(recorded, one.scenario, readSource);
  const page = REPORTS[kind](recorded, {
    assets: pageAssets(),
    replayCommand,
    compress,
    index,
    contrast: entry.contrast,
    related: relatedReports(one, result.seed, folder, place.planned),
    repro,
    sources,
    omitted,
    remedies: entry.remedies,
    ...known,
    ...(regression && { regression }),
    ...(entry.docker && { docker: entry.docker }),
    ...(found?.inevitability === undefined ? {} : { inevitability: found.inevitability }),
    ...(script === undefined ? {} : { engine: { shared: sharedEngine(), script, record } }),
  });
  write(join(folder, `${name}.html`), page);
  write(
    join(folder, `${name}.md`),
    markdownReport({ ...entry, ...known, repro: reproOf(result, sourceFor(one, '.')), result: recorded }),
  );
  write(join(folder, `${name}.json`), [...jsonReportParts([{ ...entry, ...known }], { indent: 0 }), '\n']);
  return `${name}.html`;
}

/** A folder that cannot be read has no files. Writing to it reports the problem. */
function filesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** Writes the index of a suite. A scenario that could not run gets a page with its error, if other reports link to it. */
export function writeSuite(
  folder: string,
  entries: readonly ReportEntry[],
  write: typeof writeAtomically,
  planned: PlannedReports | undefined,
): void {
  const own = new Set(['index.html', ...entries.map((one) => (isBroken(one) ? planned?.get(one.scenario) : one.page))]);
  const otherReports = filesIn(folder).filter((file) => file.endsWith('.html') && !own.has(file));
  write(join(folder, 'index.html'), suiteIndex(entries, { assets: pageStyle(), otherReports }));
  for (const entry of entries.filter(isBroken)) {
    const file = planned?.get(entry.scenario);
    if (file !== undefined)
      write(join(folder, file), suiteIndex([entry], { assets: pageStyle(), title: entry.scenario }));
  }
}

/** Writes the HTML and Markdown reports of a search. */
export function writeSearch(folder: string, name: string, entry: SearchEntry): void {
  writeAtomically(join(folder, `${name}.html`), searchPage(entry, pageStyle()));
  writeAtomically(join(folder, `${name}.md`), searchMarkdown(entry));
}

/** Writes the HTML and Markdown reports of an order search. */
export function writeOrders(folder: string, name: string, entry: OrderEntry): void {
  writeAtomically(join(folder, `${name}.html`), orderPage(entry, pageStyle()));
  writeAtomically(join(folder, `${name}.md`), orderMarkdown(entry));
}
