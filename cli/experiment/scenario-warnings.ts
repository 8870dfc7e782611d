/** The advice about a scenario itself, which a search prints before it starts. */
import { printable } from '../../explain/base/printable.ts';
import { isAdvice, reviewWarnings, type WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import { readParams, type Scenario } from '../../sim/index.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import type { Terminal } from '../host/terminal.ts';

/** Prints the warnings of a scenario, and the assumptions that a search does not test. */
export function printSearchCaveats(
  scenario: Scenario,
  params: Readonly<Record<string, unknown>>,
  policy: WarningPolicy,
  terminal: Terminal,
): void {
  const { warnings } = reviewWarnings(scenarioWarnings(scenario, readParams(scenario.params, params)), policy);
  for (const { message } of warnings.filter(isAdvice)) terminal.err(printable(`warning: ${message}`));
  for (const note of scenario.assumptions?.(readParams(scenario.params, params)) ?? [])
    terminal.err(printable(`note: ${note}`));
}
