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
    globalThis.digests = (step) =>
      bundledScenarios.filter((_, i) => i % step === 0).map((one) => [one.name, run(one, { seed: one.seed }).digest]);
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
const golden = JSON.parse(readFileSync(new URL('golden-digests.json', import.meta.url), 'utf8'));

describeInBrowser('in headless Chromium', (browser) => {
  test.each([
    ['every eighth bundled scenario', 8],
    ['every bundled scenario @long', 1],
  ])('the digest is that of Node for %s', async (_title, step) => {
    const page = await browser().newPage();
    await page.addScriptTag({ content: await engineScript() });
    expect(await page.evaluate(`digests(${step})`)).toEqual(Object.entries(golden).filter((_, i) => i % step === 0));
    await page.close();
  });
});
