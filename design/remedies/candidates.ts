/** Derives the changes of single fields to try, the most promising first. Nothing here runs a simulation. */
import { sum } from '../../sim/base/collections.ts';
import { ConfigError, s } from '../../sim/index.ts';
import type { Change } from '../../sim/internal.ts';
import type { Design, Values } from '../core/design.ts';
import { FOREVER } from '../core/special-values.ts';
import { timeText } from '../core/uncertainty.ts';
import { paramName, pathOf } from '../language/field-address.ts';
import { scaleOf } from '../language/field-scale.ts';
import { withParams } from '../language/overrides.ts';
import { typedComponents } from '../language/topology.ts';
import { problemsWithParams, warningsWithParams } from '../validation/validate.ts';
import type { Figures } from './figures.ts';
import { decidedFields, type DecidedField } from './owners.ts';

export interface Candidate extends Change {
  readonly decided: DecidedField;
  /** Whether the field usually helps with the kind of check that failed. */
  readonly isOnTopic: boolean;
  /** For a number, its ratio to the present one. */
  readonly factor?: number;
  /** Lower values are tried sooner. */
  readonly priority: number;
}

type Option = Omit<Candidate, 'param' | 'decided' | 'isOnTopic'>;

/** The factors for a number, each with the delay of its trial. Capacity doubles first, because it costs money. */
const STEPS = {
  tuned: [
    [4, 0],
    [2, 1.5],
    [16, 3],
  ],
  capacity: [
    [2, 0],
    [4, 3],
  ],
} as const;

const MEBIBYTE = 2 ** 20;

/** Returns the number for a field that has none. */
function startOf({ address, decision: { start } }: DecidedField, { calm, p99Us, rates }: Figures): number | undefined {
  const latency = calm.p99Us || p99Us;
  if (start === 'latency') return 2 * latency;
  if (start !== 'in progress') return start;
  const own = Object.entries(rates).filter(([node]) => isNodeOf(node, address.part));
  // Little's law, with room for bursts.
  return Math.max(4, (2 * latency * sum(own.map(([, rate]) => rate))) / (1e6 * Math.max(1, own.length)));
}

/** Returns the present number of a field, and a function that writes another. Undefined if the field is no quantity. */
function quantityOf({
  field: { type },
  value,
}: DecidedField): { readonly now: number; textOf(amount: number): string } | undefined {
  const now = typeof value === 'number' && value < FOREVER ? value : 0;
  if (type.parse('1Mi') === MEBIBYTE) return { now, textOf: (amount) => `${Math.round(amount / MEBIBYTE)}Mi` };
  const rounded = (amount: number): number => Math.max(1, Math.round(Number(amount.toPrecision(2))));
  if (type.parse('1s') === s(1)) return { now, textOf: (amount) => timeText(rounded(amount)) };
  const scale = scaleOf(type, value);
  const hasOwnUnit = scale?.unit === '/s' || (scale?.unit === '%' && now > 0);
  return scale && { now: hasOwnUnit ? scale.start : now, textOf: (amount) => String(scale.valueAt(rounded(amount))) };
}

function numbersFor(decided: DecidedField, figures: Figures): readonly Option[] {
  const { less, effect, addsLoad } = decided.decision;
  const more = addsLoad && figures.isOverloaded ? undefined : decided.decision.more;
  const kind = effect === 'capacity' ? effect : 'tuned';
  const quantity = quantityOf(decided);
  if (quantity === undefined) return [];
  const { now, textOf } = quantity;
  const option = (amount: number, givesUp: string | undefined, priority: number): Option[] =>
    givesUp === undefined
      ? []
      : [{ value: textOf(amount), kind, givesUp, priority, ...(now > 0 && { factor: amount / now }) }];
  if (now > 0)
    return STEPS[kind].flatMap(([factor, delay]) => [
      ...option(now * factor, more, delay),
      ...option(now / factor, less, delay),
    ]);
  const start = startOf(decided, figures);
  if (start === undefined) return [];
  // A new limit gives up what a smaller one does, and a count that starts from 0 what a larger one does.
  const givesUp = decided.value === 0 || addsLoad ? more : (less ?? more);
  return [...option(start, givesUp, 0), ...option(4 * start, givesUp, 2), ...option(start / 2, givesUp, 3)];
}

