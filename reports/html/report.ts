/**
 * Writes the HTML report of one run as a single file. It opens from disk, makes no network requests and runs only its
 * own script.
 *
 * The verdict, steps, faults and limitations are static HTML. The script draws the diagram, event list and charts from
 * embedded data. If the simulator and the scenario are embedded, the report replays the run and compares the digests.
 */
import { clipped, printable } from '../../explain/base/printable.ts';
import type { Remedies } from '../../sim/experiment/remedies.ts';
import type { RunSources } from '../../sim/run/report-step.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { Inevitability } from '../../sim/search/results/inevitability.ts';
import type { Contrast } from '../model/contrast.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import type { TraceOptions } from '../../sim/trace/trace.ts';
import { runStatus } from '../model/run-outline.ts';
import { chartsOf } from '../views/charts.ts';
import { documentOf } from './document.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import { bytesBlock, type Compress, jsonBlock, scriptBlock, textBlock, utf8 } from './packed-block.ts';
import { bodyOf } from './report-body.ts';
import { hasServices, requestsData, withServices } from './services-section.ts';
import { headline } from '../../explain/facts/headline.ts';
import { html, type Markup } from '../base/markup.ts';
import type { RegressionText } from '../base/regression-block.ts';
import { outcomeOf } from '../views/outcome.ts';
import { type PageData, pageData, unmeasuredData } from './page-data.ts';
import { renderSections, renderStaticSections } from './sections.ts';
import { memoizeLast } from '../../explain/base/memoize.ts';
import { checkOptions, type OptionFields } from '../../sim/base/options.ts';
import { packStates } from '../packing/recorded-states.ts';
import { packTrace } from '../packing/trace-columns.ts';

/** The script, style sheet and loader of a report, bundled from reports/page/. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
  /** A script that decompresses `script`. Without it, `script` is embedded uncompressed. */
  readonly loader?: string;
  /**
   * The script and style sheet that only the report of a run with programs or services embeds.
   * @defaultValue The table of requests is static and has no filters.
   */
  readonly services?: { readonly script: string; readonly style: string };
}

/** The simulator and the scenario as JavaScript, which lets a report replay its run. */
export interface PageEngine {
  /** Code that runs before `script`. It is the same in many reports, so it is compressed only once. */
  readonly shared?: string;
  readonly script: string;
  /** The options with which the trace was recorded. The replay uses the same options, so that row numbers match. */
  readonly record: TraceOptions;
}

export interface HtmlOptions {
  /** The script and style sheet to embed. */
  readonly assets: PageAssets;
  /** The shell command that replays the run. */
  readonly replayCommand: string;
  /**
   * A gzip function. It shrinks a trace of 21,000 messages to a quarter of its size.
   * @defaultValue No compression.
   */
  readonly compress?: (bytes: Uint8Array) => Uint8Array;
  /**
   * The URL of the suite's index, relative to the report.
   * @defaultValue No link to an index.
   */
  readonly index?: string;
  /**
   * For each scenario in the result's `fixedBy` and `fixes`, the URL of its report, or else the command that runs it.
   * @defaultValue The report shows only their names.
   */
  readonly related?: Readonly<Record<string, { readonly url: string } | { readonly command: string }>>;
  /**
   * The comparison with the scenario that this one fixes.
   * @internal
   */
  readonly contrast?: Contrast | undefined;
  /**
   * The user's code, which the report shows beside the state.
   * @internal
   */
  readonly sources?: RunSources | undefined;
  /** A repro file to embed, so that the report itself can be passed to `orrery replay`. */
  readonly repro?: unknown;
  /** The simulator to embed. It requires `repro`. Without it, the report shows the run but cannot replay it. */
  readonly engine?: PageEngine;
  /**
   * Why the report has no simulator, if the scenario's code is confidential.
   * @internal
   */
  readonly omitted?: string | undefined;
  /** The outcome of the run without each fault, if it has been computed. */
  readonly necessity?: readonly NecessityRow[];
  /**
   * What the faults of a Compose project stand for under Docker.
   * @internal
   */
  readonly docker?: readonly string[];
  /** The probability of the violation over time, if it has been computed. */
  readonly inevitability?: Inevitability;
  /**
   * The changes under which the checks of a design held.
   * @internal
   */
  readonly remedies?: Remedies | undefined;
  /** The regression test, if a search found the run. */
  readonly regression?: RegressionText;
}

const PAGE_ASSETS: OptionFields<Partial<PageAssets>> = { script: true, style: true, loader: true, services: true };

const HTML_OPTIONS: OptionFields<Partial<HtmlOptions>> = {
  assets: true,
  replayCommand: true,
  compress: true,
  index: true,
  related: true,
  contrast: true,
  sources: true,
  repro: true,
  engine: true,
  omitted: true,
  necessity: true,
  docker: true,
  inevitability: true,
  regression: true,
  remedies: true,
};

function checkHtmlOptions(options: HtmlOptions): void {
  checkOptions(checkOptions(options, HTML_OPTIONS, 'HTML report').assets, PAGE_ASSETS, 'HTML report.assets');
}

/**
 * Returns a self-contained HTML report of a run, including its trace if it was recorded.
 *
 * @throws RangeError if the script or style sheet contains text that would close its HTML element.
 */
