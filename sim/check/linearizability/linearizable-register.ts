/**
 * Checks the linearizability of registers with read, write and compare-and-set: every operation appears to take effect
 * at one instant between its invocation and its completion (Herlihy and Wing, 1990).
 *
 * Each register is decided by comparing blocks if its values are unique, and by a search otherwise. A violation is
 * shrunk to a few conflicting operations.
 */
import type { OptionFields } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import { budgetOf, checkObjects, type LinearizabilityResult } from './per-object.ts';
import { decideRegister } from './register-decision.ts';
import { registerSteps, ValueNumbers } from './register-step.ts';
import { registerWitness } from './register-witness.ts';

export interface RegisterOptions {
  /**
   * The value of every register before its first write.
   * @defaultValue `null`
   */
  readonly initial?: unknown;
  /**
   * The maximum number of search steps for all registers together, after which the result is `undecided`. A step takes
   * about a microsecond.
   * @defaultValue `2_000_000`
   */
  readonly budget?: number;
  /**
   * Whether a compare-and-set that failed with `precondition-failed` (as its output or error) proves that the value
   * differed at some instant during the operation. Set it to false if the store may reject one spuriously. Such
   * operations are then ignored.
   * @defaultValue `true`
   */
  readonly failedCasObserves?: boolean;
}

export const REGISTER_OPTIONS: OptionFields<RegisterOptions> = {
  initial: true,
  budget: true,
  failedCasObserves: 'true or false',
};

/**
 * Checks every register in a history.
 * @throws ConfigError for an operation that registers do not support, or if the budget is not a positive integer.
 */
export function checkRegister(operations: readonly Operation[], options: RegisterOptions = {}): LinearizabilityResult {
  return checkObjects(operations, 'register', budgetOf(options.budget), (key, part, budget) => {
    const values = new ValueNumbers(options.initial);
    const steps = registerSteps(part, values, options.failedCasObserves ?? true);
    const decision = decideRegister(steps, values.size, budget);
    const witness = () => registerWitness({ key, operations: part, steps, values, decision });
    return { ...decision, witness };
  });
}
