/** A report shows a verdict only with the inputs that produced it, and its address restores what was shown. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { describeInBrowser } from '../support/browser.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { compared, named, PageFolder, saidAgain, visit } from './recorded-page.ts';
import { reportIn, runStarter } from './starters.ts';

const headline = (page) => page.locator('.run-header').innerText();
const currentStep = (page, number) => page.locator(`[data-step="${number}"][aria-current]`).waitFor();
/** Selections that follow each other more quickly share an entry of the history. */
const likeAPerson = (page) => page.waitForTimeout(300);

describeInBrowser('what-if', (browser) => {
  let folder: PageFolder;
  let url: string;
  beforeAll(async () => {
    folder = await PageFolder.of(['split-brain']);
    url = folder.write(named('split-brain')).url;
  });
  afterAll(() => folder.remove());
  const opened = async (address = url) => {
    const visited = await visit(browser(), address);
    await saidAgain(visited.page);
    await visited.page.locator('.seed-and-parameters').waitFor();
    return visited;
  };

  test('the headline follows the edits, and a run that they have overtaken is never shown', async () => {
    const { page, complaints, close } = await opened();
    const recorded = await headline(page);
    expect(recorded).toMatch(/\d+ of \d+ acknowledged writes are lost/);
    const during = await page.evaluate(() => {
      const toggle = () => document.querySelector<HTMLElement>('[data-fault]').click();
      toggle();
      const text = document.querySelector('main').innerText;
      toggle();
      return text;
    });
    expect(during).not.toMatch(/writes are lost|is violated|✓ holds/);
    // The worker answers in order, so the overtaken run has ended once the state is shown.
    await page.locator('[data-step="2"]').click();
    await page.locator('#state-said', { hasText: 'at 5.01' }).waitFor();
    expect([await headline(page), await page.locator('.compared').count()]).toEqual([recorded, 0]);
    await page.locator('[data-fault]').uncheck();
    await compared(page);
    expect(await headline(page)).toContain('✓ holds');
    expect(await headline(page)).not.toContain('are lost');
    expect(complaints).toEqual([]);
    await close();
  });

  test('a stopped run has no verdict, and can be run again', async () => {
    const { page, close } = await opened();
    await page.evaluate(() => {
      document.querySelector<HTMLElement>('[data-fault]').click();
      [...document.querySelectorAll<HTMLElement>('#past button')].find((one) => one.textContent === 'Stop').click();
    });
    await page.getByRole('button', { name: 'Run again' }).waitFor();
    expect(await headline(page)).not.toMatch(/✓|✗/);
    await page.getByRole('button', { name: 'Run again' }).click();
    expect(await compared(page)).toContain('✓ holds');
    await close();
  });

  test('a parameter moves the faults that depend on it, as in the command, and the address has the edit', async () => {
    const { page, complaints, close } = await opened();
    const { digest } = run(named('split-brain'), { params: { faultFor: '100ms' } });
    await page.locator('.seed-and-parameters summary').click();
    await page.locator('input[name="past.faultFor"]').fill('100ms');
    await page.keyboard.press('Enter');
    expect(await compared(page)).toContain(digest);
    expect(await page.evaluate(() => document.activeElement.getAttribute('name'))).toBe('past.faultFor');
    await likeAPerson(page);
    await page.locator('[data-step="2"]').click();
    await page.waitForURL(/s=2.*w=/);
    const other = await opened(page.url());
    expect(await compared(other.page)).toContain(digest);
    await currentStep(other.page, 2);
    await page.goBack();
    await page.goBack();
    await page.locator('#verdict').waitFor();
    await page.goForward();
    expect(await compared(page)).toContain(digest);
    expect([...complaints, ...other.complaints]).toEqual([]);
    await Promise.all([close(), other.close()]);
  });

  test('arrow keys stay with the focused control, and the focus survives a redraw', async () => {
    const { page, close } = await opened();
    const step = () => page.locator('[data-step][aria-current]').getAttribute('data-step');
    const before = await step();
    await page.locator('.seed-and-parameters summary').click();
    for (const control of ['#past select', '#state-frame', '[data-edit]']) {
      await page.locator(control).first().focus();
      const isTaken = await page.evaluate(
        () =>
          !document.activeElement.dispatchEvent(
            new KeyboardEvent('keydown', { key: 'ArrowUp', bubbles: true, cancelable: true }),
          ),
      );
      expect([control, isTaken, await step()]).toEqual([control, false, before]);
    }
    await page.locator('[data-fault]').focus();
    await page.keyboard.press('Space');
    await compared(page);
    expect(await page.evaluate(() => document.activeElement.dataset.fault)).toBe('F1');
    await page.getByRole('button', { name: 'Reset to the recorded run' }).press('Enter');
    expect(await page.evaluate(() => document.activeElement.closest('#past') !== null)).toBe(true);
    await close();
  });
});

