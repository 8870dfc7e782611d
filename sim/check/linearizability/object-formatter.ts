/** Formats the operations of any object for witness sentences. */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { ValueFormatter } from './value-formatter.ts';

export class ObjectFormatter extends ValueFormatter {
  /** The object's key, or a phrase such as `the queue` if it has none. */
  readonly object: string;
  private readonly on: string;

  /** `key` is '' if there is only one object. `operations` are those that will be described. */
  constructor(noun: string, key: string, operations: readonly Operation[]) {
    super(operations);
    this.object = key === '' ? `the ${noun}` : key;
    this.on = key === '' ? '' : ` on ${key}`;
  }

  /** Names an operation: `c1's enqueue of "a" on q`. */
  named(op: Operation): string {
    return `${clientText(op)}'s ${op.f}${op.input === undefined ? '' : ` of ${this.value(op.input)}`}${this.on}`;
  }

  /** Describes an operation with its result and interval: `c1's dequeue on q returned "a" (0.0100–0.0200 s)`. */
  subject(op: Operation): string {
    const what = op.output === undefined ? 'succeeded' : `returned ${this.value(op.output)}`;
    return `${this.named(op)} ${what} (${this.interval(op)})`;
  }

  /**
   * Describes real-time order: `c1's enqueue of "a" had ended at 0.0200 s, before c2's enqueue of "b" was invoked at
   * 0.0300 s`.
   */
  ended(before: Operation, after: Operation): string {
    return `${this.named(before)} had ended at ${this.instant(before.completedAt)}, before ${this.named(after)} was invoked at ${this.instant(after.invokedAt)}`;
  }
}
