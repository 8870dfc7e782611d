/** Lists the values to try for one field. */
import { sum } from '../../sim/base/collections.ts';
import { ms, s } from '../../sim/index.ts';
import type { Change } from '../../sim/internal.ts';
import type { Design } from '../core/design.ts';
import { LIMITS } from '../core/limits.ts';
import { FOREVER } from '../core/special-values.ts';
import { timeText } from '../core/uncertainty.ts';
import { pathOf } from '../language/field-address.ts';
import { scaleOf } from '../language/field-scale.ts';
import { isNodeOf, type TrialMetrics } from './trial-metrics.ts';
import type { DecidedField } from './owners.ts';

export interface Option extends Omit<Change, 'param'> {
  /** Whether it adds a mechanism or a limit, or makes a present number smaller or larger. */
  readonly move: 'add' | 'tighten' | 'loosen';
  /** For a number, its ratio to the present one, or to the usual first one. */
  readonly factor?: number;
  /** Lower values are tried sooner. */
  readonly priority: number;
}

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
/** A shorter first timeout would fit a simulation, but not the jitter of a real network. */
const SHORTEST_TIMEOUT = ms(50);

/** Returns the number for a field that has none. */
function startOf({ address, decision }: DecidedField, { calm, p99Us, rates }: TrialMetrics): number | undefined {
  const { start, isTimeout } = decision;
  const latency = calm.p99Us || p99Us;
  if (isTimeout) return Math.max(SHORTEST_TIMEOUT, 2 * latency);
  if (start === 'latency') return 2 * latency;
  if (start !== 'in progress') return start;
  const own = Object.entries(rates).filter(([node]) => isNodeOf(node, address.part));
  // Little's law, with headroom for bursts.
  return Math.max(4, (2 * latency * sum(own.map(([, rate]) => rate))) / (1e6 * Math.max(1, own.length)));
}

/** Returns the present number of a field, and a function that writes another. Undefined if the field is no quantity. */
function quantityOf({
  field: { type },
  value,
}: DecidedField): { readonly now: number; textOf(amount: number): string } | undefined {
  const now = typeof value === 'number' && value < FOREVER && value !== LIMITS.freeCount ? value : 0;
  if (type.parse('1Mi') === MEBIBYTE) return { now, textOf: (amount) => `${Math.round(amount / MEBIBYTE)}Mi` };
  const rounded = (amount: number): number => Math.max(1, Math.round(Number(amount.toPrecision(2))));
  if (type.parse('1s') === s(1)) return { now, textOf: (amount) => timeText(rounded(amount)) };
  const scale = scaleOf(type, value);
  const hasOwnUnit = scale?.unit === '/s' || (scale?.unit === '%' && now > 0);
  return scale && { now: hasOwnUnit ? scale.start : now, textOf: (amount) => String(scale.valueAt(rounded(amount))) };
}

function numbersFor(decided: DecidedField, metrics: TrialMetrics): readonly Option[] {
  const { less, effect, addsLoad, isTimeout, least = 0 } = decided.decision;
  const more = addsLoad && metrics.overloaded.length > 0 ? undefined : decided.decision.more;
  const kind = effect === 'capacity' ? effect : 'tuned';
  const quantity = quantityOf(decided);
  if (quantity === undefined) return [];
  const { now, textOf } = quantity;
  const option = (move: Option['move'], amount: number, givesUp: string | undefined, priority: number, from = now) =>
    givesUp === undefined || Math.round(amount) < least
      ? []
      : [{ value: textOf(amount), kind, givesUp, move, priority, ...(from > 0 && { factor: amount / from }) } as const];
  const start = startOf(decided, metrics);
  // A count that starts from 0 gives up what a larger one does, and a new limit what a smaller one does.
  const isFromZero = decided.value === 0 || addsLoad === true || less === undefined;
  const givesUp = isFromZero ? more : less;
  // A default timeout, or one far above the healthy latency, was not chosen for this callee.
  const isUnsized = isTimeout && start !== undefined && now > (decided.isWritten ? 16 : 2) * start;
  const first =
    start === undefined || (now > 0 && !isUnsized)
      ? []
      : [
          // Retries hide a failing instance, so they follow the changes that remove it.
          ...option('add', start, givesUp, addsLoad ? 1 : 0, 0),
          ...(isFromZero ? option('loosen', 4 * start, givesUp, 2, start) : []),
          ...(isFromZero || (now > 0 && now <= 4 * start) ? [] : option('add', 4 * start, givesUp, 2, 0)),
          ...(isTimeout && start === SHORTEST_TIMEOUT ? [] : option('add', start / 2, givesUp, 3, 0)),
        ];
  const steps = (now > 0 ? STEPS[kind] : []).flatMap(([factor, delay]) => [
    ...option('loosen', now * factor, more, delay),
    ...(isTimeout && now / factor < (start ?? 0) / 2 ? [] : option('tighten', now / factor, less, delay)),
  ]);
  return [...first, ...steps];
}

export function optionsFor(decided: DecidedField, metrics: TrialMetrics): readonly Option[] {
  const { values, effect } = decided.decision;
  const replicas = (decided.value as { readonly count?: number } | undefined)?.count ?? 1;
  const named = Object.entries({ ...values, ...decided.choices }).map(([value, givesUp], i): Option => ({
    value: value.replace('#', String(replicas)),
    kind: effect ?? 'policy',
    givesUp,
    move: value === '0' && decided.decision.addsLoad ? 'tighten' : 'add',
    // The usual value is listed first.
    priority: -0.5 + i / 4,
  }));
  const isNew = ({ value }: Option): boolean =>
    JSON.stringify(decided.field.type.parse(value)) !== JSON.stringify(decided.value ?? null) &&
    (decided.isWritten || !['none', 'default'].includes(value));
  return [...named, ...numbersFor(decided, metrics)].filter(isNew);
}

/** Returns the other values that the file lists for a field, unless they remove it. They are tried first. */
export function variantsOf(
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
    const isLarger = typeof value === 'number' && listed > value;
    const givesUp = isLarger ? decision.more : decision.less;
    const move = typeof value !== 'number' || value === 0 || value >= FOREVER ? 'add' : isLarger ? 'loosen' : 'tighten';
    const kind = decision.effect ?? 'tuned';
    return givesUp === undefined
      ? []
      : { value: text, kind, givesUp, move, priority: -1, ...(move !== 'add' && { factor: listed / Number(value) }) };
  });
}
