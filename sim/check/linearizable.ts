/** Linearizability as a check of a scenario: the sequential specification says which operations are judged, and how. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { refuseOrder } from './linearizability/order-witness.ts';
import type { LinearizabilityResult } from './linearizability/per-object.ts';
import { withObservers } from './linearizability/placed-observers.ts';
import type { Specification } from './specification.ts';
import { noneAnswered, nothingJudged } from './core/not-evaluated.ts';

export interface LinearizableOptions {
  /**
   * An order that should explain the history: operation ids, such as the model knows them from its log. Operations that only
   * observe may be left out: they are placed where they fit. It is validated first, in O(n log n); when it is legal, nothing
   * is searched. One that is not legal is reported with the verdict, and is not in itself a violation: clients may have seen
   * nothing of it. Default: none.
   */
  readonly order?: (view: RunView) => readonly number[];
  /** Default `linearizable`, and the name of the specification. */
  readonly name?: string;
}

const LINEARIZABLE_OPTIONS: OptionFields<LinearizableOptions> = { order: true, name: true };

/** Every operation takes effect at one instant between its invocation and its completion (Herlihy and Wing, 1990). */
export function linearizable(specification: Specification, options: LinearizableOptions = {}): Check {
  checkOptions(options, LINEARIZABLE_OPTIONS, 'linearizable');
  const { name = `linearizable ${specification.name}` } = options;
  return {
    name,
    kind: 'history',
    promise: `every ${specification.operations.join(', ')} takes effect at one instant between its invocation and its completion`,
    begin: (view) => ({
      finish() {
        const judged = view.operations.filter(({ f }) => specification.operations.includes(f));
        const result = judgeLinearizable(specification, judged, options.order?.(view));
        const { status, message, witness, steps } = result;
        if (status === 'held' && !judged.some((one) => isTelling(one, specification)))
          return nothingJudged({ name, kind: 'history' }, noneAnswered(tellingOf(specification), view.operations));
        return { check: name, kind: 'history', status, message, steps, ...(witness === undefined ? {} : { witness }) };
      },
    }),
  };
}

const tellingOf = ({ operations, blind = [] }: Specification): readonly string[] =>
  operations.filter((f) => !blind.includes(f));

/** Its answer could have contradicted the object. */
const isTelling = ({ f, outcome, output }: Operation, specification: Specification): boolean =>
  outcome === 'ok' && tellingOf(specification).includes(f) && (output !== undefined || !specification.observes(f));

/** Judges the operations of one specification, by `order` if that explains them. */
export function judgeLinearizable(
  specification: Specification,
  operations: readonly Operation[],
  order?: readonly number[],
): LinearizabilityResult {
  if (order === undefined) return specification.decide(operations);
  const refused = refuseOrder(operations, withObservers(operations, order, specification), specification);
  if (refused === undefined)
    return {
      status: 'held',
      message: `linearizable in the model's own order: ${operations.length} operations`,
      steps: 0,
    };
  const result = specification.decide(operations);
  const { witness } = result;
  const message = `${result.message}; the model's own order is not a legal one: ${refused}`;
  if (witness === undefined) return { ...result, message };
  return { ...result, message, witness: { ...witness, facts: { ...witness.facts, refusedOrder: refused } } };
}
