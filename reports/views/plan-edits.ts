/** Edits that a user can make to the plan of a run: disabling or moving faults, and changing the seed or parameters. */
import { clipped } from '../../explain/base/printable.ts';
import { durationText, type Micros } from '../../sim/base/time.ts';
import type { Plan } from './plan.ts';

/** A fault in the JSON form that a schedule uses. */
export type PlannedFault = Readonly<Record<string, unknown>> & { readonly id: string };

export const faultsOf = ({ schedule }: Plan): readonly PlannedFault[] => schedule as readonly PlannedFault[];

/** Returns the plan with a fault of `from` removed or restored. */
export function withFaultSwitched(plan: Plan, from: Plan, id: string, on: boolean): Plan {
  const others = faultsOf(plan).filter((fault) => fault.id !== id);
  const back = faultsOf(from).filter((fault) => on && fault.id === id);
  return { ...plan, schedule: [...others, ...back] };
}

/** Returns the plan with one field of one fault changed. */
export const withFaultField = (plan: Plan, id: string, field: string, value: unknown): Plan => ({
  ...plan,
  schedule: faultsOf(plan).map((fault) => (fault.id === id ? { ...fault, [field]: value } : fault)),
});

/**
 * Returns the plan with a fault moved to another time window. A permanent or instantaneous fault only changes its
 * start.
 */
export function withWindow(plan: Plan, id: string, at: Micros, until: Micros): Plan {
  const moved = withFaultField(plan, id, 'at', durationText(at));
  const lasts = faultsOf(plan).some((fault) => fault.id === id && fault['for'] !== undefined);
  return lasts ? withFaultField(moved, id, 'for', durationText(Math.max(1, until - at))) : moved;
}

/** Fields that identify a fault and cannot be edited. */
const FIXED: ReadonlySet<string> = new Set(['id', 'kind']);

/** Matches a duration, which may be negative: `-250ms`. */
const DURATION = /^-?\d+(\.\d+)?\s*(us|µs|ms|s|min|m|h)$/;

/** Returns the names of the fields that a form can edit: numbers, durations and booleans. */
export const editableFields = (fault: PlannedFault): readonly string[] =>
  Object.entries(fault)
    .filter(([name, value]) => !FIXED.has(name) && isEditable(value))
    .map(([name]) => name);

const isEditable = (value: unknown): boolean =>
  typeof value === 'number' || typeof value === 'boolean' || (typeof value === 'string' && DURATION.test(value));

/** Parses user input as the same type as the previous value. A duration without a unit is in seconds. */
export function parseFieldInput(text: string, before: unknown): unknown {
  const word = text.trim();
  const number = word === '' ? NaN : Number(word);
  if (typeof before === 'string') return Number.isFinite(number) ? `${word}s` : word;
  if (typeof before === 'boolean') return word === 'true';
  return Number.isFinite(number) ? number : word;
}

const sameValue = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
const shown = (value: unknown): string =>
  clipped(typeof value === 'string' ? value : (JSON.stringify(value) ?? '–'), 80);

/**
 * Describes the differences between two plans: `without F1`, `F2 at 5s → 6s`, `seed a → b`. `durations` names the
 * parameters that are durations in µs.
 */
export function describeEdits(from: Plan, to: Plan, durations: readonly string[] = []): readonly string[] {
  const kept = new Map(faultsOf(to).map((fault) => [fault.id, fault]));
  const faults = faultsOf(from).flatMap((fault) => {
    const now = kept.get(fault.id);
    if (now === undefined) return [`without ${fault.id}`];
    return Object.keys(fault)
      .filter((name) => !sameValue(fault[name], now[name]))
      .map((name) => `${fault.id} ${name} ${shown(fault[name])} → ${shown(now[name])}`);
  });
  const names = [...new Set([...Object.keys(from.params), ...Object.keys(to.params)])];
  const param = (plan: Plan, name: string): string => {
    const value = plan.params[name];
    return typeof value === 'number' && durations.includes(name) ? durationText(value) : shown(value);
  };
  const params = names
    .filter((name) => !sameValue(from.params[name], to.params[name]))
    .map((name) => `${name} ${param(from, name)} → ${param(to, name)}`);
  const seed = from.seed === to.seed ? [] : [`seed ${shown(from.seed)} → ${shown(to.seed)}`];
  return [...faults, ...seed, ...params];
}

/** The differences of a plan from another, as the address of a report stores them. */
export interface Edits {
  readonly seed?: string;
  readonly params?: Readonly<Record<string, unknown>>;
  /** By the id of a fault: its changed fields, or null if it is disabled. */
  readonly faults?: Readonly<Record<string, Readonly<Record<string, unknown>> | null>>;
}

type Fields = Readonly<Record<string, unknown>>;

function changedFields(from: Fields, to: Fields): Fields | undefined {
  const changed = Object.entries(to).filter(([name, value]) => !sameValue(from[name], value));
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}

export function editsBetween(from: Plan, to: Plan): Edits {
  const params = changedFields(from.params, to.params);
  const faults = faultsOf(from).flatMap((fault) => {
    const now = faultsOf(to).find(({ id }) => id === fault.id);
    const fields = now === undefined ? null : changedFields(fault, now);
    return fields === undefined ? [] : [[fault.id, fields] as const];
  });
  return {
    ...(to.seed !== from.seed && { seed: to.seed }),
    ...(params && { params }),
    ...(faults.length > 0 && { faults: Object.fromEntries(faults) }),
  };
}

export const withEdits = (plan: Plan, { seed = plan.seed, params, faults = {} }: Edits): Plan => ({
  ...plan,
  seed,
  params: { ...plan.params, ...params },
  schedule: faultsOf(plan).flatMap((fault) => (faults[fault.id] === null ? [] : { ...fault, ...faults[fault.id] })),
});

/** Returns whether a run had the faults that its scenario lists. One that starts with a step has gained a time. */
export function hasFaults(plan: Plan, own: readonly PlannedFault[]): boolean {
  const agrees = (fault: PlannedFault): boolean =>
    own.some((one) => Object.keys(one).every((name) => !(name in fault) || sameValue(one[name], fault[name])));
  return faultsOf(plan).length === own.length && faultsOf(plan).every(agrees);
}
