/** The HTML report shows the user's code, and leads from a value to the line that wrote it. */
import { beforeAll, expect, test } from '@jest/globals';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { describeInBrowser } from '../support/browser.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { compared, saidAgain, visit } from './recorded-page.ts';
import { lineOf, SOURCE_PROJECT } from './source-project.ts';

/** A counter that a crash resets. */
const ACTOR = `import { always, crash, defineActor, defineScenario, holds } from 'orrery';
export default defineScenario({
  name: 'ticks', question: 'Does it count on?', duration: '1s', recovery: false, expect: holds(),
  faults: () => [crash({ node: 'a', at: '350ms', for: '10ms' })],
  build: ({ world }) => ({ node: world.node('a', { actor: defineActor({
    role: 'node',
    init: () => ({ ticks: 0, isLate: false }),
    start: (_state, ctx) => ctx.setTimer('tick', '100ms'),
    timers: { tick(state, ctx) {
      state.ticks++;
      state.isLate = ctx.clock.wall > 650_000;
      ctx.setTimer('tick', '100ms');
    } },
  }) }) }),
  checks: ({ node }) => [always('counts', (view) => !view.state(node)?.isLate || view.state(node).ticks > 5)],
});
`;

/** A counter that is stored before it changes, restarts once, and misses its deadline. */
const STORED = `import { asyncNodes, crash, defineScenario, eventually, holds } from 'orrery';
export default defineScenario({
  name: 'stored', question: 'Does it count enough?', duration: '3s', recovery: false, expect: holds(),
  faults: () => [crash({ node: 'a', at: '250ms', for: '1ms' })],
  build: ({ world }) => ({ nodes: asyncNodes(world, 'node', ['a'], async ({ show, storage }) => {
    const state = { count: 0, ticks: 0 };
    show(() => state);
    state.count = (await storage.get('count')) ?? 0;
    setInterval(() => state.ticks++, 70);
    while (state.count < 4) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      await storage.put('count', state.count + 1);
      state.count++;
    }
  }) }),
  checks: ({ nodes }) => [eventually('enough', (view) => {
    const { count, ticks } = view.state(nodes[0]) ?? {};
    return count + ticks >= 32;
  }, { within: '2s' })],
});
`;

const card = (page: Page, node: string) => page.locator('.state', { has: page.locator(`strong:text-is("${node}")`) });

/** Waits until the source pane marks a place, and returns the code there. */
async function markedCode(page: Page, file: string, line: number): Promise<string> {
  await page.locator('#source-said', { hasText: new RegExp(`^${file}:${line}\\b`) }).waitFor({ timeout: 20_000 });
  return page.locator('#source-lines [aria-current]').innerText();
}

async function shownState(page: Page, node: string): Promise<Record<string, string>> {
  const names = await card(page, node).locator('dl:not(.storage) dt').allTextContents();
  const values = await card(page, node).locator('dl:not(.storage) dd').allTextContents();
  return Object.fromEntries(names.map((name, i) => [name, values[i]]));
}

