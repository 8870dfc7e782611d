/**
 * The page of one run: a single file that opens from disk, asks the network for nothing and runs no script but its own.
 * The verdict, what happened, the faults and the limits are plain HTML; diagram, events and charts are drawn by the script from
 * data embedded in the page. With the simulator and the scenario aboard, the page runs the run again and compares digests.
 */
import type { RunResult } from '../../sim/run/result.ts';
import type { Inevitability } from '../../sim/search/inevitability.ts';
import type { NecessityRow } from '../../sim/search/necessity.ts';
import type { TraceOptions } from '../../sim/trace/trace.ts';
import { chartsOf } from '../analysis/charts.ts';
import { documentOf, seedDocumentOf } from './document.ts';
import { isMapFirst, mapSection } from './map-section.ts';
import { inevitabilitySection } from './inevitability-section.ts';
import { bytesBlock, type Compress, jsonBlock, textBlock, utf8 } from './packed-block.ts';
import { programsSection } from './programs-section.ts';
import { rerunBar } from './rerun-bar.ts';
import { stateSection, traceSections } from './trace-sections.ts';
import { verdictHeader } from './verdict-header.ts';
import { headline } from '../analysis/headline.ts';
import { clipped, html, type Markup, printable } from '../base/markup.ts';
import { outcomeOf } from '../analysis/outcome.ts';
import { squeezed } from '../packing/squeeze.ts';
import { type PageData, pageData, unmeasuredData } from './page-data.ts';
import { type Parts, partsOf, placed, unmeasuredParts } from './sections.ts';
import { rememberingLast } from '../base/memoize.ts';
import { stepsOf } from '../analysis/steps.ts';
import { packTrace } from '../packing/trace-columns.ts';

/** The page's script, style and loaders, bundled from reports/page/. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
  /** Unpacks a script that travels compressed; absent: it travels as it is. */
  readonly loader?: string;
  /** Unpacks a page that carries a seed in place of a trace. */
  readonly seedLoader?: string;
}

/** The simulator and the scenario as a script, so that the page can run the run again. */
export interface PageEngine {
  /** What runs before `script` and is the same in many pages, for which it is packed once. */
  readonly shared?: string;
  readonly script: string;
  /** What of the run the trace recorded: recorded again in the same way, rows keep their numbers. */
  readonly record: TraceOptions;
}

export interface HtmlOptions {
  readonly assets: PageAssets;
  /** The command that runs it again, as typed. */
  readonly replayCommand: string;
  /** Gzip, where the host has one: a trace of 21,000 messages takes a quarter of the room. */
  readonly compress?: (bytes: Uint8Array) => Uint8Array;
  /** The same script in less, where the host knows how; asked for by pages without a trace only, since it takes seconds. */
  readonly tighten?: (script: string) => string;
  /** Address of the suite's index, relative to the page. */
  readonly index?: string;
  /** Repro file to carry along, so that the page itself can be replayed. */
  readonly repro?: unknown;
  /** Needs `repro`. Without it the page shows the run and cannot run it again. */
  readonly engine?: PageEngine;
  /** What becomes of the run without each fault, when that has been found out. */
  readonly necessity?: readonly NecessityRow[];
  /** P(violation) by time, when that has been found out. */
  readonly inevitability?: Inevitability;
}

/** Throws RangeError when the assets hold what would end their element early. */
export function htmlReport(result: RunResult, options: HtmlOptions): string {
  const parts = partsOf(result, options.necessity);
  const worker = options.engine !== undefined && options.repro !== undefined;
  const rest = restOf(result, options, { worker, parts, trace: result.trace !== undefined });
  const body = html`${bodyOf(result, options, { worker, parts, rest })}
  ${blockOfPage(pageData(result), options)}${carried(options)}${traceBlocks(result, options)}${worker ? engineBlocks(options) : ''}`;
  return documentOf({ title: titleOf(result), body, assets: options.assets, worker, compress: options.compress });
}

/** What a page is made of that runs its run on opening: without the trace, and without what is measured. */
interface Unrecorded {
  /** The document up to the end of `<main>`, with `rest` in it. */
  body(rest: Markup | ''): Markup;
  readonly rest: Markup;
  readonly engine: PageEngine;
}

function unrecorded(result: RunResult, options: HtmlOptions): Unrecorded {
  const { engine, repro } = options;
  if (engine === undefined || repro === undefined)
    throw new RangeError('a page that runs its run on opening needs the engine and the repro');
  const { trace: _trace, ...bare } = result;
  const parts = unmeasuredParts(result, options.necessity);
  const unmeasured = { ...bare, operations: [], metrics: { counters: [], gauges: [], histograms: [] } };
  const written = unmeasuredData(result);
  // There are no rows yet to go to.
  const steps = written.steps.map((step) => ({ ...step, row: 0 }));
  const page = { ...written, steps, highlighted: [], charts: chartsOf(unmeasured) };
  const rest = html`${restOf(bare, options, { worker: true, parts, trace: false })}${blockOfPage(page, {})}`;
  const body = (inMain: Markup | ''): Markup =>
    html`${bodyOf(bare, options, { worker: true, parts, rest: inMain })}
    ${carried(options)}${jsonBlock('engine-record', engine.record)}`;
  return { body, rest, engine };
}

