/** The defaults of `--load` and `--slo`: the only client group of a YAML design, and the SLOs among its checks. */
import type { Design, Values } from '../../design/core/design.ts';
import { checkTypeOf, isAboutClients } from '../../design/language/check-types.ts';
import { withParams } from '../../design/language/overrides.ts';
import { objectiveText } from '../../sim/experiment/objective.ts';
import { numericParams } from '../../sim/experiment/load-axis.ts';
import { readParams, type Objective, type Scenario } from '../../sim/index.ts';
import { CHECK_METRIC } from '../../sim/metrics/check-metric.ts';
import { metricTitle } from '../../reports/experiment/metric-text.ts';
import type { CapacityArguments } from '../args/experiment-options.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { type LoadedScenario, isYamlFile } from '../../harness/load/loaded-scenario.ts';
import { readDesign } from '../load/yaml-designs.ts';
import { alwaysHolds, limitsOf, withSlos, type Slos } from './objectives.ts';

/**
 * Returns the load and the SLOs to search with, and reports those that come from the design.
 * @throws Exit if a flag is missing and has no default.
 */
export async function loadAndSlos(
  { scenario, file, compose }: LoadedScenario,
  args: CapacityArguments,
  terminal: Terminal,
): Promise<Slos & { readonly load: string }> {
  const params = parseParamArguments(args.param ?? []);
  const slos = withSlos(scenario, params, args.slo ?? []);
  if (args.load !== undefined && args.slo !== undefined) return { ...slos, load: args.load };
  const isDesign = file !== undefined && isYamlFile(file) && compose === undefined;
  const design = isDesign ? withParams(await readDesign(file), readParams(scenario.params, params)) : undefined;
  const loads = design === undefined ? numericParams(scenario.params) : clientLoads(design);
  const load = args.load ?? (isDesign && loads.length === 1 ? loads[0] : undefined);
  const objectives =
    design !== undefined && args.slo === undefined ? ownSlos(design, scenario, params) : slos.objectives;
  if (load === undefined || objectives.length === 0) {
    const missing = [
      load === undefined && `--load (${loads.join(' or ') || 'a numeric parameter'})`,
      objectives.length === 0 && "--slo (such as 'p99 <= 200ms')",
    ];
    throw new Exit(ExitCode.usage, `capacity of ${scenario.name} needs ${missing.filter(Boolean).join(' and ')}`);
  }
  if (args.load === undefined) terminal.err(`varying ${load}, the load of the only client group (change with --load)`);
  if (args.slo === undefined)
    terminal.err(`using the design’s SLOs: ${objectives.map(sloText).join(', ')} (change with --slo)`);
  if (args.faults === undefined && design?.faults.length)
    terminal.err("the design’s faults apply (leave them out with --faults '[]')");
  return { ...slos, objectives, load };
}

const clientLoads = ({ components }: Design): readonly string[] =>
  components
    .filter(({ is }) => is === 'clients')
    .map(({ name, values }) => `${name}.${values['users'] === undefined ? 'rate' : 'users'}`);

/** Recovery is left out, because a run without a fault cannot decide it. */
const isSlo = (check: string): boolean =>
  check !== 'recovery' &&
  (isAboutClients(check) || ['queue delay', 'completion time', 'replication lag'].includes(check));

const ownSlos = ({ checks }: Design, scenario: Scenario, params: Values): readonly Objective[] =>
  checks
    .filter(({ name }) => isSlo(name))
    .flatMap(
      ({ name, value }) =>
        limitsOf({ type: checkTypeOf(name), value }, scenario, params) ?? alwaysHolds(CHECK_METRIC + name),
    );

const sloText = (objective: Objective): string =>
  objective.figure.startsWith(CHECK_METRIC)
    ? `${metricTitle(objective.figure)} in every run`
    : objectiveText(objective);
