import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { htmlReport } from '../../reports/index.ts';
import { simulate } from '../programs/simulate.ts';
import { describeInBrowser } from '../support/browser.ts';
import { pageAssets } from '../support/page-assets.ts';
import { makeFolder } from '../support/folders.ts';
import { accessibilityViolations } from './accessibility.ts';
import { visit } from './recorded-page.ts';

describeInBrowser('the report of a run with a service', (browser) => {
  let folder;
  const url = () => pathToFileURL(join(folder, 'report.html')).href;
  beforeAll(async () => {
    folder = makeFolder('services');
    const result = await simulate('test/services/reports', 'ledger.ts#twice', { record: true });
    const options = { assets: pageAssets(), replayCommand: 'replay', compress: gzipSync };
    writeFileSync(join(folder, 'report.html'), htmlReport(result, options));
    const frames = [1, 2, 3].map((line) => ({
      file: '<img>.js',
      line,
      code: { first: 1, lines: ['a', 'b', '<img>'] },
    }));
    const { at } = result.serviceRequests.requests.find(({ text }) => text === 'unlock');
    const events = [
      { at, kind: 'call', where: 'app-1 → db', text: '"><img>'.repeat(50), outcome: 'reset', isBad: true, frames },
    ];
    const difference = { title: '<img>', shared: ['COMMIT'], normally: ['mail'], here: ['crash'] };
    writeFileSync(
      join(folder, 'evidence.html'),
      htmlReport({ ...result, evidence: { events, omitted: 0, difference } }, options),
    );
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test('opens at the related requests, filters them, and shares its cursor with the event list', async () => {
    const { page, complaints, close } = await visit(browser(), url());
    const requests = () => page.locator('#request-rows td:nth-child(4) > code').allInnerTexts();
    expect(await page.locator('#witness table').innerText()).toMatch(/order_id\s+n\s+2\s+2/);
    await page.getByRole('tab', { name: 'Requests' }).click();
    expect(await requests()).toEqual(['charge order:2', 'charge order:2', 'lock']);
    await page.locator('#request-rows tr[aria-current]:last-child').waitFor();

    await page.locator('#request-rows td:nth-child(4)').first().click();
    await page.getByRole('tab', { name: 'events' }).click();
    await page.locator('#event-detail pre', { hasText: /app-1:\d+ charge order:2/ }).waitFor();
    expect(await page.locator('#event-rows').innerText()).not.toMatch(/ (data|ack)\b/);
    await page.locator('#show-segments').check();
    expect(await page.locator('#event-rows').innerText()).toMatch(/ data\b/);

    await page.getByRole('tab', { name: 'Requests' }).click();
    await page.locator('#request-search').fill('duplicate img');
    expect(await requests()).toEqual(['insert <img src=x>']);
    expect(await page.locator('#requests :is(img, b)').count()).toBe(0);
    await page.locator('#request-search').fill('');
    await page.locator('#request-kind').selectOption('open');
    expect(await requests()).toEqual(['lock']);
    await page.locator('#request-rows .lock button').click();
    const sessions = await page.locator('#request-rows td:nth-child(2)').allInnerTexts();
    // The holder's requests, and the request that it blocks.
    expect(sessions.map((session) => session.split(':')[0])).toEqual([...Array(4).fill('app-2'), 'app-1']);
    expect(complaints).toEqual([]);
    await close();
  });

  test('starts with the evidence, which links to the code and the events', async () => {
    const { page, close } = await visit(browser(), new URL('evidence.html', url()).href, { bypassCSP: true });
    expect(await page.locator('#code').innerText()).toMatch(/COMMIT → mail.*COMMIT → crash/s);
    expect(await page.locator(':is(#evidence, #code) img').count()).toBe(0);
    for (const part of ['#steps', '#evidence', '#code', '#diagram']) {
      const { y, height } = await page.locator(part).boundingBox();
      expect([part, y + height <= 900]).toEqual([part, true]);
    }
    await page.locator('#evidence [data-frame]').last().click();
    expect(await page.locator('#code [open] [aria-current]').innerText()).toBe('<img>');
    await page.locator('#evidence [data-at]').click();
    await page.locator('#event-detail pre', { hasText: 'unlock' }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await close();
  });

  test('has the charts of the service, and no serious accessibility violations', async () => {
    const { page, close } = await visit(browser(), url(), { bypassCSP: true });
    await page.getByRole('tab', { name: 'Metrics' }).click();
    const titles = await page.locator('#services figcaption strong').allInnerTexts();
    expect(titles).toEqual(['Throughput', 'Latency', 'Error responses', 'Waiting for locks']);
    expect(await accessibilityViolations(page)).toEqual([]);
    await close();
  });
});