export function htmlReport(result: RunResult, options: HtmlOptions): string {
  checkHtmlOptions(options);
  const parts = renderSections(result, options.necessity, options.docker);
  const worker = options.engine !== undefined && options.repro !== undefined;
  const body = html`${bodyOf(result, options, { worker, parts, trace: result.trace !== undefined })}
  ${blockOfPage(withServices(pageData(result), result), options)}${requestsBlock(result, options)}${carried(options)}${sourcesBlock(options)}${traceBlocks(result, options)}${worker ? engineBlocks(options) : ''}`;
  const assets = assetsFor(result, options.assets);
  return documentOf({ title: titleOf(result), body, assets, worker, compress: options.compress });
}

function assetsFor(result: RunResult, assets: PageAssets): PageAssets {
  const { script, style, services } = assets;
  if (services === undefined || !(hasServices(result) || hasPrograms(result) || result.evidence)) return assets;
  return { ...assets, script: `${services.script}\n${script}`, style: `${style}\n${services.style}` };
}

const requestsBlock = (result: RunResult, { compress }: HtmlOptions): Markup | '' =>
  result.serviceRequests === undefined
    ? ''
    : textBlock('requests-data', JSON.stringify(requestsData(result)), compress);

/**
 * Returns an HTML report without a trace, which replays the run when it is opened. The verdict, steps and faults are
 * static HTML. The run does not have to be recorded, but if it was not, the steps are less detailed until the replay
 * finishes. Writing the report takes milliseconds.
 *
 * @throws RangeError if `engine` or `repro` is missing.
 */
export const quickReport = (result: RunResult, options: HtmlOptions): string => replayingReport(result, options, false);

/** `small` also compresses the style sheet and the data. */
function replayingReport(result: RunResult, options: HtmlOptions, small: boolean): string {
  checkHtmlOptions(options);
  const { engine, repro, assets, compress } = options;
  if (engine === undefined || repro === undefined)
    throw new RangeError('a report without a trace replays its run, so it needs the options "engine" and "repro"');
  const { trace: _trace, ...bare } = result;
  const parts = renderStaticSections(result, options.necessity, options.docker);
  const unmeasured = { ...bare, operations: [], metrics: { counters: [], gauges: [], histograms: [] } };
  const written = unmeasuredData(result);
  // Rows do not exist until the run has been replayed.
  const steps = written.steps.map((step) => ({ ...step, row: 0 }));
  const stepRows = result.steps?.map(({ row }) => row);
  const page = { ...written, steps, ...(stepRows && { stepRows }), highlighted: [], charts: chartsOf(unmeasured) };
  const body = html`${bodyOf(bare, options, { worker: true, parts, trace: false })}
  ${blockOfPage(page, small ? options : {})}${carried(options)}${sourcesBlock(options)}${engineBlocks(options)}`;
  return documentOf({ title: titleOf(result), body, assets, worker: true, compress, packStyle: small });
}

/**
 * Returns an HTML report that embeds the seed instead of the trace, like `quickReport` but smaller. Pass a recorded run to get
 * fully detailed steps in the static HTML.
 *
 * @throws RangeError if `engine` or `repro` is missing.
 */
export function seedReport(result: RunResult, options: HtmlOptions): string {
  const { engine } = options;
  if (engine?.shared === undefined) return replayingReport(result, options, true);
  // One script compresses better than two.
  const joined = { script: `${engine.shared}\n${engine.script}`, record: engine.record };
  return replayingReport(result, { ...options, engine: joined }, true);
}

function titleOf(result: RunResult): string {
  const { verdict } = headline(result);
  const outcome = runStatus(result) === 'passed' ? result.status : outcomeOf(result);
  const subject = verdict === undefined ? outcome : `${outcome}: ${verdict.check}`;
  return printable(clipped(`${result.scenario} · ${subject}`, 200));
}

const blockOfPage = (page: PageData, { compress }: Pick<HtmlOptions, 'compress'>): Markup =>
  textBlock('page-data', JSON.stringify(page), compress);

/** Embeds the data that other programs also read: the repro and the analysis results. */
function carried({ repro, necessity, inevitability }: HtmlOptions): Markup {
  const found =
    necessity === undefined && inevitability === undefined ? '' : jsonBlock('findings', { necessity, inevitability });
  return html`${repro === undefined ? '' : jsonBlock('orrery-repro', repro)}${found}`;
}

const sourcesBlock = ({ sources, compress }: HtmlOptions): Markup | '' =>
  sources === undefined ? '' : textBlock('source-files', JSON.stringify(sources), compress);

function traceBlocks({ trace }: RunResult, { compress }: HtmlOptions): Markup | '' {
  if (trace === undefined) return '';
  const { columns, texts } = packTrace(trace);
  const states = packStates(trace);
  const statesBlock = states === undefined ? '' : textBlock('trace-states', states, compress);
  return html`${bytesBlock('trace-columns', columns, compress)}${textBlock('trace-texts', texts, compress)}${statesBlock}`;
}

const engineBlocks = ({ engine, compress }: HtmlOptions): Markup | '' =>
  engine === undefined ? '' : html`${jsonBlock('engine-record', engine.record)}${scriptBlocks(engine, compress)}`;

const sharedBlock = memoizeLast((shared: string, compress: Compress) =>
  bytesBlock('engine-shared', utf8(shared), compress),
);

const scriptBlocks = ({ shared, script }: PageEngine, compress: Compress): Markup =>
  shared === undefined
    ? scriptBlock('engine', script, compress)
    : html`${sharedBlock(shared, compress)}${bytesBlock('engine', utf8(script), compress)}`;
