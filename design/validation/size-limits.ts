/** Limits on totals that depend on several fields, such as nodes, links and periodic events. Nothing here allocates memory per node. */
import { sum } from '../../sim/base/collections.ts';
import { s, type Micros } from '../../sim/index.ts';
import type { CallDesign, Design, FaultDesign, Values } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { formatLimit, LIMITS, REQUESTS, TICKS } from '../core/limits.ts';
import { isDisabled } from '../core/special-values.ts';
import { TIMES } from '../framework/call-fields.ts';
import { INSTANCES, SHARDS } from '../framework/standard-fields.ts';
import type { Component, Usage } from '../framework/component-type.ts';
import { groupSize, isReplicaGroup, REPLICAS } from '../framework/replication.ts';
import { CALLS, pathTo, pathToCall, type Inconsistency } from '../framework/validation.ts';
import { faultTypeOf } from '../language/fault-types.ts';
import { typedComponents } from '../language/topology.ts';
import { shortRunOf } from './short-run.ts';

type SizeOf = (name: unknown) => number;

/** Reports the first total that exceeds its limit, at the field that contributes most to it. */
export function sizeProblems(design: Design): readonly Inconsistency[] {
  const components = typedComponents(design);
  const sizes = new Map(components.map((one) => [one.name, nodeCount(one)]));
  const nodes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  const sizeOf: SizeOf = (name) => (name === '*' ? nodes : (sizes.get(String(name)) ?? 1));
  const faults = [...design.faults.entries()].filter(([, fault]) => !isDisabled(fault));
  const usages = [
    ...components.map((one): Usage => ({ ...NODES, path: sizePath(one), amount: nodeCount(one) })),
    ...components.flatMap((one) => links(one, sizeOf)),
    ...components.flatMap((one) => one.type.usage?.(one, design).filter((usage) => !isRequests(usage)) ?? []),
    ...repeatedCalls(components),
    ...components.flatMap((one) => ticks(one, design.run, sizeOf)),
    ...faults.flatMap(([i, fault]) => repeats(fault, i, design.run, sizeOf)),
    ...faults.map(([i, fault]): Usage => ({ ...TARGETS, path: `faults.${i}`, amount: targetCount(fault, sizeOf) })),
  ];
  const totals = new Map<string, { readonly total: number; readonly largest: Usage }>();
  for (const usage of usages) {
    const { total, largest } = totals.get(usage.quantity) ?? { total: 0, largest: usage };
    totals.set(usage.quantity, {
      total: total + usage.amount,
      largest: usage.amount > largest.amount ? usage : largest,
    });
  }
  for (const { total, largest } of totals.values()) {
    const { path, quantity, limit } = largest;
    if (total > limit)
      return [
        { path, message: `the design has ${formatLimit(total)} ${quantity}; the limit is ${formatLimit(limit)}` },
      ];
  }
  return [];
}

const NODES = { quantity: 'nodes', limit: LIMITS.nodes };
const LINKS = { quantity: 'links between nodes (callers × callees)', limit: LIMITS.links };
const REPEATS = { quantity: 'repeats of one call for each request (`times` along a chain)', limit: 10_000 };
const TARGETS = { quantity: 'fault targets', limit: LIMITS.faultTargets };

/** The fields that determine how many nodes a component has. */
export const NODE_COUNT_FIELDS: readonly Field[] = [SHARDS, INSTANCES, REPLICAS];

const nodeCount = (component: Component): number => groupSize(component) * valueOf(component, SHARDS);

const sizePath = (component: Component): string =>
  pathTo(
    component,
    NODE_COUNT_FIELDS.find((one) => isSet(component, one)),
  );

const numberAt = ({ values }: { readonly values: Values }, key: string): number | undefined =>
  typeof values[key] === 'number' ? values[key] : undefined;

function links(component: Component, sizeOf: SizeOf): readonly Usage[] {
  const nodes = nodeCount(component);
  return [
    ...component.calls.map(({ to }) => ({
      ...LINKS,
      path: `${pathTo(component, CALLS)}.${to}`,
      amount: nodes * sizeOf(to),
    })),
    { ...LINKS, path: sizePath(component), amount: isReplicaGroup(component) ? nodes * groupSize(component) : 0 },
  ];
}

