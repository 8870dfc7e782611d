/**
 * Linearizability as a scenario check. A sequential specification determines which operations are checked and how they
 * must behave.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { orderError } from './linearizability/order-witness.ts';
import type { LinearizabilityResult } from './linearizability/per-object.ts';
import { withObservers } from './linearizability/placed-observers.ts';
import type { Specification } from './specification.ts';
import { noneSucceeded, notEvaluated } from './core/not-evaluated.ts';
import { ignoredUpdates } from './core/operation-names.ts';

export interface LinearizableOptions {
  /**
   * Returns a proposed linearization as operation ids, for example from the model's own log. Read-only operations may
   * be omitted, and are then inserted where they fit. The order is validated in O(n log n), and no search is needed if
   * it is valid. An invalid order is reported in the verdict but is not itself a violation, because clients may not
   * have observed it.
   * @defaultValue The checker searches for an order.
   */
  readonly order?: (view: RunView) => readonly number[];
  /**
   * The title of the check.
   * @defaultValue `linearizable`, followed by the name of the specification.
   */
  readonly name?: string;
}

const LINEARIZABLE_OPTIONS: OptionFields<LinearizableOptions> = { order: true, name: true };

/**
 * Checks linearizability against a sequential specification: every operation appears to take effect at one instant
 * between its invocation and its completion (Herlihy and Wing, 1990).
 */
export function linearizable(specification: Specification, options: LinearizableOptions = {}): Check {
  checkOptions(options, LINEARIZABLE_OPTIONS, 'linearizable');
  const { name = `linearizable ${specification.name}` } = options;
  return {
    name,
    kind: 'history',
    promise: `every ${specification.operations.join(', ')} takes effect at one instant between its invocation and its completion`,
    begin: (view) => ({
      finish() {
        const evaluated = view.operations.filter(({ f }) => specification.operations.includes(f));
        const result = checkLinearizable(specification, evaluated, options.order?.(view));
        const { status, message, witness, steps } = result;
        if (status === 'held' && !evaluated.some((one) => isInformative(one, specification)))
          return notEvaluated(
            { name, kind: 'history' },
            noneSucceeded(informativeOperations(specification), view.operations),
          );
        const misnamed = ignoredUpdates(specification, view.operations, result);
        if (misnamed !== undefined) return notEvaluated({ name, kind: 'history' }, misnamed);
        return { check: name, kind: 'history', status, message, steps, ...(witness === undefined ? {} : { witness }) };
      },
    }),
  };
}

const informativeOperations = ({ operations, blind = [] }: Specification): readonly string[] =>
  operations.filter((f) => !blind.includes(f));

/** Returns whether the operation's result could have revealed a violation. */
const isInformative = ({ f, outcome, output }: Operation, specification: Specification): boolean =>
  outcome === 'ok' &&
  informativeOperations(specification).includes(f) &&
  (output !== undefined || !specification.observes(f));

/**
 * Checks a list of operations for linearizability against a specification. If `order` is a valid linearization, no
 * search is needed.
 */
export function checkLinearizable(
  specification: Specification,
  operations: readonly Operation[],
  order?: readonly number[],
): LinearizabilityResult {
  if (order === undefined) return specification.decide(operations);
  const refused = orderError(operations, withObservers(operations, order, specification), specification);
  if (refused === undefined)
    return {
      status: 'held',
      message: `linearizable in the model's own order: ${operations.length} operations`,
      steps: 0,
    };
  const result = specification.decide(operations);
  const { witness } = result;
  const message = `${result.message}; the model's own order is not valid: ${refused}`;
  if (witness === undefined) return { ...result, message };
  return { ...result, message, witness: { ...witness, facts: { ...witness.facts, refusedOrder: refused } } };
}
