import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { readNamed, renderWorkbench } from '../../cli/html/workbench.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { encodeShareLink } from '../../reports/workbench/share.ts';
import { run } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { temporaryFolder } from '../support/folders.ts';
import { visit } from './recorded-page.ts';
import { accessibilityViolations } from './accessibility.ts';
import { said, textOf, write } from './workbench-page.ts';
import { largeDesign } from './large-design.ts';

const EXAMPLES = 'examples/designs';
const files = readdirSync(EXAMPLES);

const digestOf = (file: string): string => {
  const { name, text } = readNamed(resolve(EXAMPLES, file));
  const scenario = scenarioOf(parseDesign(text, name).design);
  return run(scenario, { seed: scenario.seed }).digest;
};

const scrub = (page: Page, seconds: number): Promise<void> =>
  page.locator('#at').evaluate((slider, at) => {
    (slider as HTMLInputElement).value = String(at * 1e6);
    slider.dispatchEvent(new Event('input'));
  }, seconds);

describeInBrowser('the workbench', (browser) => {
  const folder = temporaryFolder('workbench');
  const pageOf = (...names: readonly string[]): string => {
    const path = join(folder, `${names[0]}.html`);
    writeFileSync(path, renderWorkbench(names.map((name) => readNamed(join(EXAMPLES, name)))));
    return path;
  };
  const urlOf = (name: string, text: string): string => {
    writeFileSync(join(folder, `${name}.html`), renderWorkbench([{ file: `${name}.yaml`, name, text }]));
    return pathToFileURL(join(folder, `${name}.html`)).href;
  };
  /** The same shop with a tenth of the load, for the tests that need no retry storm. */
  const light = join(folder, 'light.yaml');
  let lightUrl: string;
  let url: string;
  beforeAll(() => {
    const text = readFileSync(join(EXAMPLES, 'retries.yaml'), 'utf8').replace('110/s', '11/s');
    writeFileSync(light, text);
    lightUrl = urlOf('light', text);
    url = pathToFileURL(pageOf('retries.yaml', ...files.filter((file) => file !== 'retries.yaml'))).href;
  });

  test('is under 1,020 kB', () => {
    expect(statSync(join(folder, 'retries.yaml.html')).size).toBeLessThan(1_020_000);
  });

  test.each([
    ['a picked design', ['two-editors.yaml']],
    ['every design @long', files],
  ])('has the digest of the command line for %s', async (_, picked) => {
    const { page, complaints, close } = await visit(browser(), url);
    const order = ['retries.yaml', ...files.filter((file) => file !== 'retries.yaml')];
    for (const file of picked) {
      await page.selectOption('#pick', { index: order.indexOf(file) });
      await said(page, digestOf(file));
    }
    expect(complaints).toEqual([]);
    await close();
  });

  test('an option without effect is underlined and listed, and the design runs', async () => {
    const text = `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: db }
  db: { type: kv store, failover: 2s }`;
    const { page, complaints, close } = await visit(browser(), urlOf('unused', text));
    await said(page, /digest[^]*components\.db\.failover/);
    expect((await page.locator('.cm-lintRange-warning').allTextContents()).join('')).toBe('failover: 2s');
    expect(complaints).toEqual([]);
    await close();
  });

  test('the map of 40 services fits beside the editor, zooms, pans, groups and selects in the dashboard', async () => {
    const { page, complaints, close } = await visit(browser(), urlOf('large', largeDesign(40)));
    const box = (selector: string) => page.locator(selector).boundingBox();
    await page.locator('#stage').scrollIntoViewIfNeeded();
    const [map, stage, editor, dashboard] = await Promise.all(['#map-figure', '#stage', '#design', '#time'].map(box));
    expect(await page.locator('#boxes button').count()).toBe(42);
    expect([map.width <= stage.width + 1, map.height <= stage.height + 1]).toEqual([true, true]);
    expect([map.x > editor.x + editor.width, dashboard.y < stage.y]).toEqual([true, true]);
    await page.locator('#stage').focus();
    for (const key of ['+', '+', 'ArrowRight']) await page.keyboard.press(key);
    const zoomed = await box('#map-figure');
    expect(zoomed.width / map.width).toBeCloseTo(1.96);
    await page.mouse.move(stage.x + 300, stage.y + 200);
    await page.mouse.down();
    await page.mouse.move(stage.x + 350, stage.y + 230, { steps: 3 });
    await page.mouse.up();
    expect((await box('#map-figure')).x - zoomed.x).toBeCloseTo(50);
    expect(await page.locator('#boxes [aria-pressed=true]').count()).toBe(0);
    await page.getByRole('button', { name: 'Fit the map' }).click();
    expect((await box('#map-figure')).width).toBeCloseTo(map.width);
    await page
      .locator('#boxes')
      .getByRole('button', { name: /^svc17: / })
      .click();
    await page.locator('#component [aria-pressed=true]', { hasText: 'svc17' }).waitFor();
    await page.selectOption('#map-view', 'region');
    expect(await page.locator('#boxes button').count()).toBe(2);
    await page.getByRole('button', { name: /^us \(10\)/ }).click();
    expect(await page.locator('#boxes button').count()).toBe(11);
    expect(complaints).toEqual([]);
    await close();
  });

  test('on a phone, a large map opens grouped, and two fingers zoom it', async () => {
    const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
    const { page, close } = await visit(browser(), urlOf('phone', largeDesign(40, { rate: 2 })), phone);
    expect(await page.locator('#map-view').inputValue()).toBe('tier');
    await page.locator('#stage').scrollIntoViewIfNeeded();
    const { y, height, width } = await page.locator('#map-figure').boundingBox();
    const session = await page.context().newCDPSession(page);
    const fingers = (apart: number) => [-1, 1].map((side) => ({ x: 195 + side * apart, y: y + height / 2 }));
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: fingers(40) });
    await session.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: fingers(80) });
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await page.locator('#stage.is-zoomed').waitFor();
    expect((await page.locator('#map-figure').boundingBox()).width / width).toBeCloseTo(2, 1);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    await close();
  });

  test('a long run shows its map and its progress, and an edit cancels it', async () => {
    const { page, complaints, close } = await visit(browser(), urlOf('short', largeDesign(2)));
    await write(page, largeDesign(5, { rate: 100, duration: '30m' }));
    await page.locator('#progress').waitFor();
    expect(await page.locator('#boxes button').count()).toBe(7);
    await write(page, largeDesign(3));
    await page.locator('#question', { hasText: '3 services' }).waitFor();
    await said(page, 'digest');
    await page.locator('#progress').waitFor({ state: 'hidden' });
    expect(complaints).toEqual([]);
    await close();
  });

  test('the editor completes keys and values as they are typed, and describes a field on hover', async () => {
    const { page, complaints, close } = await visit(browser(), urlOf('typed', largeDesign(1)));
    await write(page, 'components:\n  db:');
    await page.keyboard.press('Enter');
    for (const [typed, label] of [
      ['ty', 'type'],
      ['serv', 'server'],
    ]) {
      await page.keyboard.type(typed);
      await page.getByRole('option', { name: label, selected: true }).waitFor();
      await page.getByRole('option', { name: label, selected: true }).click();
    }
    expect(await textOf(page)).toBe('components:\n  db:\n    type: server');
    // The result of the run changes the height of the checks, and so moves the editor.
    await page.getByText('This design has no checks').waitFor();
    await page.locator('.cm-line').getByText('type', { exact: true }).hover();
    await page.locator('.cm-tooltip-hover .help', { hasText: 'type' }).waitFor();
    expect(complaints).toEqual([]);
    await close();
  });

  test('a gallery opens a design and is reached again with the back button, and links bypass it @long', async () => {
    const documents = [light, 'two-editors.yaml'].map((file) => readNamed(resolve(EXAMPLES, file)));
    const path = join(folder, 'gallery.html');
    writeFileSync(path, renderWorkbench(documents, { gallery: [{ title: 'Designs', documents }] }));
    const { page, complaints, close } = await visit(browser(), pathToFileURL(path).href, { bypassCSP: true });
    expect(await page.locator('#editor').isVisible()).toBe(false);
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.locator('#gallery li').nth(1).click();
    await said(page, digestOf('two-editors.yaml'));
    await page.goBack();
    await page.locator('#gallery').waitFor();
    await page.goto('about:blank');
    await page.goto(pathToFileURL(path).href + (await encodeShareLink(documents[0])));
    await said(page, digestOf(light));
    expect(await page.locator('#gallery').isVisible()).toBe(false);
    expect(complaints).toEqual([]);
    await close();
  });

  test('describes the faults and their impact at each time', async () => {
    const { page, close } = await visit(browser(), url);
    await scrub(page, 3);
    expect(await page.locator('#story').innerText()).toMatch(/No fault has started yet\. All requests succeed/);
    await scrub(page, 7);
    expect(await page.locator('#story').innerText()).toMatch(/stock is slow\. None of \d+ requests/);
    expect(await page.locator('.of-fault').innerText()).toContain('slow: stock');
    await scrub(page, 16);
    expect(await page.locator('#story').innerText()).toMatch(/The fault on stock ended 8 s ago\. Not recovered: none/);
    await close();
  });

  test('opens on the violation, is never green beside it, and switches to another violated check', async () => {
    const text = `question: Why?
duration: 6s
components:
  users: { type: clients, rate: 40/s, reads: 50%, keys: 2, calls: db }
  db: { type: kv store, replicas: "1, async", replication lag: 1s, read from: replicas }
checks: { reads: never stale, p99: 100us }
expect: { violated: [reads] }`;
    const { page, complaints, close } = await visit(browser(), urlOf('violated', text));
    const firstChart = page.locator('#time figcaption').first();
    const [stale] = (await page.innerText('#stale-reads')).match(/\d+/);
    expect(await page.innerText('#headline')).toContain(`“reads” is violated at ${await page.innerText('#clock')}`);
    expect(await firstChart.innerText()).toMatch(new RegExp(`^Stale reads\\s+${stale} `));
    for (const at of [0, 3, 6]) {
      await scrub(page, at);
      expect(await page.locator('#now:not(.is-good) #headline.bad').count()).toBe(1);
    }
    await page.click('[data-check=p99]');
    expect(await page.innerText('#headline')).toContain('“p99”');
    expect(await firstChart.innerText()).toMatch(/^Latency/);
    expect(complaints).toEqual([]);
    await close();
  });

  test('crashing a component on the map adds the fault to the YAML, and undo removes it', async () => {
    const { page, complaints, close } = await visit(browser(), lightUrl);
    const before = await textOf(page);
    const digest = digestOf(light);
    await scrub(page, 3);
    await page
      .locator('#boxes')
      .getByRole('button', { name: /^web: / })
      .click();
    expect(await page.locator('.of-part').first().innerText()).toBe('  web:');
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('#struck', { hasText: 'web has crashed.' }).waitFor();
    expect(await textOf(page)).toContain('  - { crash: web, at: 3s, for: 3s }\n');
    await page.getByRole('button', { name: 'Undo' }).click();
    await said(page, digest);
    expect(await textOf(page)).toBe(before);
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows every error at its line, and runs again when they are fixed', async () => {
    const { page, complaints, close } = await visit(browser(), lightUrl);
    const text = await textOf(page);
    await write(page, text.replace('rate: 11/s', 'rate: often').replace('cores: 4', 'croes: 4'));
    await page.locator('.cm-lintRange-error').nth(1).waitFor();
    expect(await page.locator('.problems li').allInnerTexts()).toEqual([
      expect.stringContaining('.visitors.rate: '),
      expect.stringMatching(/\.web\.croes: .*cores/),
    ]);
    await write(page, text);
    await said(page, digestOf(light));
    expect(await page.locator('.cm-lintRange-error').count()).toBe(0);
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows a hint for a design that has never run, and offers the map as a table', async () => {
    const path = join(folder, 'broken.html');
    writeFileSync(path, renderWorkbench([{ file: 'a.yaml', name: 'a', text: 'question: What?\n' }]));
    const { page, complaints, close } = await visit(browser(), pathToFileURL(path).href);
    expect(await page.locator('#headline').innerText()).toContain('errors');
    await write(page, readFileSync(light, 'utf8'));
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
    expect(await page.locator('#fare').innerText()).toMatch(/^All requests succeed/);
    expect(await page.locator('#time .dash-legend').first().innerText()).toMatch(/retries: 3\) 0\/s/);
    await close();
  });

  test('the first screen has the whole map, the fault buttons and the charts of an endpoint', async () => {
    const text = `question: Does the shop survive?
duration: 8s
components:
  web: { type: clients, rate: 20/s, reads: 50%, endpoints: { list: 80%, pay: 20% }, calls: lb }
  app: { type: clients, rate: 10/s, endpoints: { list: 80%, pay: 20% }, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2, endpoints: { list: { calls: [a, b, c] }, pay: { calls: [bank, db] } } }
  a: { type: server }
  b: { type: server }
  c: { type: server }
  bank: { type: server }
  forgotten: { type: server }
  db: { type: kv store }
faults: [{ crash: bank, at: 3s, for: 3s }]`;
    const { page, complaints, close } = await visit(browser(), urlOf('shop', text));
    await page
      .locator('#boxes')
      .getByRole('button', { name: /^api: / })
      .click();
    for (const selector of ['#stage', '#tools']) {
      const { y, height } = await page.locator(selector).boundingBox();
      expect(y + height + (await page.evaluate(() => scrollY))).toBeLessThanOrEqual(900);
    }
    const pay = page.getByRole('group', { name: 'Endpoints' }).getByRole('button', { name: /pay/ });
    await pay.click();
    expect(await page.locator('#time .dash-title').innerText()).toContain(': pay');
    await pay.click();
    expect(await page.locator('#time .dash-title').innerText()).not.toContain('pay');
    expect(await page.locator('#totals').innerText()).toMatch(/pay[^]*db: writes/);
    expect(await page.locator('#warnings').innerText()).toContain('forgotten');
    expect(complaints).toEqual([]);
    await close();
  });

  const header = 'question: Why?\nduration: 12s\ncomponents:\n';
  const names = Array.from({ length: 11 }, (_, i) => `s${i}`);
  test.each([
    ['chain', (i) => names[i + 1] ?? 'none'],
    ['fan-out', (i) => (i === 0 ? `[${names.slice(1)}]` : 'none')],
  ])('a %s of twelve components is legible on the first screen', async (name, callsOf) => {
    const servers = names.map((one, i) => `  ${one}: { type: server, instances: 2, calls: ${callsOf(i)} }\n`);
    const text = `${header}  users: { type: clients, rate: 10/s, calls: s0 }\n${servers.join('')}`;
    const { page, close } = await visit(browser(), urlOf(name, text));
    const boxes = await page
      .locator('#boxes button')
      .evaluateAll((all) => all.map((one) => ({ ...one.getBoundingClientRect().toJSON(), unscaled: one.offsetWidth })));
    expect(boxes).toHaveLength(12);
    for (const a of boxes) {
      expect([a.right <= 1440, a.bottom <= 900, a.width / a.unscaled > 0.8]).toEqual([true, true, true]);
      expect(boxes.filter((b) => a.x < b.right && b.x < a.right && a.y < b.bottom && b.y < a.bottom)).toEqual([a]);
    }
    await close();
  });

  test('the sentence and the arrows have the rates of the chart, and shapes follow types', async () => {
    const text = `${header}  users: { type: clients, rate: 30/s, calls: cache }
  cache: { type: load balancer, instances: 2, health check: 200ms, calls: database }
  database: { type: server, instances: 2, service time: exponential 20ms }`;
    const { page, close } = await visit(browser(), urlOf('numbers', text));
    const numbers = async (selector) =>
      (await page.locator(selector).allTextContents())
        .join(' ')
        .match(/\d+(\.\d+)?/g)
        .map(Math.round);
    for (const at of [3, 6, 9]) {
      await scrub(page, at);
      const [successful, offered] = await numbers('#time .dash-legend b');
      expect(await numbers('#fare')).toEqual([offered, successful]);
      expect(await numbers('#map-figure .rates')).toEqual([offered, offered]);
    }
    expect(await page.locator('[data-shape]').getAttribute('data-shape')).toBe('balancer');
    await close();
  });

  test('an uneven backend is on the first screen, and an applied remedy makes the checks hold', async () => {
    const text = readFileSync('test/fixtures/designs/fast-failing-backend.yaml', 'utf8').replace('100/s', '30/s');
    const { page, complaints, close } = await visit(browser(), urlOf('remedies', text.replace(' | round robin', '')));
    const note = page.locator('#stale-reads', { hasText: 'api.1' });
    expect((await note.boundingBox()).y).toBeLessThan(page.viewportSize().height);
    await page.locator('#find-remedies').click();
    await page.locator('#remedies [data-apply]').first().click({ timeout: 60_000 });
    await page.locator('#find-remedies').waitFor({ state: 'hidden' });
    expect(await page.locator('#verdict').innerText()).toMatch(/held/);
    expect(await textOf(page)).toContain('outlier detection: { always eject one: yes }');
    expect(complaints).toEqual([]);
    await close();
  });

  test('the controls of a component edit the YAML from the keyboard, and stale reads appear', async () => {
    const text = `${header}  users: { type: clients, rate: 60/s, reads: 100%, keys: 2, calls: db } # hot keys
  db: { type: kv store, replicas: "2, async", replication lag: 1s, read from: replicas }`;
    const { page, complaints, close } = await visit(browser(), urlOf('fields', text));
    await page.getByTitle('Select users').press('Enter');
    expect(await page.locator('#stale-reads').innerText()).toBe('');
    await page.getByLabel('reads of users').focus();
    for (const [typed, status] of [
      ['<img src=x> }', 'users.reads'],
      ['50%', 'digest'],
    ]) {
      await page.keyboard.press('ControlOrMeta+a');
      await page.keyboard.type(`${typed}\n`);
      await said(page, status);
      expect(await page.locator('img').count()).toBe(0);
    }
    expect(await page.locator('#stale-reads').innerText()).toMatch(/^users: \d+ of \d+/);
    await page.getByTitle('Select db').press('Enter');
    await page.getByLabel('read from of db').selectOption('primary');
    await page.locator('#stale-reads').waitFor({ state: 'hidden' });
    expect(await textOf(page)).toBe(text.replace('100%', '50%').replace('from: replicas', 'from: primary'));
    expect(complaints).toEqual([]);
    await close();
  });

  test('finds faults that violate a check, and writes them into the YAML', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    await page.getByRole('button', { name: 'Find what breaks it' }).click();
    await page.getByRole('button', { name: 'Use these faults' }).click();
    await page.locator('#verdict', { hasText: '1 of 1 check violated' }).waitFor();
    expect(await textOf(page)).not.toContain('by: 12x');
    expect(complaints).toEqual([]);
    await close();
  });

  test('a share link contains the design, and user text is escaped', async () => {
    const { page, close } = await visit(browser(), lightUrl);
    const text = (await textOf(page)).replace('A stock', '<img src=x onerror=alert(1)> A stock');
    await write(page, text);
    await page.locator('#question', { hasText: '<img' }).waitFor();
    await page.waitForURL(/#design=/);
    const other = await visit(browser(), page.url());
    expect(await textOf(other.page)).toBe(text);
    expect(await other.page.locator('img').count()).toBe(0);
    expect(other.complaints).toEqual([]);
    await Promise.all([close(), other.close()]);
  });

  test('a truncated share link shows an error instead of a design', async () => {
    const link = await encodeShareLink(readNamed(join(EXAMPLES, 'cold-cache.yaml')));
    const { page, complaints, close } = await visit(browser(), lightUrl + link.slice(0, -40), { bypassCSP: true });
    expect(await page.getByRole('alert').isVisible()).toBe(true);
    expect(await page.locator('#editor').isVisible()).toBe(false);
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.locator('#link-error-action').click();
    await said(page, digestOf(light));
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
      const { page, close } = await visit(browser(), lightUrl, {
        colorScheme,
        viewport: { width, height: 844 },
        bypassCSP: true,
      });
      await page
        .locator('#boxes')
        .getByRole('button', { name: /^stock: / })
        .click();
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
