import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { describeInBrowser } from '../support/browser.ts';

/**
 * Bundles the engine and all bundled scenarios into one script. `platform: neutral` proves that they use no Node API.
 */
async function engineScript(): Promise<string> {
  const entry = `
    import { run } from './sim/index.ts';
    import { bundledScenarios } from './scenarios/index.ts';
    globalThis.digests = () =>
      Object.fromEntries(bundledScenarios.map((scenario) => [scenario.name, run(scenario, { seed: scenario.seed }).digest]));
  `;
  const built = await build({
    stdin: { contents: entry, resolveDir: process.cwd(), loader: 'ts' },
    bundle: true,
    write: false,
    format: 'iife',
    platform: 'neutral',
    mainFields: ['module', 'main'],
    // immer reads NODE_ENV. No other code uses anything from Node.
    define: { 'process.env.NODE_ENV': '"production"' },
    logLevel: 'silent',
  });
  return built.outputFiles[0]?.text ?? '';
}

/** The digests that scenarios.test.ts requires of the runs in Node. */
const golden: unknown = JSON.parse(readFileSync(new URL('golden-digests.json', import.meta.url), 'utf8'));

describeInBrowser('in headless Chromium', (browser) => {
  test('every bundled scenario has the same digest as in Node', async () => {
    const page = await browser().newPage();
    await page.addScriptTag({ content: await engineScript() });
    expect(await page.evaluate('digests()')).toEqual(golden);
    await page.close();
  });
});
