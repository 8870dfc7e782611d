/**
 * Recording and alerting rules in the format of Prometheus rule files.
 *
 * ```yaml
 * groups:
 *   - name: shop
 *     rules:
 *       - record: job:errors:ratio
 *         expr: sum by (job) (rate(failed_total[10s])) / sum by (job) (rate(served_total[10s]))
 *       - alert: ShopFails
 *         expr: job:errors:ratio{job="shop"} > 0.05
 *         for: 2s
 * ```
 */
import { checkOptions, ConfigError, type Micros, type OptionFields } from '../../sim/index.ts';
import { dataOfYaml } from '../base/yaml-data.ts';
import { labelTemplate, type LabelTemplate } from './label-template.ts';
import { DURATION, prometheusDuration } from './promql/duration.ts';
import { kindOf, type Expression } from './promql/expression.ts';
import { parseExpression } from './promql/parse.ts';

interface CommonRule {
  readonly expression: Expression;
  readonly labels: readonly LabelTemplate[];
}

export interface RecordingRule extends CommonRule {
  readonly record: string;
}

export interface AlertingRule extends CommonRule {
  readonly alert: string;
  readonly for: Micros;
  readonly keepFiringFor: Micros;
}

export interface RuleGroup {
  readonly name: string;
  /** The evaluation interval, or undefined to use the monitor's. */
  readonly every: Micros | undefined;
  readonly rules: readonly (RecordingRule | AlertingRule)[];
}

/** A rule group as it appears in YAML. */
interface GroupText {
  readonly name: string;
  readonly interval?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly rules: readonly unknown[];
}

interface RuleText {
  readonly record?: string;
  readonly alert?: string;
  readonly expr: string;
  readonly for?: string;
  readonly keep_firing_for?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

const FILE: OptionFields<{ groups: readonly unknown[] }> = { groups: 'a list of groups, each with name and rules' };
const GROUP: OptionFields<GroupText> = {
  name: 'the name of the group',
  interval: true,
  labels: true,
  rules: 'a list of rules',
};
const RULE: OptionFields<RuleText> = {
  record: true,
  alert: true,
  expr: 'a PromQL expression',
  for: true,
  keep_firing_for: true,
  labels: true,
  annotations: true,
};

/**
 * Parses a rule file. `where` names the source in errors.
 * @throws ConfigError with the position if it is invalid.
 */
export function parseAlertRules(text: string, where = 'rules'): readonly RuleGroup[] {
  const file = dataOfYaml(text, where) as { readonly groups: readonly unknown[] };
  checkOptions(file ?? undefined, FILE, where);
  const names = new Set<string>();
  return file.groups.map((given, i) => {
    const at = `${where}.groups[${i}]`;
    checkOptions(given ?? undefined, GROUP, at);
    const { name, interval, labels, rules } = given as GroupText;
    if (typeof name !== 'string' || names.has(name)) throw new ConfigError(`${at}.name`, name, 'a unique name');
    names.add(name);
    const every = interval === undefined ? undefined : durationOf(interval, `${at}.interval`);
    if (every === 0) throw new ConfigError(`${at}.interval`, interval, `${DURATION}, above 0`);
    const common = labelsIn(labels, `${at}.labels`);
    return { name, every, rules: rules.map((rule, j) => ruleOf(rule, common, `${at}.rules[${j}]`)) };
  });
}

function ruleOf(given: unknown, common: readonly LabelTemplate[], at: string): RecordingRule | AlertingRule {
  checkOptions(given ?? undefined, RULE, at);
  const rule = given as RuleText;
  const { record, alert, expr } = rule;
  if ((record === undefined) === (alert === undefined)) throw new ConfigError(at, given, 'either `record` or `alert`');
  // A number is a valid expression, but YAML has already parsed it.
  const expression = parseExpression(String(expr), `${at}.expr`);
  if (kindOf(expression) === 'range')
    throw new ConfigError(`${at}.expr`, expr, 'an instant vector or a number, not a range vector');
  const own = labelsIn(rule.labels, `${at}.labels`);
  const labels = [...common.filter(({ name }) => !own.some((other) => other.name === name)), ...own];
  if (alert !== undefined) {
    if (typeof alert !== 'string' || alert === '') throw new ConfigError(`${at}.alert`, alert, 'the name of the alert');
    return {
      alert,
      expression,
      labels,
      for: durationOf(rule.for ?? '0', `${at}.for`),
      keepFiringFor: durationOf(rule.keep_firing_for ?? '0', `${at}.keep_firing_for`),
    };
  }
  if (typeof record !== 'string' || !/^[a-zA-Z_:][\w:]*$/.test(record))
    throw new ConfigError(`${at}.record`, record, 'the name of a metric, such as job:errors:ratio');
  for (const field of ['for', 'keep_firing_for', 'annotations'] as const) {
    if (rule[field] !== undefined)
      throw new ConfigError(`${at}.${field}`, rule[field], 'no value, because only alerting rules have this field');
  }
  return { record, expression, labels };
}

function durationOf(value: unknown, field: string): Micros {
  const duration = prometheusDuration(String(value));
  if (duration === undefined) throw new ConfigError(field, value, DURATION);
  return duration;
}

function labelsIn(given: unknown, where: string): readonly LabelTemplate[] {
  if (given === undefined) return [];
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new ConfigError(where, given, 'a map of label names to strings');
  return Object.entries(given).map(([name, value]) => labelTemplate(name, value, `${where}.${name}`));
}
