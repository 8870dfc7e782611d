import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { headline } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { necessity, parseSchedule, readParams, run, type NecessityRow, type Scenario } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { inShard, SHARDS } from '../support/shard.ts';
import { compared, PageFolder, saidAgain, visit } from './recorded-page.ts';

/** scenarios.test.ts verifies that each of these meets its expectation. */
const failing = inShard(bundledScenarios.filter((one) => one.expect(readParams(one.params)).kind === 'violates'));
const names = failing.map(({ name }) => name);

/** Returns the outcome of a failing scenario without each of its faults. */
function necessityOf(scenario: Scenario): readonly NecessityRow[] {
  const result = run(scenario, { seed: scenario.seed });
  const { seed, params, schedule } = result;
  const property = headline(result).verdict?.check ?? '';
  return necessity(scenario, { seed, params, faults: parseSchedule(schedule) }, { property });
}

/**
 * Disables the first necessary fault, enables it again, and returns the comparison. Returns undefined if no fault is
 * necessary.
 */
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

describeInBrowser('in the HTML report', (browser) => {
  let folder: PageFolder;
  beforeAll(async () => {
    folder = await PageFolder.of(names);
  });
  afterAll(() => folder.remove());

  test('every failing bundled scenario replays to its digest, holds without a necessary fault, and fails again with it', async () => {
    // Simulating blocks the event loop, so doing it while pages load would use up their timeouts.
    const left = failing.map((scenario) => ({ scenario, rows: necessityOf(scenario) }));
    const said: [string, string][] = [];
    const [holds, averts]: [string[], string[]] = [[], []];
    const complained: string[] = [];
    const worker = async (): Promise<void> => {
      for (let next = left.shift(); next !== undefined; next = left.shift()) {
        const { scenario, rows } = next;
        const { name } = scenario;
        if (rows.some(({ without }) => without === 'passes')) averts.push(name);
        const { page, complaints, close } = await visit(browser(), folder.write(scenario, { necessity: rows }).url);
        said.push([name, await saidAgain(page)]);
        const text = await averted(page);
        if (text?.includes('✓ holds: ') === true) holds.push(name);
        // After the reset, the status line shows the digest result again.
        said.push([name, await saidAgain(page)]);
        complained.push(...complaints.map((complaint) => `${name}: ${complaint}`));
        await close();
      }
    };
    await Promise.all([worker(), worker(), worker()]);
    for (const [name, text] of said)
      expect([name, text]).toEqual([name, expect.stringMatching(/^✓ Replayed in the browser: digest matches/)]);
    expect([...new Set(said.map(([name]) => name))].sort()).toEqual(names.toSorted());
    expect(averts.length).toBeGreaterThan(10 / SHARDS);
    expect(holds.sort()).toEqual(averts.sort());
    expect(complained).toEqual([]);
  });
});