describeInBrowser('the report of a starter', (browser) => {
  const project = temporaryFolders('starter');
  const markedLine = (page, line) => page.locator('#source-said', { hasText: new RegExp(`:${line}\\b`) }).waitFor();

  test('class: opens on the stale write, and an entry of a Map leads to its own write', async () => {
    const { url, lineOf } = runStarter('class', project);
    const { page, complaints, close } = await visit(browser(), url);
    await markedLine(page, lineOf('cache.ts', 'entries.set'));
    const opening = await page.locator('[data-step][aria-current]').getAttribute('data-step');
    await page.locator('[data-step]').last().click();
    const entry = page.locator('#state-nodes [role=link]', { hasText: 'x =>' });
    expect(await entry.evaluate((one) => getComputedStyle(one).textDecorationLine)).toBe('underline');
    await likeAPerson(page);
    await entry.click();
    await currentStep(page, opening);
    await page.goBack();
    await page.locator('.is-violation [aria-current]').waitFor();
    await page.locator('[data-step]', { hasText: 'stores x' }).first().click();
    await page.locator('#state-changes', { hasText: 'storage of db: x' }).waitFor();
    await page.locator('#state-nodes .storage', { hasText: 'not synced yet' }).waitFor();
    expect(complaints).toEqual([]);
    await close();
  });

  test('client-server: shows each frame of a step, and a link restores every step', async () => {
    const { url, lineOf } = runStarter('client-server', project);
    const { page, complaints, close } = await visit(browser(), url);
    await markedLine(page, lineOf('outbox.ts', '#save([])'));
    await page.locator('#source-stack button', { hasText: '#save' }).click();
    await markedLine(page, lineOf('outbox.ts', 'this.pending = notes'));
    const links = [];
    for (let number = 1; number <= (await page.locator('[data-step]').count()); number++) {
      await page.locator(`[data-step="${number}"]`).click();
      await page.waitForURL(new RegExp(`s=${number}&`));
      links.push(page.url());
    }
    for (const [i, link] of links.entries()) {
      await page.goto('about:blank');
      await page.goto(link);
      await currentStep(page, i + 1);
    }
    expect(complaints).toEqual([]);
    await close();
  });

  test('design: has the bottleneck, the components and the remedies, and opens on the overloaded component @long', async () => {
    const { url, cwd, stdout } = runStarter('design', project, '--remedies');
    const { page, complaints, close } = await visit(browser(), url);
    await saidAgain(page);
    expect(await page.locator('#load').innerText()).toContain(/bottleneck: (.*)/.exec(stdout)[1]);
    expect(await page.locator('#load tbody th').allInnerTexts()).toEqual(['shop', 'database']);
    expect(await page.locator('#components [aria-pressed=true]').innerText()).toMatch(/^database/);
    const options = [...stdout.matchAll(/^ +\d\. -p '?([^'\n]*)/gm)].map(([, option]) => option);
    expect(await page.locator('#remedies button').count()).toBe(options.length);
    const fixed = JSON.parse(runOrrery(['run', 'shop.orrery.yaml', '-p', options[0], '--json'], { cwd }).stdout);
    await page.locator('#remedies button').first().click();
    expect(await compared(page)).toContain(fixed.runs[0].result.digest);
    expect(await headline(page)).toContain('✓ holds');
    expect(complaints).toEqual([]);
    await close();
  });

  test('the first chart has only the endpoint that the check counts @long', async () => {
    const out = project();
    runOrrery(['run', 'examples/incidents/pool-exhaustion.yaml', '--reporter', 'html', '--out', out]);
    runOrrery(['open', 'examples/incidents/pool-exhaustion.yaml', '--out', `${out}/bench`]);
    for (const url of [reportIn(out), reportIn(`${out}/bench`)]) {
      const { page, close } = await visit(browser(), url);
      expect(await page.locator('.dash-clients .dash-panel').first().innerText()).toMatch(/^Latency of dashboard\b/);
      await close();
    }
  });
});
