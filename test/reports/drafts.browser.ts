/** The workbench loses no text, and shows a verdict only with the text that produced it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { renderWorkbench } from '../../cli/html/workbench.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { RandomStream, run } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { temporaryFolder } from '../support/folders.ts';
import { visit } from './recorded-page.ts';
import { said, textOf, write } from './workbench-page.ts';
import { oneIn } from '../support/one-in.ts';

const designOf = ({ rate = '20/s', duration = '4s', faults = '' } = {}) => `question: Does it serve?
duration: ${duration}
components:
  users: { type: clients, rate: ${rate}, calls: { db: { timeout: 100ms } } }
  db: { type: server }
checks: { availability: 99% }
${faults}`;
const CRASH = 'faults: [{ crash: db, at: 2s, for: 1s }]\n';
const ORIGINAL = designOf();
const CRASHING = designOf({ faults: CRASH });
/** It runs until it is stopped. */
const ENDLESS = designOf({ rate: '500/s', duration: '1h', faults: CRASH });
const INVALID = designOf({ rate: 'fast' });
const SECRET = designOf({ rate: '20/s | 30/s' }).replace('Does it serve', 'Is it secret');

function resultOf(text) {
  const scenario = scenarioOf(parseDesign(text, 'shop').design);
  return run(scenario, { seed: scenario.seed });
}
const settled = (page, text) => said(page, resultOf(text).digest);
const VERDICT = /held|violated|No faults are injected/;
const shownText = (page) =>
  page.evaluate(() => ['verdict', 'now', 'promises'].map((id) => document.getElementById(id).innerText).join());
const ready = (page) => page.locator('.cm-content').waitFor();

