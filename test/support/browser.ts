/** Runs a group of tests with a real browser. */
import { afterAll, beforeAll, describe, test } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { browserPath, launchBrowser } from './chromium.ts';

/** `describe` with one browser for the whole group; without a browser one skipped test says so (see browserPath). */
export function describeInBrowser(name: string, body: (browser: () => Browser) => void): void {
  if (browserPath() === undefined) {
    describe(name, () => test.skip('skipped: there is no Chromium on this machine', () => {}));
    return;
  }
  describe(name, () => {
    let browser: Browser | undefined;
    beforeAll(async () => {
      browser = await launchBrowser();
    });
    afterAll(() => browser?.close());
    body(() => {
      if (browser === undefined) throw new Error('the browser starts before the first test: ask for it inside a test');
      return browser;
    });
  });
}
