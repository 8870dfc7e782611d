/** The warnings about a scenario itself, for the commands that run it many times. */
import { printable } from '../../explain/base/printable.ts';
import { reviewWarnings, type WarningPolicy, warningKey, type Warning } from '../../sim/base/warning.ts';
import { readParams, type Scenario } from '../../sim/index.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import type { Terminal } from '../host/terminal.ts';

/** Returns the warnings that all `configurations` have. An option that matters in one of them is not reported. */
export function commonWarnings(
  scenario: Pick<Scenario, 'params' | 'warnings'>,
  configurations: readonly Readonly<Record<string, unknown>>[],
): readonly Warning[] {
  let common: readonly Warning[] | undefined;
  for (const params of configurations) {
    const own = scenarioWarnings(scenario, readParams(scenario.params, params));
    const keys = new Set(own.map(warningKey));
    common = common?.filter((one) => keys.has(warningKey(one))) ?? own;
    if (common.length === 0) break;
  }
  return common ?? [];
}

/** Prints the warnings of a scenario, and the assumptions that a search does not test. */
export function printSearchCaveats(
  scenario: Scenario,
  params: Readonly<Record<string, unknown>>,
  policy: WarningPolicy,
  terminal: Terminal,
): void {
  const { warnings } = reviewWarnings(scenarioWarnings(scenario, readParams(scenario.params, params)), policy);
  for (const { message } of warnings) terminal.err(printable(`warning: ${message}`));
  for (const note of scenario.assumptions?.(readParams(scenario.params, params)) ?? [])
    terminal.err(printable(`note: ${note}`));
}