function optionsFor(decided: DecidedField, figures: Figures): readonly Option[] {
  const { values = {}, effect } = decided.decision;
  const replicas = (decided.value as { readonly count?: number } | undefined)?.count ?? 1;
  const named = Object.entries(values).map(([value, givesUp]): Option => ({
    value: value.replace('#', String(replicas)),
    kind: effect ?? 'policy',
    givesUp,
    priority: effect === 'contract' ? 2 : -0.5,
  }));
  const isNew = ({ value }: Option): boolean =>
    JSON.stringify(decided.field.type.parse(value)) !== JSON.stringify(decided.value ?? null) &&
    !(value === 'none' && !decided.isWritten);
  return [...named, ...numbersFor(decided, figures)].filter(isNew);
}

const isNodeOf = (node: string, component: string): boolean => node === component || node.startsWith(`${component}.`);

const FAR = 3;

/** Returns the number of calls and subscriptions between each component and the nearest suspect. */
function distancesFrom(design: Design, suspects: readonly string[]): (name: string) => number {
  const components = typedComponents(design);
  const names = components.map(({ name }) => name);
  const edges = components.flatMap(({ name, calls, values, type }) => {
    const mentioned = [
      ...calls.flatMap((call) => [call.to, ...Object.values(call.values)]),
      ...type.fields.flatMap(({ key, refersTo }) => (refersTo === undefined ? [] : [values[key]])),
    ];
    return names.filter((other) => mentioned.includes(other)).map((other) => [name, other]);
  });
  const found = new Map(names.filter((name) => suspects.some((node) => isNodeOf(node, name))).map((name) => [name, 0]));
  for (const [name, steps] of found)
    for (const other of edges.filter((edge) => edge.includes(name)).flat())
      if (!found.has(other)) found.set(other, steps + 1);
  return (name) => (found.size === 0 ? 0 : Math.min(FAR, found.get(name) ?? FAR));
}

/** Returns the candidates for a design that has failed with `params`, which `figures` describe. */
export function candidatesOf(design: Design, params: Values, figures: Figures): readonly Candidate[] {
  const effective = withParams(design, params);
  const distanceOf = distancesFrom(effective, figures.suspects);
  const topics = figures.verdicts
    .filter(({ status }) => status !== 'held')
    .map(({ kind }) => (kind === 'slo' ? 'load' : 'data'));
  const all = decidedFields(effective).flatMap((decided) => {
    const { address, decision, isWritten } = decided;
    const param = paramName(design, address);
    const isOnTopic = decision.topic === 'both' || topics.includes(decision.topic);
    const distance = Math.min(distanceOf(address.part), distanceOf(address.to ?? address.part));
    const delay = (isOnTopic ? 0 : 4) + distance + (isWritten ? 0 : 1.5);
    const options = optionsFor(decided, figures).map((one) => ({ ...one, priority: one.priority + delay }));
    return [...variantsOf(design, decided, options), ...options].map((one) => ({ ...one, param, decided, isOnTopic }));
  });
  const sorted = all.toSorted((a, b) => a.priority - b.priority);
  return sorted.filter(
    (one, i) => sorted.findIndex(({ param, value }) => param === one.param && value === one.value) === i,
  );
}

/** Returns the other values that the file lists for a field, unless they remove it. They are tried first. */
function variantsOf(
  { variants }: Design,
  { address, field, value, decision }: DecidedField,
  options: readonly Option[],
): readonly Option[] {
  const { texts = [], values = [] } = variants.find((one) => pathOf(one) === pathOf(address)) ?? {};
  return texts.flatMap((text, i): Option | [] => {
    const listed = values[i];
    const known = options.find((one) => JSON.stringify(field.type.parse(one.value)) === JSON.stringify(listed));
    if (known !== undefined) return { ...known, value: text, priority: -1 };
    if (typeof listed !== 'number' || listed >= FOREVER) return [];
    const givesUp = typeof value === 'number' && listed > value ? decision.more : decision.less;
    const kind = decision.effect ?? 'tuned';
    return givesUp === undefined ? [] : { value: text, kind, givesUp, priority: -1 };
  });
}

/** Returns a test that rejects a change if it is invalid or gets a new warning. That is much cheaper to find out than by a run. */
export function validatorOf(design: Design, params: Values): (change: Change) => boolean {
  const known = warningsWithParams(design, params).length;
  return ({ param, value }) => {
    const changed = { ...params, [param]: value };
    try {
      return problemsWithParams(design, changed).length === 0 && warningsWithParams(design, changed).length <= known;
    } catch (error) {
      if (error instanceof ConfigError) return false;
      throw error;
    }
  };
}
