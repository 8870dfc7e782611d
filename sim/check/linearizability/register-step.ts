/**
 * Converts operations to the steps that the register checkers use: an interval of events, with the observed and written
 * values as small integers. Reads without a known result, and operations that definitely did not happen, are dropped.
 */
import { ConfigError } from '../../base/errors.ts';
import { isRejectedCas, type Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';
import { spanOf, type Span } from './span.ts';

/** The `from` of a step that observes nothing, and the `to` of a step that writes nothing. */
export const NOTHING = -1;
/** The number of the register's initial value. */
export const INITIAL = 0;

/** The kind of a step. A `mismatch` is a rejected compare-and-set, which observed that the value was not `from`. */
export type StepKind = 'read' | 'write' | 'cas' | 'mismatch';

export interface RegisterStep extends Span {
  readonly kind: StepKind;
  /** The value that a read or compare-and-set observed, or that a mismatch did not find. NOTHING for a write. */
  readonly from: number;
  /** The value written, or NOTHING for a read or a mismatch. */
  readonly to: number;
}

/**
 * Interns values as numbers, so that equal values have equal numbers. Primitives are compared as in a Map (`-0` equals
 * `0`), and objects by `comparableJson`. undefined equals null.
 */
export class ValueNumbers {
  private readonly primitives = new Map<unknown, number>();
  private readonly objects = new Map<string, number>();
  private readonly all: unknown[] = [];

  /** `initial` gets the number INITIAL. */
  constructor(initial: unknown) {
    this.of(initial);
  }

  get size(): number {
    return this.all.length;
  }

  of(value: unknown): number {
    if (typeof value === 'object' && value !== null) return this.numbered(this.objects, comparableJson(value), value);
    return this.numbered(this.primitives, value ?? null, value ?? null);
  }

  valueOf(number: number): unknown {
    return this.all[number];
  }

  private numbered<K>(map: Map<K, number>, key: K, value: unknown): number {
    const known = map.get(key);
    if (known !== undefined) return known;
    map.set(key, this.all.length);
    return this.all.push(value) - 1;
  }
}

/**
 * Returns the two arguments of a compare-and-set.
 * @throws ConfigError unless the input is `[from, to]`.
 */
export function casArguments({ id, input }: Pick<Operation, 'input'> & { id?: number }): readonly [unknown, unknown] {
  if (Array.isArray(input) && input.length === 2) return input as [unknown, unknown];
  throw new ConfigError(`${id === undefined ? '' : `operation ${id}: `}input of cas`, input, 'a pair [from, to]');
}

/**
 * Returns the steps of one register's operations, in invocation order.
 * @throws ConfigError for an operation that registers do not support.
 */
export function registerSteps(
  operations: readonly Operation[],
  values: ValueNumbers,
  failedCasObserves: boolean,
): RegisterStep[] {
  const steps: RegisterStep[] = [];
  for (const operation of operations) {
    const step = registerStep(operation, values, failedCasObserves);
    if (step !== undefined) steps.push(step);
  }
  return steps.sort((a, b) => a.call - b.call);
}

/** Builds a step field by field, because V8 has no fast path for a spread that follows other fields. */
function stepOf(kind: StepKind, from: number, to: number, { call, ret, required, source }: Span): RegisterStep {
  return { kind, from, to, call, ret, required, source };
}

function registerStep(
  operation: Operation,
  values: ValueNumbers,
  failedCasObserves: boolean,
): RegisterStep | undefined {
  const required = operation.outcome === 'ok';
  const common = spanOf(operation);
  switch (operation.f) {
    case 'read':
      if (!required || operation.output === undefined) return undefined;
      return stepOf('read', values.of(operation.output), NOTHING, common);
    case 'write':
      if (operation.outcome === 'fail') return undefined;
      return stepOf('write', NOTHING, values.of(operation.input), common);
    case 'cas': {
      const [a, b] = casArguments(operation);
      const from = values.of(a);
      if (operation.outcome === 'fail') {
        if (!failedCasObserves || !isRejectedCas(operation)) return undefined;
        return stepOf('mismatch', from, NOTHING, { ...common, ret: operation.completed, required: true });
      }
      const to = values.of(b);
      // A compare-and-set of a value to itself changes nothing. It is a read, or can be dropped if its outcome is
      // unknown.
      if (from !== to) return stepOf('cas', from, to, common);
      return required ? stepOf('read', from, NOTHING, common) : undefined;
    }
    default:
      throw new ConfigError(`operation ${operation.id}: f`, operation.f, "'read', 'write' or 'cas' on a register");
  }
}

/**
 * Returns the step as an optional one that may have happened before `ret`, or undefined if it is read-only and can be
 * dropped.
 */
export const relaxedStep = (step: RegisterStep, ret: number): RegisterStep | undefined =>
  step.to === NOTHING ? undefined : { ...step, ret, required: false };

/**
 * Removes the optional writes whose value no step observes. If such a write took effect, it was overwritten unseen, so
 * dropping it never hurts. If there is a mismatch, all are kept, because it may have observed any write.
 */
export function withoutUnobserved(steps: readonly RegisterStep[]): readonly RegisterStep[] {
  if (steps.some((step) => step.kind === 'mismatch')) return steps;
  let kept = steps;
  for (;;) {
    const observed = new Set<number>();
    for (const step of kept) if (step.from !== NOTHING) observed.add(step.from);
    const next = kept.filter((step) => step.required || observed.has(step.to));
    if (next.length === kept.length) return kept;
    kept = next;
  }
}
