import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { readNamed, renderWorkbench } from '../../cli/html/workbench.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { encodeShareLink } from '../../reports/workbench/share.ts';
import { run } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { visit } from './recorded-page.ts';
import { accessibilityViolations } from './accessibility.ts';

const EXAMPLES = 'examples/designs';
const files = readdirSync(EXAMPLES);

const digestOf = (file: string): string => {
  const { name, text } = readNamed(join(EXAMPLES, file));
  const scenario = scenarioOf(parseDesign(text, name).design);
  return run(scenario, { seed: scenario.seed }).digest;
};

const said = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator('#said', { hasText: text }).waitFor({ timeout: 60_000 });

const scrub = (page: Page, seconds: number): Promise<void> =>
  page.locator('#at').evaluate((slider, at) => {
    (slider as HTMLInputElement).value = String(at * 1e6);
    slider.dispatchEvent(new Event('input'));
  }, seconds);

describeInBrowser('the workbench', (browser) => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-workbench-'));
  const write = (...names: readonly string[]): string => {
    const path = join(folder, `${names[0]}.html`);
    writeFileSync(path, renderWorkbench(names.map((name) => readNamed(join(EXAMPLES, name)))));
    return path;
  };
  let url: string;
  beforeAll(() => {
    url = pathToFileURL(write('retries.yaml', ...files.filter((file) => file !== 'retries.yaml'))).href;
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test('is under 500 kB, and each design has the same digest as on the command line', async () => {
    expect(statSync(join(folder, 'retries.yaml.html')).size).toBeLessThan(500_000);
    const { page, complaints, close } = await visit(browser(), url);
    for (const file of files) {
      await page.selectOption('#pick', { label: file });
      await said(page, digestOf(file));
    }
    expect(complaints).toEqual([]);
    await close();
  });

  test('grows to fit a map that is taller than the window', async () => {
    const address = pathToFileURL(write('bookshop.yaml')).href;
    const { page, close } = await visit(browser(), address, { viewport: { width: 1300, height: 1000 } });
    await said(page, digestOf('bookshop.yaml'));
    const [map, below] = await Promise.all(['#map-figure', '#time'].map((part) => page.locator(part).boundingBox()));
    expect(map.y + map.height).toBeLessThanOrEqual(below.y);
    await close();
  });

  test('describes the faults and their impact at each time', async () => {
    const { page, close } = await visit(browser(), url);
    await scrub(page, 3);
    expect(await page.locator('#story').innerText()).toMatch(/No fault has started yet\. All \d+ requests/);
    await scrub(page, 7);
    expect(await page.locator('#story').innerText()).toMatch(/stock is slow\. None of \d+ requests/);
    expect(await page.locator('.of-fault').innerText()).toContain('slow: stock');
    await scrub(page, 16);
    expect(await page.locator('#story').innerText()).toMatch(/The fault on stock ended 8 s ago\. Not recovered: none/);
    await close();
  });

  test('crashing a component on the map adds the fault to the YAML, and undo removes it', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    const before = await page.locator('#text').inputValue();
    const digest = digestOf('retries.yaml');
    await scrub(page, 3);
    await page.getByRole('button', { name: /^web: / }).click();
    expect(await page.locator('.of-part').first().innerText()).toBe('  web:');
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('#struck', { hasText: 'web has crashed.' }).waitFor();
    expect(await page.locator('#text').inputValue()).toContain('  - { crash: web, at: 3s, for: 3s }\n');
    await page.getByRole('button', { name: 'Undo' }).click();
    await said(page, digest);
    expect(await page.locator('#text').inputValue()).toBe(before);
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows every error at its line, and runs again when they are fixed', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    const text = await page.locator('#text').inputValue();
    await page.locator('#text').fill(text.replace('rate: 110/s', 'rate: often').replace('cores: 4', 'croes: 4'));
    await page.locator('#shown u').nth(1).waitFor();
    expect(await page.locator('.problems li').allInnerTexts()).toEqual([
      expect.stringContaining('.visitors.rate: '),
      expect.stringMatching(/\.web\.croes: .*cores/),
    ]);
    await page.locator('#text').fill(text);
    await said(page, digestOf('retries.yaml'));
    expect(await page.locator('#shown u').count()).toBe(0);
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows a hint for a design that has never run, and offers the map as a table', async () => {
    const path = join(folder, 'broken.html');
    writeFileSync(path, renderWorkbench([{ file: 'a.yaml', name: 'a', text: 'question: What?\n' }]));
    const { page, complaints, close } = await visit(browser(), pathToFileURL(path).href);
    expect(await page.locator('#fare').innerText()).toContain('cannot run yet');
    await page.locator('#text').fill(readFileSync(join(EXAMPLES, 'retries.yaml'), 'utf8'));
    await page.locator('#struck', { hasText: 'stock' }).waitFor();
    await page.getByText('Show as a table').click();
    await page.locator('#map-table td', { hasText: '% fail' }).first().waitFor();
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows variants side by side, and each on the map', async () => {
    const { page, close } = await visit(browser(), url);
    await page.locator('.variant').nth(1).waitFor();
    expect(await page.locator('.variant').allInnerTexts()).toEqual([
      expect.stringMatching(/retries: 3\s+✗ violated: recovery/),
      expect.stringMatching(/retries: 1\s+✓ all checks held/),
    ]);
    await scrub(page, 20);
    expect(await page.locator('#fare').innerText()).toContain('none of');
    await page.locator('.variant').nth(1).click();
    expect(await page.locator('#fare').innerText()).toMatch(/^All \d+ requests per second succeed\.$/);
    await close();
  });

  test('finds faults that violate a check, and writes them into the YAML', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    await page.getByRole('button', { name: 'Find what breaks it' }).click();
    await page.getByRole('button', { name: 'Use these faults' }).click({ timeout: 120_000 });
    await page.locator('#verdict', { hasText: '1 of 1 check violated' }).waitFor();
    expect(await page.locator('#text').inputValue()).not.toContain('by: 12x');
    expect(complaints).toEqual([]);
    await close();
  });

  test('a share link contains the design, and user text is escaped', async () => {
    const { page, close } = await visit(browser(), url);
    const text = (await page.locator('#text').inputValue()).replace('A stock', '<img src=x onerror=alert(1)> A stock');
    await page.locator('#text').fill(text);
    await page.locator('#question', { hasText: '<img' }).waitFor();
    await page.getByRole('button', { name: 'Copy link' }).click();
    await page.waitForURL(/#design=/);
    const other = await visit(browser(), page.url());
    expect(await other.page.locator('#text').inputValue()).toBe(text);
    expect(await other.page.locator('img').count()).toBe(0);
    expect(other.complaints).toEqual([]);
    await Promise.all([close(), other.close()]);
  });

  test('a truncated share link shows an error instead of a design', async () => {
    const link = await encodeShareLink(readNamed(join(EXAMPLES, 'cold-cache.yaml')));
    const { page, complaints, close } = await visit(browser(), url + link.slice(0, -40), { bypassCSP: true });
    expect(await page.getByRole('alert').isVisible()).toBe(true);
    expect(await page.locator('#text').isVisible()).toBe(false);
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.locator('#link-error-action').click();
    await said(page, digestOf('retries.yaml'));
    const navigate = (hash: string) => page.evaluate((to) => void (location.hash = to), hash);
    for (const length of [4, 8, 9, 10, 11, 100, link.length >> 1, link.length - 2]) {
      await navigate(link.slice(0, length));
      await page.getByRole('alert').waitFor();
      await page.locator('#link-error-action').click();
    }
    await navigate(link);
    await said(page, digestOf('cold-cache.yaml'));
    expect(complaints).toEqual([]);
    await close();
  });

  test('has no serious accessibility violations in light and dark mode, wide and on a phone', async () => {
    for (const [colorScheme, width] of [
      ['light', 1440],
      ['dark', 390],
    ] as const) {
      const { page, close } = await visit(browser(), url, {
        colorScheme,
        viewport: { width, height: 844 },
        bypassCSP: true,
      });
      await page.getByRole('button', { name: /^stock: / }).click();
      expect(await accessibilityViolations(page)).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
      await close();
    }
  });
});

test('the workbench is self-contained', () => {
  const page = renderWorkbench([
    { file: 'a.yaml', name: 'a', text: readFileSync(join(EXAMPLES, 'retries.yaml'), 'utf8') },
  ]);
  expect(page).toContain("default-src 'none'");
  expect(page).not.toMatch(/(src|href)="?https?:/);
});
