/** The HTML index of a suite in a browser: search, outcome filter and accessibility. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { ScenarioSearch } from '../../reports/base/scenario-search.ts';
import { VOCABULARY } from '../../reports/base/search-words.ts';
import { suiteIndex, type ReportEntry } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { readParams, type Scenario } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { heldRun, staleRead } from '../support/register-result.ts';
import { makeFolder } from '../support/folders.ts';
import { accessibilityViolations } from './accessibility.ts';

const listed = bundledScenarios.filter(({ tags }) => /^(rate limiting|overload|storage)/.test(tags?.[0] ?? ''));
const isBrokenDesign = (scenario: Scenario): boolean =>
  scenario.expect(readParams(scenario.params)).kind === 'violates';

/** Creates an entry with the scenario's labels and a stand-in result. */
function entryOf(scenario: Scenario): ReportEntry {
  const { name, title, question, explanation, tags, seed } = scenario;
  const base = isBrokenDesign(scenario) ? staleRead().result : heldRun();
  const result = { ...base, scenario: name, question, explanation, expectation: { ...base.expectation, met: true } };
  return { result, title, tags, group: seed, replayCommand: `orrery run ${name}`, page: `${name}.html` };
}

const ERROR: ReportEntry = { scenario: 'zzz', title: 'x'.repeat(90), seed: '1', error: 'no', replayCommand: 'x' };
const shownNames = async (page: Page): Promise<string[]> =>
  (await page.locator('.card:visible summary').allTextContents()).toSorted();

describeInBrowser('the index of a suite', (browser) => {
  let folder = '';
  beforeAll(() => {
    folder = makeFolder('suite');
    const assets = { style: readFileSync('dist/page/tables.css', 'utf8') };
    writeFileSync(join(folder, 'index.html'), suiteIndex([...listed.map(entryOf), ERROR], { assets }));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  async function visit(options: BrowserContextOptions, inspect: (page: Page) => Promise<void>): Promise<void> {
    const context = await browser().newContext(options);
    const page = await context.newPage();
    const errors: string[] = [];
    page.on('pageerror', (error) => errors.push(String(error)));
    page.on('console', (message) => errors.push(message.text()));
    await page.goto(pathToFileURL(join(folder, 'index.html')).href);
    await inspect(page);
    await context.close();
    expect(errors).toEqual([]);
  }

  test('the search box finds the same scenarios as orrery list, in the same order', () =>
    visit({}, async (page) => {
      await page.fill('#scenario-search', 'banana overload');
      expect(await page.textContent('#match-count')).toContain('"banana"');
      const cards = await page.locator('.topic:not(#matches) summary').allTextContents();
      const inPageOrder = cards.flatMap((name) => listed.filter((one) => one.name === name));
      const search = new ScenarioSearch(inPageOrder, VOCABULARY);
      for (const query of [
        'Rate limit',
        'SLO',
        'wal',
        'ret',
        'circuit breakers',
        'B+ tree',
        'the log-structured merge trees',
        'throttling',
        'brings in',
        'tombstone hides',
        'two leaders at once',
        'messages arrive out of order',
        'banana',
      ]) {
        await page.fill('#scenario-search', query);
        expect(await page.locator('.card:visible summary').allTextContents()).toEqual(
          search.find(query).map(({ scenario }) => scenario.name),
        );
      }
      expect(await page.locator('h2:visible').count()).toBe(0);
      expect(await page.textContent('#match-count')).toContain('No scenario matches');
      await page.fill('#scenario-search', '');
      expect(await shownNames(page)).toHaveLength(listed.length + 1);
    }));

  test('without scripts every run is visible, and the outcome filter works', () =>
    visit({ javaScriptEnabled: false }, async (page) => {
      expect(await page.isVisible('#scenario-search')).toBe(false);
      expect(await shownNames(page)).toHaveLength(listed.length + 1);
      await page.check('#show-expected-failure');
      expect(await shownNames(page)).toEqual(listed.filter(isBrokenDesign).map(({ name }) => name));
      await page.check('#show-unexpected');
      expect(await page.locator('h2:visible').allTextContents()).toEqual(['Unexpected results']);
    }));

  test.each(['light', 'dark'] as const)('is accessible in %s mode, and fits a narrow screen', (colorScheme) =>
    visit({ colorScheme, bypassCSP: true, viewport: { width: 340, height: 700 } }, async (page) => {
      await page.locator('summary').first().click();
      expect(await accessibilityViolations(page)).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(340);
    }),
  );
});
