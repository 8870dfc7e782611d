/** Formats values and times for witness sentences. */
import { valueText } from '../../base/values/comparable.ts';
import type { Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';

export class ValueFormatter {
  private readonly decimals: number;

  /** `operations` are those that will be described. Times get enough decimals to distinguish their events. */
  constructor(operations: readonly Operation[]) {
    const exact = new Set(operations.flatMap((op) => [op.invokedAt, op.completedAt]));
    this.decimals = new Set([...exact].map((t) => (t / 1e6).toFixed(4))).size === exact.size ? 4 : 6;
  }

  value(value: unknown): string {
    return valueText(value);
  }

  instant(t: Micros): string {
    return `${(t / 1_000_000).toFixed(this.decimals)} s`;
  }

  interval(op: Operation): string {
    const begin = (op.invokedAt / 1_000_000).toFixed(this.decimals);
    return op.outcome === 'pending' ? `from ${begin} s, never completed` : `${begin}–${this.instant(op.completedAt)}`;
  }
}
