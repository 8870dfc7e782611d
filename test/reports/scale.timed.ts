import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { htmlReport, type PageAssets } from '../../reports/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { pace } from '../support/pace.ts';
import { reportTiming } from '../support/report-timing.ts';
import { pageAssets } from '../support/page-assets.ts';
import { staleRead } from '../support/register-result.ts';
import { makeFolder } from '../support/folders.ts';
import { busyTrace, RUN } from './busy-trace.ts';
import { visit } from './recorded-page.ts';

/** The machine may be busy, so the best of this many attempts counts. */
const ATTEMPTS = 3;

describeInBrowser('large reports', (browser) => {
  let folder = '';
  let assets: PageAssets;
  beforeAll(() => {
    folder = makeFolder('scale');
    assets = pageAssets();
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const write = (messages: number): string => {
    const { result } = staleRead();
    const { trace: _trace, ...rest } = result;
    const trace = busyTrace(messages);
    const names = trace.nodes.map((id) => ({ id, role: 'server', zone: 'a', region: 'r', phase: 'up', status: 'up' }));
    const busy = { ...rest, nodes: names, engine: { ...rest.engine, reached: RUN }, trace };
    const file = join(folder, `${messages}.html`);
    writeFileSync(file, htmlReport(busy, { assets, replayCommand: 'x', compress: (bytes) => gzipSync(bytes) }));
    return pathToFileURL(file).href;
  };

  /** Returns the milliseconds from the start of loading until everything is drawn. */
  const readyIn = async (url: string): Promise<number> => {
    let best = Infinity;
    for (let i = 0; i < ATTEMPTS; i++) {
      const { page, close } = await visit(browser(), url);
      best = Math.min(best, await page.evaluate(() => performance.getEntriesByName('ready')[0]?.startTime ?? Infinity));
      await close();
    }
    return best;
  };

  /** Returns the frames per second during wheel zooming. */
  const framesPerSecond = async (page: Page): Promise<number> =>
    page.evaluate(async () => {
      const canvas = document.getElementById('diagram') as HTMLCanvasElement;
      const turns = 40;
      const began = performance.now();
      for (let i = 0; i < turns; i++) {
        const deltaY = i < turns / 2 ? -30 : 30;
        canvas.dispatchEvent(
          new WheelEvent('wheel', { deltaY: deltaY / 2, ctrlKey: true, clientX: 500, clientY: 600, cancelable: true }),
        );
        await new Promise((done) => requestAnimationFrame(done));
      }
      return (turns * 1000) / (performance.now() - began);
    });

  test.each([
    [20_000, 1_000],
    [250_000, 3_000],
  ])('time to draw %i messages', async (messages, limit) => {
    const took = await readyIn(write(messages));
    // Infinity means that the page never became ready.
    expect(took).not.toBe(Infinity);
    reportTiming(`drawing ${messages} messages`, took / pace(), 'ms', { max: limit });
  });

  test('frame rate while the wheel zooms 20,000 messages, from the whole run inwards', async () => {
    const { page, complaints, close } = await visit(browser(), write(20_000));
    await page.keyboard.press('0');
    let best = 0;
    for (let i = 0; i < ATTEMPTS; i++) best = Math.max(best, await framesPerSecond(page));
    reportTiming('zooming 20,000 messages', best * pace(), 'frames per second', { min: 30 });
    expect(complaints).toEqual([]);
    await close();
  });
});
