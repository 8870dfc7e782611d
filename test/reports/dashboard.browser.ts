import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { describeInBrowser } from '../support/browser.ts';
import { accessibilityViolations } from './accessibility.ts';
import { named, PageFolder, visit } from './recorded-page.ts';

const shownComponent = (page: Page): Promise<string | null> =>
  page.locator('#components .dash-title strong').textContent();

describeInBrowser('the dashboard in a report', (browser) => {
  let folder: PageFolder;
  let url: string;
  beforeAll(async () => {
    folder = await PageFolder.of(['gray-failure-round-robin']);
    ({ url } = folder.write(named('gray-failure-round-robin'), { necessity: [], kind: 'quick' }));
  });
  afterAll(() => folder.remove());

  test('is on the first screen, and shares its component and time with the map, by pointer and by keyboard', async () => {
    const { page, complaints, close } = await visit(browser(), url, { colorScheme: 'dark', bypassCSP: true });
    const plots = page.locator('#dashboard').getByRole('slider');
    expect(await plots.count()).toBe(3);
    expect(await plots.first().evaluate((plot) => plot.getBoundingClientRect().bottom)).toBeLessThan(900);

    const boxes = page.locator('#map-figure').getByRole('button');
    await boxes.last().click();
    expect(await shownComponent(page)).toBe(await boxes.last().getAttribute('data-component'));
    expect(
      await page
        .locator('#components')
        .getByRole('slider', { name: /^Latency/ })
        .count(),
    ).toBe(1);
    await boxes.first().focus();
    await page.keyboard.press('Enter');
    const first = await boxes.first().getAttribute('data-component');
    expect(await shownComponent(page)).toBe(first);
    expect(await page.evaluate(() => document.activeElement?.getAttribute('data-component'))).toBe(first);
    await page.locator('#components').getByRole('button').last().press('Enter');
    const selected = page.locator('#map-figure [aria-pressed=true]');
    expect(await selected.getAttribute('data-component')).toBe(await shownComponent(page));

    await plots.first().press('Home');
    await plots.first().press('ArrowRight');
    const at = await plots.first().getAttribute('aria-valuenow');
    await page.waitForFunction((value) => (document.getElementById('map-at') as HTMLInputElement).value === value, at);
    await page.locator('#map-at').press('ArrowRight');
    expect(Number(await page.locator('#map-at').inputValue()) - Number(at)).toBeGreaterThan(1_000);
    await page.locator('#map-at').press('End');
    await page.waitForFunction(() => {
      const plot = document.querySelector('#components [role=slider]');
      return plot?.getAttribute('aria-valuenow') === plot?.getAttribute('aria-valuemax');
    });

    expect(await accessibilityViolations(page)).toEqual([]);

    await page.setViewportSize({ width: 390, height: 844 });
    await page.waitForFunction(() =>
      [...document.querySelectorAll('.dash-plot')].every(
        (plot) => plot.firstElementChild?.clientWidth === plot.clientWidth,
      ),
    );
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);

    await page.emulateMedia({ media: 'print' });
    const tops = await page
      .locator('#steps, #dashboard')
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
    expect(tops[0]).toBeLessThan(tops[1] as number);
    expect(complaints).toEqual([]);
    await close();
  });
});
