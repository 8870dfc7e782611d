/** Drives a workbench in a browser. */
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';

export const said = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator('#said', { hasText: text }).waitFor();

/** CodeMirror renders only the lines near its viewport, so the text is read from the downloaded file. */
export async function textOf(page: Page): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), page.locator('#save').click()]);
  return readFileSync(await download.path(), 'utf8');
}

export async function write(page: Page, text: string): Promise<void> {
  await page.locator('.cm-content').focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.locator('.cm-content').evaluate((editor, pasted) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', pasted);
    editor.dispatchEvent(new ClipboardEvent('paste', { clipboardData, cancelable: true }));
  }, text);
}
