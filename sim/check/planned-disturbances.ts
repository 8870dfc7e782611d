/** Disturbances that are part of a scenario instead of its fault schedule, such as a release or a traffic spike. */
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { parseDuration, type Micros } from '../base/time.ts';
import type { RunView } from './core/check.ts';
import type { PlannedDisturbance } from './steady-state/options.ts';

const FIELDS: OptionFields<PlannedDisturbance> = { at: 'a duration such as "5s"', until: true, node: true };

export interface DisturbedSpan {
  readonly at: Micros;
  readonly until: Micros;
  readonly nodes: readonly string[];
}

/** Returns the span from the first start to the last end, or undefined for an empty list. */
export function disturbedSpan(given: readonly PlannedDisturbance[], where: string): DisturbedSpan | undefined {
  if (!Array.isArray(given)) throw new ConfigError(where, given, 'a list such as [{ at: "5s" }]');
  if (given.length === 0) return undefined;
  const span = { at: Infinity, until: 0, nodes: [] as string[] };
  for (const [i, one] of (given as readonly PlannedDisturbance[]).entries()) {
    checkOptions(one, FIELDS, `${where}.${i}`);
    const at = parseDuration(one.at, `${where}.${i}.at`);
    const until = parseDuration(one.until ?? at, `${where}.${i}.until`);
    if (until < at) throw new ConfigError(`${where}.${i}.until`, one.until, 'a time that is not before `at`');
    if (one.node !== undefined && typeof one.node?.id !== 'string')
      throw new ConfigError(`${where}.${i}.node`, one.node, 'a node');
    span.at = Math.min(span.at, at);
    span.until = Math.max(span.until, until);
    if (one.node !== undefined) span.nodes.push(one.node.id);
  }
  return span;
}

/** Returns a view in which the disturbances count as faults. */
export function withDisturbances(view: RunView, { at, until }: DisturbedSpan): RunView {
  const afterFaults = view.healedAt ?? view.recoveryFrom;
  const from = afterFaults === undefined || until >= view.end ? undefined : Math.max(afterFaults, until);
  return Object.create(view, {
    firstFaultAt: { value: Math.min(at, view.firstFaultAt ?? at) },
    healedAt: { value: from },
    recoveryFrom: { value: from },
  }) as RunView;
}
