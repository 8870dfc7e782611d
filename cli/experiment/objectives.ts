/**
 * Reads the `--slo` flags with the grammar of a YAML design's `checks`. An SLO that equals a limit on a metric is
 * measured as that metric, with a confidence interval. Any other becomes a check that must hold in every run.
 */
import { DEFAULT_SCOPE, targetsOf } from '../../design/core/scoped-target.ts';
import { percentileName, type RatioTarget } from '../../design/core/slo-targets.ts';
import type { LatencyTarget } from '../../design/core/value-types.ts';
import { parseCheckSentence, type CheckSentence } from '../../design/language/check-sentence.ts';
import { CHECK_METRIC } from '../../sim/experiment/objective.ts';
import { STATISTICS } from '../../sim/experiment/request-metrics.ts';
import { ConfigError, forClients, parseObjective, topologyOf } from '../../sim/index.ts';
import type { Check, Objective, Scenario } from '../../sim/index.ts';
import { hasOpenParams } from '../../sim/run/params.ts';

type Params = Readonly<Record<string, unknown>>;

/** The objectives, and the scenario and parameters with the checks that they need. */
interface Slos {
  readonly objectives: readonly Objective[];
  readonly scenario: Scenario;
  readonly params: Params;
}

const FLAG = '--slo';
const EXPECTED =
  'an SLO such as "p99 <= 200ms" or "availability >= 99.9% in every 10s", or a limit on a metric, such as "latency.p99 <= 50ms" or "goodput >= 100"';
/** A limit on a metric, in the metric's own name. */
const METRIC_LIMIT = /^\s*\S+?\s*[<>]=\s*[^\s%]+\s*$/;
const METRIC_NAME = /^\s*(?:ok\b|[^\s<>]*(?:\/|latency\.))/;

export function withSlos(scenario: Scenario, given: Params, texts: readonly string[]): Slos {
  const objectives: Objective[] = [];
  const targets: Record<string, string[]> = {};
  const added: Check[] = [];
  const isClient = (name: string): boolean =>
    topologyOf(scenario, given).nodes.some(({ id, role }) => id === name && role === 'client');
  for (const text of texts) {
    const sentence = METRIC_LIMIT.test(text) && METRIC_NAME.test(text) ? undefined : parseCheckSentence(text, FLAG);
    if (sentence === undefined) {
      if (!METRIC_LIMIT.test(text)) throw new ConfigError(FLAG, text, EXPECTED);
      objectives.push(parseObjective(text, FLAG));
      continue;
    }
    const limits = eachTarget(sentence).map(([scope, target]) =>
      scope === DEFAULT_SCOPE || isClient(scope) ? metricLimit(sentence, scope, target) : undefined,
    );
    if (limits.every((limit) => limit !== undefined)) objectives.push(...limits);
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

const alwaysHolds = (figure: string): Objective => ({ figure, relation: '>=', limit: 1 });

const eachTarget = ({ value }: CheckSentence): readonly (readonly [scope: string, target: unknown])[] =>
  targetsOf(value).flatMap(([scope, all]) => [all].flat().map((target) => [scope, target] as const));

/** Makes an exclusive bound inclusive. Ratios of request counts differ by more. */
const EPSILON = 1e-12;

function metricLimit({ type }: CheckSentence, scope: string, target: unknown): Objective | undefined {
  if (type.hasScopesOf !== 'latency') return undefined;
  const { share, within, window, exclusive } = target as RatioTarget & Partial<LatencyTarget>;
  if (window !== undefined) return undefined;
  const prefix = scope === DEFAULT_SCOPE ? '' : `${scope}/`;
  if (within === undefined) {
    const limit = Number((type.name === 'availability' ? share : 1 - share).toFixed(12)) + (exclusive ? EPSILON : 0);
    return { figure: prefix === '' ? 'ok' : `${prefix}availability`, relation: '>=', limit };
  }
  // The metric `latency.max` ignores failed requests, which an SLO counts as late.
  const statistic = STATISTICS.find((one) => share < 1 && one === percentileName({ share, within }));
  return statistic && { figure: `${prefix}latency.${statistic}`, relation: '<=', limit: within };
}

function checksInCode(sentence: CheckSentence, text: string): readonly Check[] {
  const { buildForClients, name } = sentence.type;
  if (buildForClients === undefined)
    throw new ConfigError(FLAG, text, `an SLO on the requests of clients; only a YAML design can check ${name}`);
  return eachTarget(sentence).map(([scope, target], i) => {
    const check = buildForClients(`${text} (${i + 1})`, target, (models) => models);
    return scope === DEFAULT_SCOPE ? check : forClients([scope], check);
  });
}
