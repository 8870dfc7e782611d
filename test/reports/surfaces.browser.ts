/**
 * The library, the command line, the output of `explain` and the workbench must run a generated design identically.
 * `ORRERY_DESIGNS=2000 npm run test:browser -- surfaces` runs the full proof.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Page } from 'playwright-core';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { run, type RunResult } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { describeInBrowser } from '../support/browser.ts';
import { runOrrery } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';
import { faultyDesigns } from './faulty-designs.ts';
import { visit } from './recorded-page.ts';

const DESIGNS = Number(process.env['ORRERY_DESIGNS'] ?? 25);
/** The designs of a batch share one process of the command line and one page. */
const BATCH = 250;
/** Layout takes longer than a run, so the page is hidden after this many designs. */
const DRAWN = 25;

const answerOf = ({ digest, verdicts, components }: RunResult) => ({
  digest,
  statuses: verdicts.map(({ status }) => status),
  components,
});

function inLibrary(name: string, text: string, reruns = true) {
  try {
    const { design, problems } = parseDesign(text, name);
    if (problems.length > 0) return { error: JSON.stringify(problems) };
    const scenario = scenarioOf(design);
    return answerOf(run(scenario, { seed: scenario.seed, reruns }));
  } catch (error) {
    return { error: String(error) };
  }
}

function onCommandLine(files: readonly string[]) {
  const path = `${files[0]}.json`;
  const args = ['run', ...files, '--jobs', '1', '--reporter', `json=${path}`, '--out', `${path}.out`];
  const { stderr } = runOrrery(args);
  if (!existsSync(path)) throw new Error(stderr);
  const { runs } = JSON.parse(readFileSync(path, 'utf8'));
  return new Map(
    runs.map(({ result, scenario, error }) => (result ? [result.scenario, answerOf(result)] : [scenario, { error }])),
  );
}

/** Opens a listed design, and reads the result from the page. */
const inWorkbench = (page: Page, name: string) =>
  page.evaluate(async (anchor) => {
    const root = document.documentElement;
    if (document.querySelector('#said')?.textContent?.includes(`Seed ${anchor},`) !== true) {
      delete root.dataset['ready'];
      location.hash = anchor;
      while (root.dataset['ready'] !== 'true') await new Promise((done) => setTimeout(done, 10));
    }
    const said = document.querySelector('#said')?.textContent ?? '';
    return {
      digest: /digest ([\da-f]{16})/.exec(said)?.[1] ?? said,
      statuses: [...document.querySelectorAll('#promises li')].map(({ className }) => className),
    };
  }, name);

describeInBrowser('all surfaces agree @long', (browser) => {
  async function disagreementsIn(folder: string, first: number, count: number): Promise<readonly string[]> {
    const seed = (fc.readConfigureGlobal().seed ?? Date.now()) + first;
    const all = (await fc.sample(faultyDesigns, { numRuns: count, seed })).map((text, i) => {
      const name = `design-${first + i}`;
      return { name, text, path: join(folder, `${name}.yaml`), library: inLibrary(name, text) };
    });
    const found = all.flatMap(({ name, text, library: { error } }) => (error ? `${name}: ${error}\n${text}` : []));
    const designs = all.filter(({ library }) => library.error === undefined);
    for (const { path, text } of designs) {
      writeFileSync(path, text);
      writeFileSync(`${path}.ts`, (await attempt(['explain', path])).out.join('\n'));
    }
    const paths = designs.map(({ path }) => path);
    const direct = onCommandLine(paths);
    const explained = onCommandLine(paths.map((path) => `${path}.ts`));
    await attempt(['open', ...paths, '--out', folder]);
    const file = readdirSync(folder).find((one) => one.endsWith('.html')) as string;
    const { page, complaints, close } = await visit(browser(), pathToFileURL(join(folder, file)).href);
    for (const [i, { name, text, library }] of designs.entries()) {
      if (i === DRAWN) await page.evaluate(() => void (document.body.style.display = 'none'));
      const answers = {
        'the command line': direct.get(name),
        'the workbench': { components: library.components, ...(await inWorkbench(page, name)) },
      };
      const compare = (surface, answer, expected) => {
        if (!isDeepStrictEqual(answer, expected))
          found.push(`${name}: ${surface} gives\n${JSON.stringify(answer)}, not\n${JSON.stringify(expected)}\n${text}`);
      };
      for (const [surface, answer] of Object.entries(answers)) compare(surface, answer, library);
      // The load of an exported scenario has a fixed length, so it cannot be repeated for longer.
      compare('explain', explained.get(name), inLibrary(name, text, false));
      found.push(...complaints.splice(0).map((complaint) => `${name}: ${complaint}\n${text}`));
    }
    await close();
    return found;
  }

  test.each(Array.from({ length: Math.ceil(DESIGNS / BATCH) }, (_, i) => i * BATCH))(
    'on the digest and verdicts of the batch from design %i',
    async (first) => {
      const folder = makeFolder('surfaces');
      try {
        expect(await disagreementsIn(folder, first, Math.min(BATCH, DESIGNS - first))).toEqual([]);
      } finally {
        rmSync(folder, { recursive: true });
      }
    },
    1_800_000,
  );
});
