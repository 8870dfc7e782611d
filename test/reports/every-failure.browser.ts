import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { headline } from '../../reports/index.ts';
import { scenarios } from '../../scenarios/index.ts';
import { necessity, parseSchedule, run, type NecessityRow, type Scenario } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { inShard, SHARDS } from '../support/shard.ts';
import { compared, PageFolder, saidAgain, visit } from './recorded-page.ts';

/** What becomes of a scenario without each of its faults; undefined when it does not fail. */
function necessityOf(scenario: Scenario): readonly NecessityRow[] | undefined {
  const result = run(scenario, { seed: scenario.seed });
  if (result.status !== 'violated') return undefined;
  const { seed, params, schedule } = result;
  const property = headline(result).verdict?.check ?? '';
  return necessity(scenario, { seed, params, faults: parseSchedule(schedule) }, { property });
}

/** Unticks the first fault that the table calls needed, and ticks it again; undefined when there is none. */
const averted = async (page: Page): Promise<string | undefined> => {
  const needed = page.locator('#faults tr', { hasText: '✓ passes' });
  if ((await needed.count()) === 0) return undefined;
  const box = needed.first().locator('[data-fault]');
  await box.uncheck();
  const text = await compared(page);
  await box.check();
  await page.waitForFunction(() => document.querySelector('.compared') === null);
  return text;
};

describeInBrowser('in its page', (browser) => {
  let folder: PageFolder;
  beforeAll(async () => {
    folder = await PageFolder.of(inShard(scenarios).map(({ name }) => name));
  });
  afterAll(() => folder.remove());

  test('every bundled scenario that fails comes to its digest; without a fault that is needed it holds, and with it again it fails', async () => {
    const left = inShard(scenarios);
    const names: string[] = [];
    const said: [string, string][] = [];
    const [holds, averts]: [string[], string[]] = [[], []];
    const complained: string[] = [];
    const worker = async (): Promise<void> => {
      for (let scenario = left.shift(); scenario !== undefined; scenario = left.shift()) {
        const { name } = scenario;
        const rows = necessityOf(scenario);
        if (rows === undefined) continue;
        names.push(name);
        if (rows.some(({ without }) => without === 'passes')) averts.push(name);
        const { page, complaints, close } = await visit(browser(), folder.write(scenario, { necessity: rows }).url);
        said.push([name, await saidAgain(page)]);
        const text = await averted(page);
        if (text?.includes('✓ holds: ') === true) holds.push(name);
        // As it was: the line on the digest stands there once more.
        said.push([name, await saidAgain(page)]);
        complained.push(...complaints.map((complaint) => `${name}: ${complaint}`));
        await close();
      }
    };
    await Promise.all([worker(), worker(), worker()]);
    for (const [name, text] of said)
      expect([name, text]).toEqual([name, expect.stringMatching(/^✓ Run again in this page: digest equal/)]);
    expect([...new Set(said.map(([name]) => name))].sort()).toEqual(names.sort());
    expect(averts.length).toBeGreaterThan(10 / SHARDS);
    expect(holds.sort()).toEqual(averts.sort());
    expect(complained).toEqual([]);
  });
});
