import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('test');

/** Runs the scenarios, and returns the links and commands in the explanation of one report. */
async function referencesAfter(out: string, scenarios: string[], report: string) {
  await attempt(['run', ...scenarios, '--reporter', 'html', '--pages', 'quick', '--out', join(folder, out)]);
  const [lesson] = /<section id="lesson".*?<\/section>/s.exec(readFileSync(join(folder, out, report), 'utf8'));
  const links = [...lesson.matchAll(/href="(.*?)"/g)].map(([, url]) => url);
  expect(links.filter((url) => !existsSync(join(folder, out, url)))).toEqual([]);
  return { links, commands: lesson.match(/orrery run [^<]*/g) ?? [] };
}

test('a report links to its fix if that report is written by the same or an earlier command @slow', async () => {
  const broken = 'skewed-clock-update';
  const fixed = 'skewed-clock-update-client';
  const [brokenPage, fixedPage] = [broken, fixed].map((name) => `${name}-${broken}.html`);
  const alone = await referencesAfter('apart', [broken], brokenPage);
  expect(alone).toEqual({ links: [], commands: [`orrery run ${fixed} --reporter html`] });
  expect(await referencesAfter('apart', [fixed], fixedPage)).toEqual({ links: [brokenPage], commands: [] });
  expect(await referencesAfter('both', [broken, fixed], brokenPage)).toEqual({ links: [fixedPage], commands: [] });
});

test('a fix in the same file is run as file#name, and has a page even if it cannot run @slow', async () => {
  const file = join(folder, 'pair.ts');
  writeFileSync(
    file,
    `import { defineScenario, holds } from 'orrery';
    const scenario = (name, more) => defineScenario({
      name, question: 'Does it run?', duration: '1s', recovery: false, expect: holds(),
      build: () => ({}), faults: () => [], checks: () => [], ...more,
    });
    export default [scenario('bad', { fixedBy: ['good'] }), scenario('good', { build() { throw new Error('boom'); } })];`,
  );
  const { commands } = await referencesAfter('one', [`${file}#bad`], 'bad-bad.html');
  expect(commands).toEqual([expect.stringContaining('pair.ts#good')]);
  expect((await referencesAfter('two', [file], 'bad-bad.html')).links).toEqual(['good-good.html']);
  expect(readFileSync(join(folder, 'two', 'good-good.html'), 'utf8')).toContain('boom');
});
