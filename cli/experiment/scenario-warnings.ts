/** Prints the warnings of a scenario once, for the commands that run it many times. */
import { printable } from '../../explain/base/printable.ts';
import { reviewWarnings, type WarningPolicy } from '../../sim/base/warning.ts';
import { readParams, type Scenario } from '../../sim/index.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import type { Terminal } from '../host/terminal.ts';

/** Prints the warnings that all `configurations` have. An option that matters in one of them is not reported. */
export function printScenarioWarnings(
  scenario: Pick<Scenario, 'params' | 'warnings' | 'diagnostics'>,
  configurations: readonly Readonly<Record<string, unknown>>[],
  terminal: Terminal,
  prefix = '',
): void {
  let common: readonly string[] | undefined;
  for (const params of configurations) {
    const own = scenarioWarnings(scenario, readParams(scenario.params, params)).map(({ message }) => message);
    common = common?.filter((one) => own.includes(one)) ?? own;
    if (common.length === 0) return;
  }
  for (const warning of common ?? []) terminal.err(printable(`warning: ${prefix}${warning}`));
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
