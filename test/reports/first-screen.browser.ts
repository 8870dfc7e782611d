import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { bundledScenarios } from '../../scenarios/index.ts';
import { readParams, textDigest } from '../../sim/internal.ts';
import { describeInBrowser } from '../support/browser.ts';
import { inShard } from '../support/shard.ts';
import { accessibilityViolations } from './accessibility.ts';
import { named, PageFolder, visit } from './recorded-page.ts';

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };
const KINDS = ['seed', 'recorded', 'quick'] as const;

const isAll = process.env['ORRERY_FAILURES'] === 'all';
const shuffled = bundledScenarios
  .filter((one) => one.expect(readParams(one.params)).kind === 'violates')
  .toSorted((a, b) => (textDigest(a.name) < textDigest(b.name) ? -1 : 1));
/** The sample always has an overload failure with a crowded map. */
const failures = (isAll ? inShard(shuffled) : [...shuffled.slice(0, 2), named('region-shutdown')]).map(
  ({ name }) => name,
);

const frames = (page: Page) =>
  page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

/** Returns the selectors that match nothing, or an element that is cut off by the window or by a scrolling pane. */
const cutOff = (page: Page, selectors: string[]) =>
  page.evaluate((all) => {
    const isWhole = (element: Element) => {
      const box = element.getBoundingClientRect();
      const pane = element.parentElement.closest('.steps')?.getBoundingClientRect() ?? { top: 0, bottom: innerHeight };
      const bottom = Math.min(pane.bottom, innerHeight);
      return box.height > 0 && box.top >= pane.top - 1 && box.bottom <= bottom + 1 && box.right <= innerWidth;
    };
    return all.filter((one) => !document.querySelector(one) || ![...document.querySelectorAll(one)].every(isWhole));
  }, selectors);

/** Redraws the diagram, and returns the texts that it paints with the boxes of their glyphs. */
const paintedTexts = (page: Page) =>
  page.evaluate(() => {
    const canvas = document.getElementById('diagram') as HTMLCanvasElement;
    const context = canvas.getContext('2d');
    const painted = [];
    context.fillText = (text, x, y) => {
      const size = context.measureText(text);
      const left = x - size.actualBoundingBoxLeft;
      const right = x + size.actualBoundingBoxRight;
      const top = y - size.actualBoundingBoxAscent;
      const bottom = y + size.actualBoundingBoxDescent;
      painted.push({ text, left, right, top, bottom, isInView: bottom <= canvas.parentElement.clientHeight });
      CanvasRenderingContext2D.prototype.fillText.call(context, text, x, y);
    };
    dispatchEvent(new Event('resize'));
    delete context.fillText;
    return painted;
  });

/** The box of an SVG text includes the space between lines, which the margins remove. */
const mapTexts = (page: Page) =>
  page.locator('#map-figure text').evaluateAll((all) =>
    all.map((one) => {
      const { left, right, top, bottom, height } = one.getBoundingClientRect();
      return { text: one.textContent, left, right, top: top + height / 6, bottom: bottom - height / 6 };
    }),
  );

const overlaps = (texts) =>
  texts.flatMap((a, i) =>
    texts
      .slice(0, i)
      .filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
      .map((b) => [a.text, b.text]),
  );