/**
 * The same page without the trace: on opening it runs the run again and shows what that comes to. The verdict, the steps and the faults are
 * plain HTML here too; everything else is packed as small as can be, which takes about 3 s. Throws RangeError when the options lack what
 * such a page needs.
 */
export function seedReport(result: RunResult, options: HtmlOptions): string {
  const { assets, compress, tighten = (script) => script } = options;
  const { seedLoader } = assets;
  if (seedLoader === undefined) throw new RangeError('a page that carries a seed needs its loader');
  const { body, rest, engine } = unrecorded(result, options);
  const scripts = engine.shared === undefined ? [engine.script] : [engine.shared, engine.script];
  return seedDocumentOf({
    title: titleOf(result),
    body: body(''),
    assets: { ...assets, script: tighten(assets.script), seedLoader },
    rest,
    engine: scripts.map((script) => tighten(script)).join('\n'),
    squeeze: squeezed,
    compress,
  });
}

/**
 * A page without the trace as well, of a run that need not have been recorded, and written in milliseconds: what is plain HTML in it tells less of
 * the steps until the page has run the run. Throws RangeError when the options lack what such a page needs.
 */
export function quickReport(result: RunResult, options: HtmlOptions): string {
  const { body, rest, engine } = unrecorded(result, options);
  const { assets, compress } = options;
  const whole = html`${body(rest)}${scriptBlocks(engine, compress)}`;
  return documentOf({ title: titleOf(result), body: whole, assets, worker: true, compress });
}

function titleOf(result: RunResult): string {
  const { verdict } = headline(result);
  const outcome = result.expectation.met ? result.status : outcomeOf(result);
  const subject = verdict === undefined ? outcome : `${outcome}: ${verdict.check}`;
  return printable(clipped(`${result.scenario} · ${subject}`, 200));
}

/** What a page is told of itself while it is written. */
interface Writing {
  /** It can run its run again. */
  readonly worker: boolean;
  readonly parts: Parts;
}

const bodyOf = (
  result: RunResult,
  options: HtmlOptions,
  { worker, parts, rest }: Writing & { readonly rest: Markup | '' },
): Markup =>
  html`${verdictHeader(result, options)} ${rerunBar(worker, result.uses !== undefined)}
    <main>
      <div class="summary">
        ${placed(parts, 'steps')}
        <div class="causes">
          ${placed(parts, 'faults')}
          <div id="past"></div>
        </div>
      </div>
      ${rest}
    </main>`;

const restOf = (
  result: RunResult,
  { inevitability }: HtmlOptions,
  { worker, parts, trace }: Writing & { readonly trace: boolean },
): Markup =>
  html`${placed(parts, 'missing')} ${placed(parts, 'summary')} ${isMapFirst(result) ? mapSection(result, trace) : ''}
  ${traceSections(result, stepsOf(result).length, trace || worker)}
  ${isMapFirst(result) ? '' : mapSection(result, trace)} ${trace || worker ? stateSection(worker) : ''}
  ${programsSection(result)} ${result.status === 'violated' ? inevitabilitySection(inevitability, worker) : ''}
  ${placed(parts, 'measures')} ${placed(parts, 'operations')} ${placed(parts, 'checks')} ${placed(parts, 'environment')}`;

const blockOfPage = (page: PageData, { compress }: Pick<HtmlOptions, 'compress'>): Markup =>
  textBlock('page-data', JSON.stringify(page), compress);

/** What other programs read too. */
function carried({ repro, necessity, inevitability }: HtmlOptions): Markup {
  const found =
    necessity === undefined && inevitability === undefined ? '' : jsonBlock('findings', { necessity, inevitability });
  return html`${repro === undefined ? '' : jsonBlock('orrery-repro', repro)}${found}`;
}

function traceBlocks({ trace }: RunResult, { compress }: HtmlOptions): Markup | '' {
  if (trace === undefined) return '';
  const { columns, texts } = packTrace(trace);
  return html`${bytesBlock('trace-columns', columns, compress)}${textBlock('trace-texts', texts, compress)}`;
}

const engineBlocks = ({ engine, compress }: HtmlOptions): Markup | '' =>
  engine === undefined ? '' : html`${jsonBlock('engine-record', engine.record)}${scriptBlocks(engine, compress)}`;

const sharedBlock = rememberingLast((shared: string, compress: Compress) =>
  bytesBlock('engine-shared', utf8(shared), compress),
);

const scriptBlocks = ({ shared, script }: PageEngine, compress: Compress): Markup =>
  html`${shared === undefined ? '' : sharedBlock(shared, compress)}${bytesBlock('engine', utf8(script), compress)}`;
