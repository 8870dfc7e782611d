import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { describeInBrowser } from '../support/browser.ts';

/** The engine and every bundled scenario as one script; `platform: neutral` proves that no Node API can be reached. */
async function engineScript(): Promise<string> {
  const entry = `
    import { run } from './sim/index.ts';
    import { scenarios } from './scenarios/index.ts';
    globalThis.digests = () =>
      Object.fromEntries(scenarios.map((scenario) => [scenario.name, run(scenario, { seed: scenario.seed }).digest]));
  `;
  const built = await build({
    stdin: { contents: entry, resolveDir: process.cwd(), loader: 'ts' },
    bundle: true,
    write: false,
    format: 'iife',
    platform: 'neutral',
    mainFields: ['module', 'main'],
    // immer asks which build it is; nothing else reads anything of Node.
    define: { 'process.env.NODE_ENV': '"production"' },
    logLevel: 'silent',
  });
  return built.outputFiles[0]?.text ?? '';
}

/** scenarios.test.ts holds the runs in Node to these. */
const golden: unknown = JSON.parse(readFileSync(new URL('golden-digests.json', import.meta.url), 'utf8'));

describeInBrowser('in headless Chromium', (browser) => {
  test('every bundled scenario gives the digest that it gives in Node', async () => {
    const page = await browser().newPage();
    await page.addScriptTag({ content: await engineScript() });
    expect(await page.evaluate('digests()')).toEqual(golden);
    await page.close();
  });
});
