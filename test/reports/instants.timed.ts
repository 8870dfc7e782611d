import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { describeInBrowser } from '../support/browser.ts';
import { pace } from '../support/pace.ts';
import { reportTiming } from '../support/report-timing.ts';
import { named, PageFolder, saidAgain, visit } from './recorded-page.ts';

/** Measures the milliseconds until the states for a given time are shown. It runs in the browser. */
async function scrubTo(share: number): Promise<number> {
  const scrub = document.getElementById('scrub') as HTMLInputElement;
  const row = 1 + Math.floor((Number(scrub.max) - 1) * share);
  const began = performance.now();
  scrub.value = String(row);
  scrub.dispatchEvent(new Event('input'));
  const said = (): string => document.getElementById('state-said')?.textContent ?? '';
  while (!said().includes(`row ${row},`)) await new Promise((done) => setTimeout(done, 5));
  return performance.now() - began;
}

describeInBrowser('replay in the browser', (browser) => {
  let folder: PageFolder;
  beforeAll(async () => {
    folder = await PageFolder.of(['asymmetric-partition']);
  });
  afterAll(() => folder.remove());

  test('time to show any state of a run with 100,000 messages, during background analysis', async () => {
    const { url } = folder.write(named('asymmetric-partition'), {
      params: { clients: 20, nodes: 7, think: '20ms' },
      record: { maxRows: 800_000 },
      trace: false,
    });
    const { page, complaints, close } = await visit(browser(), url);
    await saidAgain(page);
    await page.locator('#state-nodes .state').first().waitFor();
    const messages = /([\d,]+) sent, /.exec((await page.locator('main').textContent()) ?? '')?.[1];
    expect(Number(messages?.replaceAll(',', ''))).toBeGreaterThan(100_000);
    await page.getByRole('tab', { name: 'Checks' }).click();
    await page.getByRole('button', { name: 'Run analysis' }).click();
    // The machine may be busy, so take the best of three rounds, each with different times.
    let longest = Infinity;
    for (let round = 0; round < 3 && longest >= 1_000; round++) {
      const shares = await fc.sample(fc.double({ min: 0, max: 1, noNaN: true }), { numRuns: 20, seed: round });
      const took: number[] = [];
      for (const share of shares) took.push(await page.evaluate(scrubTo, share));
      longest = Math.max(...took);
    }
    reportTiming('slowest of 20 instants', longest / pace(), 'ms', { max: 1_000 });
    await page.getByRole('button', { name: 'Stop' }).click();
    expect(complaints).toEqual([]);
    await close();
  });
});
