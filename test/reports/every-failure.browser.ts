import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { headline } from '../../reports/index.ts';
import { scenarios } from '../../scenarios/index.ts';
import { necessity, parseSchedule, readParams, run, type NecessityRow, type Scenario } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { inShard, SHARDS } from '../support/shard.ts';
import { compared, PageFolder, saidAgain, visit } from './recorded-page.ts';

/** scenarios.test.ts holds each to what it expects. */
const failing = inShard(scenarios.filter((one) => one.expect(readParams(one.params)).kind === 'violates'));
const names = failing.map(({ name }) => name);

/** What becomes of a failing scenario without each of its faults. */
function necessityOf(scenario: Scenario): readonly NecessityRow[] {
  const result = run(scenario, { seed: scenario.seed });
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
    folder = await PageFolder.of(names);
  });
  afterAll(() => folder.remove());

  test('every bundled scenario that fails comes to its digest; without a fault that is needed it holds, and with it again it fails', async () => {
    const left = [...failing];
    const said: [string, string][] = [];
    const [holds, averts]: [string[], string[]] = [[], []];
    const complained: string[] = [];
    const worker = async (): Promise<void> => {
      for (let scenario = left.shift(); scenario !== undefined; scenario = left.shift()) {
        const { name } = scenario;
        const rows = necessityOf(scenario);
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
    expect([...new Set(said.map(([name]) => name))].sort()).toEqual(names.toSorted());
    expect(averts.length).toBeGreaterThan(10 / SHARDS);
    expect(holds.sort()).toEqual(averts.sort());
    expect(complained).toEqual([]);
  });
});