describeInBrowser('drafts and verdicts of the workbench', (browser) => {
  const folder = temporaryFolder('drafts');
  const file = join(folder, 'bench.html');
  const pageWith = (text) =>
    renderWorkbench([
      { file: 'shop.yaml', name: 'shop', text },
      { file: 'other.yaml', name: 'other', text: SECRET },
    ]);
  const server = createServer((_request, response) =>
    response.setHeader('content-type', 'text/html').end(readFileSync(file)),
  );
  const urls = { 'file:': pathToFileURL(file).href, 'http:': '' };
  beforeAll(async () => {
    writeFileSync(file, pageWith(ORIGINAL));
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    urls['http:'] = `http://127.0.0.1:${server.address().port}/`;
  });
  afterAll(() => void server.close());

  oneIn(2, ['file:', 'http:'])(
    'an edit survives a reload, another design, Back and a new tab, from %s',
    async (scheme) => {
      const { page, complaints, close } = await visit(browser(), urls[scheme]);
      await write(page, CRASHING);
      await page.reload();
      await settled(page, CRASHING);
      await page.selectOption('#pick', { index: 1 });
      await page.waitForURL(/#other/);
      expect(await textOf(page)).toBe(SECRET);
      await page.goBack();
      await settled(page, CRASHING);
      const tab = await page.context().newPage();
      await page.close();
      await tab.goto(urls[scheme]);
      await settled(tab, CRASHING);
      // An edit of the original is another draft.
      await tab.selectOption('#version', '');
      expect(await textOf(tab)).toBe(ORIGINAL);
      await write(tab, INVALID);
      await tab.selectOption('#version', { index: 2 });
      expect(await textOf(tab)).toBe(CRASHING);
      await tab.locator('#discard').click();
      expect([await textOf(tab), await tab.locator('#version option').count()]).toEqual([ORIGINAL, 2]);
      await tab.locator('#undo').click();
      expect(await textOf(tab)).toBe(CRASHING);
      expect(complaints).toEqual([]);
      await close();
    },
  );

  test('a page whose file has changed opens the file, and offers the draft', async () => {
    const own = join(folder, 'changed.html');
    writeFileSync(own, pageWith(ORIGINAL));
    const { page, close } = await visit(browser(), pathToFileURL(own).href);
    await write(page, INVALID);
    writeFileSync(own, pageWith(CRASHING));
    await page.reload();
    await settled(page, CRASHING);
    await page.selectOption('#version', { index: 1 });
    expect(await textOf(page)).toBe(INVALID);
    await close();
  });

  test('asks before leaving only if it could not store an edit', async () => {
    const { page, close } = await visit(browser(), urls['file:']);
    const asks = () => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
    await write(page, INVALID);
    expect(await asks()).toBe(false);
    await page.evaluate(() => {
      Storage.prototype.setItem = () => {
        throw new DOMException('full', 'QuotaExceededError');
      };
    });
    await write(page, CRASHING);
    expect(await asks()).toBe(true);
    await page.selectOption('#pick', { index: 1 });
    await page.selectOption('#pick', { index: 0 });
    expect(await textOf(page)).toBe(CRASHING);
    await close();
  });

  test('a link has the text and the variant, and Back after copying it keeps the edits', async () => {
    const { page, close } = await visit(browser(), urls['http:'], {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    const text = designOf({ rate: '20/s | 30/s', faults: CRASH });
    await write(page, text);
    await page.locator('[data-variant="1"]').click();
    await page.waitForURL(/variant=1/);
    await page.getByRole('button', { name: 'Copy link' }).click();
    await page.getByRole('button', { name: 'Copied' }).waitFor();
    const other = await visit(browser(), await page.evaluate(() => navigator.clipboard.readText()));
    await other.page.locator('[data-variant="1"][aria-pressed=true]').waitFor();
    await page.goBack();
    await page.locator('[data-variant="0"][aria-pressed=true]').waitFor();
    expect([await textOf(page), await textOf(other.page)]).toEqual([text, text]);
    await Promise.all([close(), other.close()]);
  });

  test('from disk, it offers a page that has the shown design and variant, and no other design', async () => {
    const { page, close } = await visit(browser(), urls['file:']);
    const text = designOf({ rate: '20/s | 30/s', faults: `# </script><!--\n${CRASH}` });
    await write(page, text);
    await page.locator('[data-variant="1"]').click();
    const [download] = await Promise.all([page.waitForEvent('download'), page.locator('#share').click()]);
    await download.saveAs(join(folder, 'sent.html'));
    expect(readFileSync(join(folder, 'sent.html'), 'utf8')).not.toMatch(/secret|other\.yaml/);
    const other = await visit(browser(), pathToFileURL(join(folder, 'sent.html')).href);
    await other.page.locator('[data-variant="1"][aria-pressed=true]').waitFor();
    expect([await textOf(other.page), other.complaints]).toEqual([text, []]);
    await Promise.all([close(), other.close()]);
  });

  test('a stopped run has no verdict, and can be run again', async () => {
    const { page, close } = await visit(browser(), urls['file:']);
    expect(await shownText(page)).toMatch(VERDICT);
    await write(page, ENDLESS);
    await page.locator('#stop').waitFor();
    await page.locator('#stop').press('Enter');
    expect(await shownText(page)).not.toMatch(VERDICT);
    expect(await page.evaluate(() => document.activeElement.tagName)).not.toBe('BODY');
    await page.getByRole('button', { name: 'Run again' }).click();
    await page.locator('#stop').waitFor();
    await close();
  });

  test('a fault button works before the run has ended, and says why it cannot while the text has an error', async () => {
    const { page, close } = await visit(browser(), urls['file:']);
    await page.locator('#boxes').getByRole('button', { name: /^db: / }).click();
    await write(page, INVALID);
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('#refusal:not(:empty)').waitFor();
    expect(await textOf(page)).toBe(INVALID);
    await write(page, designOf({ rate: '500/s', duration: '1h' }));
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.locator('.cm-content', { hasText: 'crash: db' }).waitFor();
    await close();
  });

  test('on a phone, the editor is one tap away', async () => {
    const { page, close } = await visit(browser(), urls['file:'], {
      viewport: { width: 390, height: 844 },
      hasTouch: true,
    });
    expect((await page.locator('#edit').boundingBox()).y).toBeLessThan(200);
    await page.locator('#edit').tap();
    expect((await page.locator('#editor').boundingBox()).y).toBeLessThan(400);
    await page.keyboard.type('# typed\n');
    expect(await textOf(page)).toBe(`# typed\n${ORIGINAL}`);
    await close();
  });

  oneIn(2, ['1', '2'])(
    'random edits, stops, undos and reloads lose nothing and show no other verdict, seed %s',
    async (seed) => {
      const random = new RandomStream(seed, 'workbench');
      const { page, complaints, close } = await visit(browser(), urls['file:']);
      let texts = [ORIGINAL];
      const edit = async (text) => {
        if (text === texts.at(-1)) return;
        texts.push(text);
        await write(page, text);
      };
      const actions = [
        () => edit(designOf({ rate: `${random.between(10, 40)}/s`, faults: random.pick(['', CRASH]) })),
        () => edit(random.pick([ORIGINAL, CRASHING, INVALID, ENDLESS])),
        () => page.locator('#stop').dispatchEvent('click'),
        () => page.locator('#again').dispatchEvent('click'),
        () => page.waitForTimeout(random.between(100, 900)),
        async () => {
          await page.locator('#undo').click();
          if (texts.length > 1) texts.pop();
        },
        async () => {
          await page.reload();
          await ready(page);
          texts = texts.slice(-1);
        },
      ];
      let verdicts = 0;
      for (let i = 0; i < 30; i++) {
        await random.pick(actions)();
        const text = texts.at(-1);
        expect(await textOf(page)).toBe(text);
        const shown = await shownText(page);
        if (!VERDICT.test(shown)) continue;
        verdicts++;
        expect([INVALID, ENDLESS]).not.toContain(text);
        const { status, verdicts: own } = resultOf(text);
        expect(/violated/.test(shown)).toBe(status === 'violated');
        expect(shown).toContain(own.find(({ check }) => check === 'availability').message.split(';')[0]);
      }
      expect([verdicts > 0, complaints]).toEqual([true, []]);
      await close();
    },
  );
});
