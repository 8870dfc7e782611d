/**
 * Reads the `--slo` flags with the grammar of a YAML design's `checks`. An SLO that equals a limit on a metric is
 * measured as that metric, with a confidence interval. Any other becomes a check that must hold in every run.
 */
import { CHECK_METRIC } from '../../sim/metrics/check-metric.ts';
import { parseCheckSentence, type CheckSentence } from '../../design/language/check-sentence.ts';
import { objectiveOf } from '../../sim/experiment/objective.ts';
import { ConfigError, forClients, topologyOf } from '../../sim/index.ts';
import type { Check, Objective, Scenario } from '../../sim/index.ts';
import { hasOpenParams } from '../../sim/run/params.ts';
import { DEFAULT_SCOPE, eachTarget } from '../../sim/slo/scoped-target.ts';
import { isPercentile } from '../../sim/slo/slo-targets.ts';

type Params = Readonly<Record<string, unknown>>;

/** The objectives, and the scenario and parameters with the checks that they need. */
export interface Slos {
  readonly objectives: readonly Objective[];
  readonly scenario: Scenario;
  readonly params: Params;
}

const FLAG = '--slo';
const EXPECTED =
  'an SLO such as "p99 <= 200ms" or "availability >= 99.9% in every 10s", or a limit on a metric, such as "latency.p99 <= 50ms" or "goodput >= 100"';

export function withSlos(scenario: Scenario, given: Params, texts: readonly string[]): Slos {
  const objectives: Objective[] = [];
  const targets: Record<string, string[]> = {};
  const added: Check[] = [];
  for (const text of texts) {
    const sentence = parseCheckSentence(text, FLAG);
    if (sentence === undefined) throw new ConfigError(FLAG, text, EXPECTED);
    const limits = limitsOf(sentence, scenario, given);
    if (limits !== undefined) objectives.push(...limits);
    else if (hasOpenParams(scenario.params)) (targets[CHECK_METRIC + sentence.type.name] ??= []).push(sentence.text);
    else if (!added.some(({ name }) => name.startsWith(`${text} (`))) {
      added.push(...checksInCode(sentence, text));
      objectives.push(alwaysHolds(CHECK_METRIC + text));
    }
  }
  return {
    objectives: [...objectives, ...Object.keys(targets).map(alwaysHolds)],
    scenario:
      added.length === 0 ? scenario : { ...scenario, checks: (context) => [...scenario.checks(context), ...added] },
    params: {
      ...given,
      ...Object.fromEntries(Object.entries(targets).map(([name, all]) => [name, JSON.stringify(all)])),
    },
  };
}

/** Returns the limits on metrics that equal a check, or undefined if one of its targets has none. */
export function limitsOf(
  { type, value }: Pick<CheckSentence, 'type' | 'value'>,
  scenario: Scenario,
  given: Params,
): readonly Objective[] | undefined {
  const isClient = (name: string): boolean =>
    topologyOf(scenario, given).nodes.some(({ id, role }) => id === name && role === 'client');
  const check = isPercentile(type.name) ? 'latency' : type.name;
  const limits = eachTarget(value).map(([scope, target]) =>
    scope === DEFAULT_SCOPE || isClient(scope) ? objectiveOf(check, scope, target) : undefined,
  );
  return limits.every((limit) => limit !== undefined) ? limits : undefined;
}

export const alwaysHolds = (figure: string): Objective => ({ figure, relation: '>=', limit: 1 });

function checksInCode(sentence: CheckSentence, text: string): readonly Check[] {
  const { buildForClients, name } = sentence.type;
  if (buildForClients === undefined)
    throw new ConfigError(FLAG, text, `an SLO on the requests of clients; only a YAML design can check ${name}`);
  return eachTarget(sentence.value).map(([scope, target], i) => {
    const check = buildForClients(`${text} (${i + 1})`, target, (models) => models);
    return scope === DEFAULT_SCOPE ? check : forClients([scope], check);
  });
}