describeInBrowser('the source in a report', (browser) => {
  const project = temporaryFolders('source');
  const reportOf = (files: Record<string, string>, ...args: string[]): string => {
    const cwd = project(files);
    runOrrery(['run', ...args, '--reporter', 'html', '--out', 'out'], { cwd });
    const name = readdirSync(join(cwd, 'out')).find((file) => file.endsWith('.html') && file !== 'index.html');
    return pathToFileURL(join(cwd, 'out', name)).href;
  };
  let url = '';
  beforeAll(() => void (url = reportOf(SOURCE_PROJECT, 'copy.ts')));

  test('a wrong value leads to the line that wrote it, and its message to the line that sent it', async () => {
    const { page, complaints, close } = await visit(browser(), url);
    await markedCode(page, 'follower/node.ts', lineOf('follower/node.ts', 'committed = true'));
    await card(page, 'follower').getByRole('link', { name: 'wrong' }).click();
    expect(await markedCode(page, 'follower/node.ts', lineOf('follower/node.ts', "'wrong'"))).toContain("'wrong'");
    await page.locator('#state-changes ins', { hasText: 'wrong' }).waitFor();
    // The same event has written another field in another line.
    await card(page, 'follower').getByRole('link', { name: '2', exact: true }).click();
    await markedCode(page, 'follower/node.ts', lineOf('follower/node.ts', 'this.appends ='));
    await page.locator('#state-sending').click();
    expect(await markedCode(page, 'leader/node.ts', lineOf('leader/node.ts', "'append'"))).toContain("'append'");
    expect(await page.locator('#source-lines').innerText()).toContain('</script><img');
    expect(await page.locator('#source img').count()).toBe(0);
    expect(complaints).toEqual([]);
    await close();
  });

  test('an old value leads to the write before, and an event without a line has no source', async () => {
    const { page, close } = await visit(browser(), url);
    await card(page, 'follower').getByRole('link', { name: '5', exact: true }).click();
    await page.locator('#state-changes del:text-is("4")').click();
    await page.locator('#state-changes ins:text-is("4")').waitFor();
    await page.evaluate(() => void (location.hash = '#e=1'));
    await page.locator('#source-lines:empty').waitFor({ state: 'attached' });
    await close();
  });

  test('the state of async nodes is shown as it was recorded, whatever its fields are named', async () => {
    const { page, close } = await visit(browser(), url);
    await card(page, 'leader').waitFor();
    expect(await shownState(page, 'leader')).toEqual({ log: '[v1, v2, v3, v4, v5]', validUntil: '15005', tags: '5' });
    expect(await shownState(page, 'follower')).toEqual({
      log: '[v1, wrong, v3, v4, v5]',
      appends: '5',
      committed: 'true',
      owner: 'null',
      note: '""',
    });
    await close();
  });

  test('a deadline, an fsync and a restart have the state that their steps describe', async () => {
    const { page, close } = await visit(browser(), reportOf({ 'stored.ts': STORED }, 'stored.ts'));
    await card(page, 'a').waitFor();
    // The node has restarted at 351 ms, and the deadline is at 2,251 ms.
    await page.locator('[data-step]').last().click();
    await page.locator('#state-said', { hasText: /at 2\.2/ }).waitFor({ timeout: 20_000 });
    expect(await shownState(page, 'a')).toEqual({ count: '4', ticks: '27' });
    await page.locator('[data-step]', { hasText: 'count: 3 → 4' }).click();
    await page.locator('#state-changes li', { hasText: /count 3 → 4/ }).waitFor();
    await page.locator('[data-step]', { hasText: 'restarts' }).click();
    await page.locator('#state-changes li', { hasText: /ticks 3 → 0/ }).waitFor();
    expect(await page.locator('#state-changes li').count()).toBe(1);
    expect(await shownState(page, 'a')).toEqual({ count: '2', ticks: '0' });
    await close();
  });

  test.each(['recorded', 'quick'])(
    '%s: without its fault, a run keeps neither its state nor its line',
    async (kind) => {
      const { page, complaints, close } = await visit(
        browser(),
        reportOf({ 'ticks.ts': ACTOR }, 'ticks.ts', '--pages', kind),
      );
      await saidAgain(page);
      await card(page, 'a').locator('dl div', { hasText: 'ticks' }).getByRole('link').click({ timeout: 20_000 });
      expect(await markedCode(page, 'ticks.ts', 10)).toContain('ticks++');
      const before = await page.locator('#state-frame').innerText();
      await page.locator('#faults [data-fault]').first().click();
      await compared(page);
      await page.locator('#source-lines:empty').waitFor({ state: 'attached' });
      await page.waitForFunction((old) => document.getElementById('state-frame').innerText !== old, before);
      expect(complaints).toEqual([]);
      await close();
    },
  );
});
