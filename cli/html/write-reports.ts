/** Pages: each run again on the recorded path, which must come to the same digest, and the index of a suite. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  ConfigError,
  necessity,
  parseSchedule,
  reproOf,
  run,
  SimulationError,
  s,
  replayOptionsOf,
  type Inevitability,
  type NecessityRow,
  type RunOptions,
  type RunResult,
  type TraceOptions,
} from '../../sim/index.ts';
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
  chooseRecordingWindow,
  type OrderEntry,
  type PageAssets,
  type ReportEntry,
  type RunEntry,
  type SearchEntry,
} from '../../reports/index.ts';
import type { PageKind } from '../args/shared-options.ts';
import { writeWhole } from '../host/files.ts';
import { inPackage } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { sharedEngine } from './engine.ts';
import { safe } from './file-names.ts';
import { sourceFor } from '../load/scenario-source.ts';

/** Longer runs are recorded where they explain most, and the page says so. */
const WHOLE_RUN_EVENTS = 250_000;
const WINDOW_EVENTS = 100_000;
/** Rows at most: an event has two or three. */
const MOST_ROWS = 800_000;

function assetsIn(folder: string): PageAssets {
  const text = (name: string): string => readFileSync(join(folder, name), 'utf8');
  return {
    script: text('page.js'),
    style: text('page.css'),
    loader: text('load.js').trim(),
  };
}

let assets: PageAssets | undefined;
const pageAssets = (): PageAssets => (assets ??= assetsIn(inPackage('dist/page')));

let tables: string | undefined;
/** For pages without script. */
export const pageStyle = (): Pick<PageAssets, 'style'> => ({
  style: (tables ??= readFileSync(inPackage('dist/page/tables.css'), 'utf8')),
});

/** Two in a hundred larger than at the highest level, in a sixth of the time. */
const compress = (bytes: Uint8Array): Uint8Array => gzipSync(bytes, { level: 7 });

/** All of it. */
const WHOLE: TraceOptions = { maxRows: MOST_ROWS };

/**
 * The run as its page needs it, at once: enough for scenarios whose digests on both paths are known to be equal. undefined: it is too long to be
 * recorded as a whole, and what is worth recording is known only when it has run.
 */
export function runForPage({ scenario }: LoadedScenario, options: RunOptions, kind: PageKind): RunResult | undefined {
  if (kind === 'quick') return run(scenario, { ...options, traffic: true });
  const result = run(scenario, { ...options, record: WHOLE });
  return result.engine.events <= WHOLE_RUN_EVENTS ? result : undefined;
}

/** What of a run is recorded for its page. */
function recordingOf(result: RunResult): TraceOptions {
  if (result.engine.events <= WHOLE_RUN_EVENTS) return WHOLE;
  const span = Math.max(s(1), Math.round((result.engine.reached * WINDOW_EVENTS) / result.engine.events));
  return { ...chooseRecordingWindow(result, span), maxRows: MOST_ROWS };
}

interface Found {
  /** Name of the check. */
  readonly property: string;
  readonly necessity?: readonly NecessityRow[];
  readonly inevitability?: Inevitability;
}

export interface PagePlace {
  /** Name of the page's files. Default: scenario and seed. */
  readonly name?: string;
  /** Page that it belongs to, relative. Default index.html. */
  readonly index?: string;
  /** What a search has found out about a failure. */
  readonly found?: Found;
  /** Default recorded. */
  readonly kind?: PageKind;
  /** Where its files go. Default: to the disk. */
  readonly write?: typeof writeWhole;
  /** The run as `runForPage` has made it. Default: it is run again. */
  readonly recorded?: RunResult;
}

/** Events that finding out what is needed may cost; beyond that the page does it. */
const NECESSITY_EVENTS = 150_000;

