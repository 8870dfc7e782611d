import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describeInBrowser } from '../support/browser.ts';
import { runOrrery } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';
import { saidAgain, visit } from './recorded-page.ts';

/** A scenario in which two nodes pass a ball until one does not return it. */
const OWN = `
import { always, count, defineActor, defineScenario, s, violates } from 'orrery';
interface Player { balls: number }
interface Ball { ball(payload: object): void }
export default defineScenario({
  name: 'own-game',
  question: 'Does the game end?',
  params: { most: count(40, { doc: 'the number of balls that violates the check' }), last: count(100, { doc: 'the ball that is not returned' }) },
  duration: s(90),
  recovery: false,
  expect: violates('few balls'),
  build({ world, params }) {
    const [left, right] = world.refs<Ball>('p', 2);
    const player = (other: typeof left) => defineActor<Player, Ball>({
      role: 'player',
      init: () => ({ balls: 0 }),
      on: { ball(state, _payload, ctx) {
        state.balls++;
        if (other !== undefined && state.balls < params.last) ctx.send(other, 'ball', {});
      } },
      start: (_state, ctx) => { if (other === right && right !== undefined) ctx.send(right, 'ball', {}); },
    });
    if (left !== undefined) world.node(left, { actor: player(right) });
    if (right !== undefined) world.node(right, { actor: player(left) });
    return { left };
  },
  checks: ({ left, params }) => [
    always('few balls', (view) => left === undefined || (view.state<Player>(left)?.balls ?? 0) < params.most),
  ],
});
`;

describeInBrowser('the report of a custom scenario', (browser) => {
  let folder = '';
  beforeAll(() => {
    folder = makeFolder('own');
    writeFileSync(join(folder, 'own.ts'), OWN);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const orrery = (...args: string[]): string => {
    const { stdout, stderr } = runOrrery(args, { cwd: folder });
    return stdout + stderr;
  };
  const pageOf = (out: string): string => join(folder, out, 'own-game-own-game.html');

  test('embeds the simulator, and its edited runs replay on the command line', async () => {
    for (const pages of ['recorded', 'seed']) {
      expect(orrery('run', 'own.ts', '--reporter', 'html', '--pages', pages, '--out', pages)).toContain('own-game');
      const { page, complaints, close } = await visit(browser(), pathToFileURL(pageOf(pages)).href);
      expect(await saidAgain(page)).toMatch(/^✓ Replayed in the browser: digest matches/);
      expect(await page.locator('#events-said').textContent()).toMatch(/^[\d,]+ trace rows$/);
      await page.locator('.seed-and-parameters summary').click();
      await page.locator('input[name="past.most"]').fill('30');
      await page.keyboard.press('Enter');
      await page.locator('.compared', { hasText: 'most 40 → 30' }).waitFor();
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: 'Download as a repro file' }).click(),
      ]);
      const repro = join(folder, pages, download.suggestedFilename());
      await download.saveAs(repro);
      expect(orrery('replay', repro)).toContain('replay: identical');
      expect(orrery('replay', pageOf(pages))).toContain('replay: identical');
      expect(complaints).toEqual([]);
      await close();
    }
    expect(statSync(pageOf('seed')).size).toBeLessThan(statSync(pageOf('recorded')).size);
  });

  test('replays with its digest if its top level reads the host and saves setTimeout', async () => {
    const top = `const later = setTimeout; const loaded = [Date.now(), Math.random()];
      import { webcrypto } from 'node:crypto';`;
    const init =
      'init() { const state = { balls: 0, loaded }; later(() => (state.id = webcrypto.randomUUID()), 5); return state; }';
    writeFileSync(join(folder, 'timers.ts'), top + OWN.replace('init: () => ({ balls: 0 })', init));
    orrery('run', 'timers.ts', '--reporter', 'html', '--out', 'timers');
    const { page, complaints, close } = await visit(browser(), pathToFileURL(pageOf('timers')).href);
    expect(await saidAgain(page)).toMatch(/^✓ Replayed in the browser: digest matches/);
    expect(complaints).toEqual([]);
    await close();
  });

  test('shows the window around the violation, with a warning, if the run is too long to record in full @long', async () => {
    const long = ['-p', 'most=100000', '-p', 'last=140000'];
    orrery('run', 'own.ts', ...long, '--reporter', 'html', '--out', 'long');
    const name = readdirSync(join(folder, 'long')).find((file) => /^own-game.*\.html$/.test(file)) ?? '';
    const { page, complaints, close } = await visit(browser(), pathToFileURL(join(folder, 'long', name)).href);
    expect(await saidAgain(page)).toMatch(/^✓ Replayed in the browser: digest matches/);
    const said = (await page.locator('[data-part=missing]').textContent()) ?? '';
    const [, from, to, end] = /Only a window was recorded: ([\d.]+) s to ([\d.]+) s of\s+([\d.]+) s/.exec(said) ?? [];
    const failed = /at ([\d.]+) s/.exec((await page.locator('#verdict').textContent()) ?? '')?.[1];
    expect(Number(from)).toBeGreaterThan(0);
    expect(Number(failed)).toBeGreaterThan(Number(from));
    expect(Number(failed)).toBeLessThan(Number(to));
    expect(Number(to)).toBeLessThan(Number(end));
    expect(complaints).toEqual([]);
    await close();
  });
});