describeInBrowser('the first screen of a report', (browser) => {
  let folder: PageFolder;
  const scrolling: string[] = [];
  beforeAll(async () => {
    folder = await PageFolder.of([...failures, 'skewed-clock-update']);
  });
  afterAll(() => folder.remove());

  test.each(failures.map((name, i) => [name, KINDS[i % KINDS.length]] as const))(
    'of %s (%s) shows the steps and the figure, opens on the violation, and fits a phone',
    async (name, kind) => {
      const { url } = folder.write(named(name), { kind });
      const { page, complaints, close } = await visit(browser(), url, { viewport: LAPTOP });
      await frames(page);
      const isLoad = (await page.locator('.figure.is-load').count()) > 0;
      const figure = isLoad ? '#map-figure' : '#diagram-frame';
      const parts = ['h1', 'header .question', '.outcome', '.step.is-violation', '#lesson', '#replay-command', figure];
      expect(await cutOff(page, parts)).toEqual([]);
      if ((await cutOff(page, ['.step'])).length > 0) scrolling.push(name);

      const violation = page.locator('.step.is-violation [aria-current=true] .badge');
      expect(await page.locator('.event.violation[aria-selected=true]').count()).toBe(1);
      const number = await violation.textContent();
      const texts = await paintedTexts(page);
      expect(texts).toContainEqual(expect.objectContaining({ text: number, isInView: true }));
      if (!isLoad) {
        const inView = texts.filter(({ isInView }) => isInView).map(({ text }) => text);
        expect(inView).toEqual(expect.arrayContaining(await page.locator('.step .badge').allTextContents()));
        await page.locator('.state').first().waitFor();
        expect(await cutOff(page, ['#state'])).toEqual([]);
      }
      expect([...overlaps(texts), ...overlaps(await mapTexts(page))]).toEqual([]);

      await page.setViewportSize(PHONE);
      await frames(page);
      expect(await cutOff(page, ['h1', '.outcome', '.step:first-child'])).toEqual([]);
      expect(overlaps(await paintedTexts(page))).toEqual([]);
      await page.waitForFunction(() => document.documentElement.scrollWidth === innerWidth, null, { timeout: 5_000 });
      expect(complaints).toEqual([]);
      await close();
    },
  );

  if (isAll)
    test('shows all steps without scrolling for nine in ten failures', () => {
      console.log(`The steps scroll in ${scrolling.length} of ${failures.length} reports: ${scrolling.join(', ')}`);
      expect(scrolling.length).toBeLessThanOrEqual(failures.length / 10);
    });

  const opened = (options = {}, hash = '') =>
    visit(browser(), folder.write(named('skewed-clock-update'), options).url + hash, { viewport: LAPTOP });

  test('offers all state changes instead of the steps, and each selects its event', async () => {
    const { page, complaints, close } = await opened();
    await page.click('#all-changes');
    const items = page.locator('.past-changes .step');
    await items.nth(199).waitFor();
    expect(await page.locator('.steps').isVisible()).toBe(false);
    await page.click('.past-changes > :first-child button');
    await items.nth(200).locator('button').click();
    await frames(page);
    expect(await page.textContent('#event-detail')).toContain(await items.nth(200).locator('time').textContent());
    await page.click('#all-changes');
    expect(await page.locator('.steps').isVisible()).toBe(true);
    expect(complaints).toEqual([]);
    await close();
  });

  test('arrow keys visit every step, and the state marks the changed fields', async () => {
    const { page, close } = await opened();
    const marked = new Set();
    for (let number = (await page.locator('.step').count()) - 1; number > 0; number--) {
      await page.keyboard.press('ArrowUp');
      await page.locator(`[data-step="${number}"][aria-current]`).waitFor();
      // The state is that after the last row of the step's event.
      const first = Number(/#e=(\d+)/.exec(page.url())[1]);
      await page.locator('#state-said', { hasText: new RegExp(`row (${first}|${first + 1}|${first + 2}),`) }).waitFor();
      expect(await cutOff(page, ['[data-step][aria-current]', '#state-changes'])).toEqual([]);
      expect(await page.locator('.state:not(.is-here) .is-written').count()).toBe(0);
      for (const name of await page.locator('.is-written dt').allTextContents()) marked.add(name);
    }
    expect(marked).toContain('cells');
    await close();
  });

  test('event order separates the steps of one round, and linear time is one click away', async () => {
    const { page, close } = await opened();
    const distance = async () => {
      const [a, b] = (await paintedTexts(page)).filter(({ text }) => text === '2' || text === '3');
      return Math.abs(a.left - b.left);
    };
    const inOrder = await distance();
    await page.getByRole('button', { name: 'Linear time' }).click();
    await page.waitForURL(/&l=1/);
    expect(inOrder).toBeGreaterThan(Math.max(18, await distance()));
    await close();
  });

  test('a tab opens by anchor, by arrow key and for a search', async () => {
    const { page, close } = await opened({ kind: 'quick' }, '#measures');
    const shown = () =>
      page
        .locator(':is(#events, #measures, #checks, #environment):visible')
        .evaluateAll((all) => all.map(({ id }) => id));
    expect(await shown()).toEqual(['measures']);
    await page.getByRole('tab', { selected: true }).press('ArrowRight');
    expect(await shown()).toEqual(['checks']);
    await page.evaluate(() => (location.hash = 'environment'));
    await page.locator('#environment').waitFor();
    await page.keyboard.press('/');
    expect(await shown()).toEqual(['events']);
    await close();
  });

  test('a step shows its changes, source and label, and its payload on demand', async () => {
    const details = { changes: ['ballot: 23 → 33'], payload: '<b>x</b>', source: 'a.ts:7', isDecisive: true };
    const { page, close } = await opened({ steps: (own) => own.with(1, { ...own[1], ...details }) });
    const step = page.locator('.step').nth(1);
    await step.locator('button').click();
    await step.locator('[aria-current]').waitFor();
    expect(await step.innerText()).toMatch(/point of no return a\.ts:7\nballot: 23 → 33\s+payload$/);
    await step.locator('summary').press('Enter');
    expect(await step.innerText()).toContain(details.payload);
    await close();
  });

  test('reveals each step by click and by its number, and keeps the violation in view in a low window', async () => {
    const scenario = named('skewed-clock-update');
    const steps = (own) => [...own.slice(0, -1), ...own].map((step, i) => ({ ...step, number: i + 1 }));
    const { url } = folder.write(scenario, { steps });
    const options = { viewport: { ...LAPTOP, height: 560 }, colorScheme: 'dark', bypassCSP: true } as const;
    const { page, close } = await visit(browser(), url, options);
    expect(await cutOff(page, ['.step', '.step.is-violation', '#replay-command'])).toEqual(['.step']);
    expect(await accessibilityViolations(page)).toEqual([]);

    const isRevealed = async (number: number) => {
      await frames(page);
      const texts = await paintedTexts(page);
      expect(overlaps(texts)).toEqual([]);
      expect(texts.map(({ text }) => text)).toContain(String(number));
      expect(await page.locator(`[data-step="${number}"]`).getAttribute('aria-current')).toBe('true');
    };
    await page.locator('[data-step="2"]').click();
    await isRevealed(2);
    await page.evaluate(() => {
      for (const key of '10') document.dispatchEvent(new KeyboardEvent('keydown', { key }));
    });
    await isRevealed(10);
    await close();
  });
});