/** What becomes of a failing run without each of its faults. */
function necessityOf({ scenario }: LoadedScenario, result: RunResult): readonly NecessityRow[] | undefined {
  const { verdict } = headline(result);
  const { seed, params, noise, streams, limited, owedFrom, order, schedule, engine } = result;
  const cost = engine.events * schedule.length;
  if (result.status !== 'violated' || verdict === undefined || order !== undefined) return undefined;
  if (cost === 0 || cost > NECESSITY_EVENTS) return undefined;
  const trial = {
    seed,
    params,
    faults: parseSchedule(schedule),
    ...(noise === undefined ? {} : { noise }),
    ...(streams === undefined ? {} : { streams }),
    ...(limited === undefined ? {} : { limited }),
    ...(owedFrom === undefined ? {} : { owedFrom }),
  };
  return necessity(scenario, trial, { property: verdict.check });
}

const REPORTS = { recorded: htmlReport, seed: seedReport, quick: quickReport } as const satisfies Record<
  PageKind,
  unknown
>;

/** Writes the page of a run, with report.md and report.json beside it. Returns the page's name within `folder`. */
export function writePage(folder: string, one: LoadedScenario, entry: RunEntry, place: PagePlace = {}): string {
  const { result, replayCommand } = entry;
  const repro = reproOf(result, sourceFor(one, folder));
  const record = recordingOf(result);
  const script = one.pageScript;
  // What no page can run has to be recorded.
  const kind = place.kind === 'quick' && script === undefined ? 'recorded' : (place.kind ?? 'recorded');
  const recorded =
    place.recorded ??
    run(one.scenario, {
      ...replayOptionsOf(repro),
      seed: result.seed,
      params: result.params,
      faults: parseSchedule(result.schedule),
      ...(kind === 'quick' ? { traffic: true } : { record }),
    });
  if (recorded.digest !== result.digest) {
    const why = 'does an actor use Math.random, Date or state outside its own, or change what it received?';
    throw new SimulationError(
      'determinism',
      `${result.scenario} is not deterministic: two runs, ${result.digest} and ${recorded.digest}; ${why}`,
    );
  }
  const { name = `${result.scenario}-${safe(result.seed)}`, index = 'index.html', write = writeWhole } = place;
  const found = place.found?.property === headline(result).verdict?.check ? place.found : undefined;
  const needed = found?.necessity ?? (kind === 'quick' ? undefined : necessityOf(one, result));
  const known = needed === undefined ? {} : { necessity: needed };
  if (kind === 'seed' && script === undefined) {
    const expected = `recorded: ${result.scenario} reaches for something that only Node has, so no page can run it`;
    throw new ConfigError('--pages', kind, expected);
  }
  const page = REPORTS[kind](recorded, {
    assets: pageAssets(),
    replayCommand,
    compress,
    index,
    repro,
    ...known,
    ...(found?.inevitability === undefined ? {} : { inevitability: found.inevitability }),
    ...(script === undefined ? {} : { engine: { shared: sharedEngine(), script, record } }),
  });
  write(join(folder, `${name}.html`), page);
  write(join(folder, `${name}.md`), markdownReport({ ...entry, ...known, result: recorded }));
  write(join(folder, `${name}.json`), [...jsonReportParts([{ ...entry, ...known }], { indent: 0 }), '\n']);
  return `${name}.html`;
}

/** Writes the index of a suite. */
export function writeSuite(folder: string, entries: readonly ReportEntry[], write = writeWhole): void {
  write(join(folder, 'index.html'), suiteIndex(entries, { assets: pageStyle() }));
}

/** Writes the page and the Markdown of a search. */
export function writeSearch(folder: string, name: string, entry: SearchEntry): void {
  writeWhole(join(folder, `${name}.html`), searchPage(entry, pageStyle()));
  writeWhole(join(folder, `${name}.md`), searchMarkdown(entry));
}

/** Writes the page and the Markdown of an exploration of orders. */
export function writeOrders(folder: string, name: string, entry: OrderEntry): void {
  writeWhole(join(folder, `${name}.html`), orderPage(entry, pageStyle()));
  writeWhole(join(folder, `${name}.md`), orderMarkdown(entry));
}
