/** Writes HTML reports of real runs with the simulator embedded, and opens them in a real browser. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { withPageEngines } from '../../cli/html/engine.ts';
import { sharedEngine } from '../../harness/pages/write-reports.ts';

import { htmlReport, quickReport, seedReport } from '../../reports/index.ts';
import { type Step, stepsOf } from '../../explain/trace/steps.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { designOf } from '../support/design.ts';
import { pageAssets } from '../support/page-assets.ts';
import { reproOf, run, type NecessityRow, type RunOptions, type Scenario, type TraceOptions } from '../../sim/index.ts';
import { makeFolder } from '../support/folders.ts';

const REPORTS = { recorded: htmlReport, seed: seedReport, quick: quickReport };

export const named = (name: string): Scenario => designOf(bundledScenarios, name);

export interface Visit {
  readonly page: Page;
  /** Console errors, uncaught errors, CSP violations, and requests for anything but the file itself. */
  readonly complaints: string[];
  close(): Promise<void>;
}

export interface PageOptions extends Pick<RunOptions, 'params' | 'faults'> {
  readonly seed?: string;
  readonly record?: TraceOptions;
  /** If false, the report has to record its trace itself. */
  readonly trace?: boolean;
  /**
   * The kind of report.
   * @defaultValue `'recorded'`
   */
  readonly kind?: keyof typeof REPORTS;
  /**
   * The outcome of the run without each fault.
   * @defaultValue The report computes it.
   */
  readonly necessity?: readonly NecessityRow[];
  /** Replaces the steps. */
  readonly steps?: (own: readonly Step[]) => readonly Step[];
  /** Replaces the recorded digest. */
  readonly digest?: string;
}

/** A temporary folder of reports. */
export class PageFolder {
  readonly path = makeFolder('pages');
  private readonly engines: ReadonlyMap<string, string | undefined>;

  private constructor(engines: ReadonlyMap<string, string | undefined>) {
    this.engines = engines;
  }

  /** Creates a folder for the named scenarios. */
  static async of(names: readonly string[]): Promise<PageFolder> {
    const chosen = bundledScenarios.filter(({ name }) => names.includes(name));
    const withEngine = await withPageEngines(chosen.map((scenario) => ({ scenario })));
    return new PageFolder(new Map(withEngine.map((one) => [one.scenario.name, one.pageScript])));
  }

  /** Writes the report of a run and returns its URL. */
  write(scenario: Scenario, options: PageOptions = {}): { url: string; digest: string; bytes: number } {
    const {
      seed = scenario.seed,
      params,
      faults,
      record = {},
      trace = true,
      kind = 'recorded',
      digest,
      necessity,
      steps,
    } = options;
    const recorded = run(scenario, {
      seed,
      ...(params === undefined ? {} : { params }),
      ...(faults === undefined ? {} : { faults }),
      ...(kind === 'quick' || !trace ? { traffic: true } : { record, traffic: { latency: true } }),
    });
    const result = { ...recorded, ...(digest && { digest }), ...(steps && { steps: steps(stepsOf(recorded)) }) };
    const document = REPORTS[kind](result, {
      assets: pageAssets(),
      replayCommand: `orrery replay orrery-report/${scenario.name}-${seed}.repro.json`,
      index: 'index.html',
      compress: (bytes) => gzipSync(bytes, { level: 9 }),

      repro: reproOf(result),
      ...(necessity === undefined ? {} : { necessity }),
      engine: { shared: sharedEngine(), script: this.engines.get(scenario.name) ?? '', record },
    });
    const file = join(this.path, `${scenario.name}-${kind}.html`);
    writeFileSync(file, document);
    return { url: pathToFileURL(file).href, digest: result.digest, bytes: Buffer.byteLength(document) };
  }

  remove(): void {
    rmSync(this.path, { recursive: true });
  }
}

export async function visit(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Visit> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  // This only ends a wait that hangs. A report simulates in the page, which is slow on a machine that runs other tests.
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') complaints.push(message.text());
  });
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('request', (request) => {
    const address = request.url();
    // The only thing that a report may load is its own simulator, from a blob URL.
    if (address.split('#')[0] !== url.split('#')[0] && !address.startsWith('blob:'))
      complaints.push(`requests ${address}`);
  });
  await page.goto(url);
  await page.locator('html[data-ready=true]').waitFor({ state: 'attached' });
  return { page, complaints, close: () => context.close() };
}

/** Waits for an edited run to finish and returns the text of the comparison. */
export async function compared(page: Page): Promise<string> {
  await page.locator('.compared').waitFor();
  return page.locator('.compared').innerText();
}

/** Waits for the replay to finish and returns the status line. */
export async function saidAgain(page: Page): Promise<string> {
  await page.locator('#rerun-said:not(:empty)').filter({ hasNotText: '…' }).waitFor();
  return (await page.locator('#rerun-said').textContent()) ?? '';
}
