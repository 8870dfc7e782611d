import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeInBrowser } from '../support/browser.ts';
import { named, PageFolder, saidAgain, visit } from './recorded-page.ts';
import { accessibilityViolations } from './accessibility.ts';

describeInBrowser('the map in a report', (browser) => {
  let folder: PageFolder;
  let url: string;
  beforeAll(async () => {
    folder = await PageFolder.of(['gray-failure-round-robin', 'canary']);
    ({ url } = folder.write(named('gray-failure-round-robin'), { necessity: [] }));
  });
  afterAll(() => folder.remove());

  test('is above the diagram for a service and below it for a protocol, and has no serious accessibility violations', async () => {
    for (const [address, isFirst] of [
      [url, true],
      [folder.write(named('canary'), { necessity: [] }).url, false],
    ] as const) {
      const { page, complaints, close } = await visit(browser(), address, { bypassCSP: true });
      const tops = await page.evaluate(() =>
        ['map', 'space-time'].map((id) => document.getElementById(id)?.getBoundingClientRect().top ?? 0),
      );
      expect((tops[0] as number) < (tops[1] as number)).toBe(isFirst);
      expect(complaints).toEqual([]);
      expect(await accessibilityViolations(page)).toEqual([]);
      await close();
    }
  });

  test('follows the selected event, and the other panes follow the slider', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    const clock = page.locator('#map-clock');
    await page.locator('[data-step="1"]').click();
    const began = (await page.locator('[data-step="1"] time').textContent()) ?? '';
    await page.waitForFunction((text) => document.getElementById('map-clock')?.textContent === text, began);
    await page.locator('#map-at').focus();
    await page.keyboard.press('Home');
    await page.waitForFunction(() => location.hash.includes('&t=0'));
    expect(await clock.textContent()).toBe('0.0000 s');
    expect(await page.locator('#map-words').textContent()).toContain('No active faults');
    await page.keyboard.press('End');
    await page.waitForFunction(() => !location.hash.includes('&t=0'));
    const last = await page.evaluate(() => Number(/#e=(\d+)/.exec(location.hash)?.[1]));
    expect(last).toBeGreaterThan(1_000);
    expect(complaints).toEqual([]);
    await close();
  });

  test('plays and pauses', async () => {
    const { page, close } = await visit(browser(), url);
    await page.locator('#map-at').focus();
    await page.keyboard.press('Home');
    await page.getByRole('button', { name: 'Play' }).click();
    await page.waitForFunction(() => Number.parseFloat(document.getElementById('map-clock')?.textContent ?? '') > 0.3);
    await page.getByRole('button', { name: 'Pause' }).click();
    const stopped = await page.locator('#map-clock').textContent();
    await page.waitForFunction(() => /&t=\d{6}/.test(location.hash));
    expect(await page.locator('#map-clock').textContent()).toBe(stopped);
    await close();
  });

  test('shows the edited run', async () => {
    const { page, close } = await visit(browser(), url);
    await saidAgain(page);
    const before = await page.locator('#map-figure').innerHTML();
    expect(before).toContain('struck');
    await page.locator('#faults input[type=checkbox]').first().uncheck();
    await page.locator('.compared').first().waitFor();
    await page.waitForFunction(() => document.querySelector('#map-figure .struck') === null);
    await close();
  });

  test('fits a phone without horizontal scrolling', async () => {
    const { page, close } = await visit(browser(), url, { viewport: { width: 390, height: 844 } });
    const room = await page.evaluate(() => {
      const figure = document.getElementById('map-figure') as HTMLElement;
      return [figure.scrollWidth - figure.clientWidth, document.documentElement.scrollWidth];
    });
    expect(room).toEqual([0, 390]);
    await close();
  });
});
