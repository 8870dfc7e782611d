/** Lists the accessibility violations that axe rates serious or critical. Open the page with `bypassCSP`. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

interface Axe {
  run(options: { resultTypes: string[] }): Promise<{
    passes: unknown[];
    violations: { id: string; impact: string; nodes: { html: string; failureSummary: string }[] }[];
  }>;
}

export async function accessibilityViolations(page: Page): Promise<string[]> {
  await page.addScriptTag({ content: axe });
  return page.evaluate(async () => {
    // Axe skips hidden content, so open all tabs.
    const closed = document.querySelectorAll('[data-tab].is-closed');
    for (const panel of closed) panel.classList.remove('is-closed');
    // Without this option, axe builds a selector for every element that passes a rule.
    const options = { resultTypes: ['violations'] };
    const { violations, passes } = await (globalThis as unknown as { axe: Axe }).axe.run(options);
    for (const panel of closed) panel.classList.add('is-closed');
    if (passes.length < 10) throw new Error('the page was not examined');
    const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
    return serious.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
  });
}