/** `times` multiplies along a chain of calls, so a few lines could describe billions of calls for each request. */
function repeatedCalls(components: readonly Component[]): readonly Usage[] {
  const byName = new Map(components.map((one) => [one.name, one]));
  const known = new Map<string, number>();
  const repeatsBehind = (name: string): number => {
    if (!known.has(name)) {
      // The first entry ends the recursion if calls form a cycle.
      known.set(name, 1);
      known.set(name, Math.max(1, ...(byName.get(name)?.calls ?? []).map(repeatsOf)));
    }
    return known.get(name) as number;
  };
  const repeatsOf = (call: CallDesign): number => valueOf(call, TIMES) * repeatsBehind(call.to);
  return components
    .flatMap((one) =>
      one.calls
        .filter((call) => isSet(call, TIMES))
        .map((call) => ({ ...REPEATS, path: `${pathToCall(one, call)}.${TIMES.key}`, amount: repeatsOf(call) })),
    )
    .toSorted((a, b) => b.amount - a.amount)
    .slice(0, 1);
}

function ticks(component: Component, run: Micros, sizeOf: SizeOf): readonly Usage[] {
  const callees = component.calls.reduce((sum, { to }) => sum + sizeOf(to), 0);
  return component.type.fields.flatMap((one) => {
    const interval = numberAt(component, one.key);
    if (one.ticks === undefined || interval === undefined || interval === 0) return [];
    const amount = (run / interval) * nodeCount(component) * (one.ticks === 'per callee' ? callees : 1);
    return [{ ...TICKS, path: pathTo(component, one), amount }];
  });
}

function targetCount(fault: FaultDesign, sizeOf: SizeOf): number {
  if (faultTypeOf(fault).target !== 'pairs') return fault.on.flat().reduce((sum, name) => sum + sizeOf(name), 0);
  return fault.on.reduce((sum, [a, b]) => sum + sizeOf(a) * sizeOf(b), 0);
}

/** Counts the cycles of a fault that switches on and off. */
function repeats(fault: FaultDesign, i: number, run: Micros, sizeOf: SizeOf): readonly Usage[] {
  const phases = numberAt(fault, 'every') === undefined ? ['up', 'down', 'mtbf', 'mttr', 'dies after'] : ['every'];
  const cycle = phases.reduce((sum, key) => sum + (numberAt(fault, key) ?? 0), 0);
  const lasts = Math.min(numberAt(fault, 'for') ?? run, run);
  return cycle === 0 ? [] : [{ ...TICKS, path: `faults.${i}`, amount: (lasts / cycle) * targetCount(fault, sizeOf) }];
}

const isRequests = ({ quantity }: Usage): boolean => quantity === REQUESTS;

/** `longest` is the number of seconds that fit. Fewer instances under less load would queue differently. */
function durationAdvice(design: Design, longest: number): string {
  const short = Math.ceil((shortRunOf(design) ?? Infinity) / s(1));
  const fits = `A run of up to ${longest}s is within this limit`;
  return short <= longest
    ? `${fits}. The design is steady, so make a short run at full size: add \`-p duration=${short}s\``
    : `${fits}: add \`-p duration=${longest}s\``;
}

/** Parameters can scale a design down, so this limit is separate. Its message has the longest duration that fits. */
export function requestProblems(design: Design): readonly Inconsistency[] {
  const components = typedComponents(design);
  const usagesIn = (run: Micros): readonly Usage[] =>
    components.flatMap((one) => one.type.usage?.(one, { ...design, run }).filter(isRequests) ?? []);
  const totalIn = (run: Micros): number => sum(usagesIn(run).map(({ amount }) => amount));
  if (totalIn(design.run) <= LIMITS.requests) return [];
  let seconds = 0;
  for (let step = 1 << 22; step >= 1; step /= 2) if (totalIn(s(seconds + step)) <= LIMITS.requests) seconds += step;
  const isUsable =
    totalIn(s(seconds)) > 1 && design.faults.every(({ values }) => !(Number(values['at']) >= s(seconds)));
  const advice = isUsable ? durationAdvice(design, seconds) : 'Lower the load';
  const { path } = usagesIn(design.run).reduce((a, b) => (b.amount > a.amount ? b : a));
  const message = `the design has ${formatLimit(totalIn(design.run))} ${REQUESTS}; the limit is ${formatLimit(LIMITS.requests)}. ${advice}`;
  return [{ path, message }];
}
