/**
 * The history of a run: the invocations and completions that clients observed, numbered in one sequence.
 *
 * Events at the same virtual time are still ordered, so that ties do not look like concurrency and hide bugs.
 */
import { SimulationError } from '../base/errors.ts';
import { NEVER, type Micros } from '../base/time.ts';
import type { Operation, Outcome } from './operation.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The description of an operation that a client gives when it invokes it. */
export interface Invocation {
  /** The name of the operation, such as `read`, `write`, `cas` or `add`. */
  f: string;
  key?: string;
  input?: unknown;
  /**
   * The time at which the operation was meant to start, in µs on the client's monotonic clock. It must not be in the
   * future.
   * @defaultValue The current time.
   */
  intended?: Micros;
  /**
   * Marks a background job. Latency checks, recovery checks and experiments count only user requests.
   * @defaultValue `false`
   */
  background?: boolean;
}

export class History {
  readonly operations: Mutable<Operation>[] = [];
  private sequence = 0;

  /** Records an invocation and returns the operation's id. `late` is its delay after the intended start, in µs. */
  invoke(client: string, at: Micros, invocation: Invocation, late = 0): number {
    const id = this.operations.length;
    const operation: Mutable<Operation> = {
      id,
      client,
      f: invocation.f,
      key: invocation.key ?? '',
      input: invocation.input,
      output: undefined,
      outcome: 'pending',
      invoked: this.sequence++,
      completed: Number.MAX_SAFE_INTEGER,
      invokedAt: at,
      completedAt: NEVER,
    };
    if (late > 0) operation.intendedAt = Math.max(0, at - late);
    if (invocation.background === true) operation.background = true;
    this.operations.push(operation);
    return id;
  }

  /**
   * Records the completion of an operation.
   * @throws SimulationError if it has already completed.
   */
  complete(id: number, at: Micros, outcome: Exclude<Outcome, 'pending'>, output: unknown, node?: string): Operation {
    const operation = this.operations[id];
    if (operation === undefined || operation.outcome !== 'pending') {
      throw new SimulationError('history', `operation ${id} has no open invocation: each completes exactly once`);
    }
    operation.outcome = outcome;
    operation.completedAt = at;
    if (outcome === 'ok') operation.output = output;
    else if (output !== undefined) operation.error = String(output);
    if (outcome !== 'info') operation.completed = this.sequence++;
    if (node !== undefined) operation.node = node;
    return operation;
  }
}
