/** Finds the acknowledged data that an injected fault has lost. */
import { sum } from '../base/collections.ts';
import { failsMoreOften } from '../check/core/service-level.ts';
import type { LedgerRow } from '../run/audit.ts';
import type { RunResult } from '../run/result.ts';

/** A loss of acknowledged writes, messages or effects. */
export interface DataLoss {
  readonly count: number;
  readonly unit: LedgerRow['unit'];
  /** The component that they were owed to, if the scenario has a ledger. */
  readonly component?: string;
}

/** What the run without faults loses and violates. */
interface Usual {
  readonly ledger?: readonly LedgerRow[];
  readonly violated: readonly string[];
}

/** Counts the losses of a component that have a new cause, or that are significantly more frequent than without the fault. */
function lostByFault({ component, acknowledged, losses }: LedgerRow, { ledger = [] }: Usual): number {
  const before = ledger.find((row) => row.component === component);
  const counts = losses.map(({ cause, count }) => {
    const usual = before?.losses.find((one) => one.cause === cause)?.count;
    if (before === undefined || usual === undefined) return count;
    const anyway = { ok: before.acknowledged - usual, failed: usual };
    return failsMoreOften({ ok: acknowledged - count, failed: count }, anyway) ? count - usual : 0;
  });
  return sum(counts);
}

/** Returns the largest loss in the ledger or, without a ledger, the loss that a newly violated check reports. */
export function dataLossOf({ ledger = [], verdicts }: RunResult, usual: Usual): DataLoss | undefined {
  const [largest] = ledger
    .map((row) => ({ count: lostByFault(row, usual), unit: row.unit, component: row.component }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
  if (ledger.length > 0) return largest;
  const [lost] = verdicts.flatMap(({ check, witness }) =>
    usual.violated.includes(check) ? [] : (witness?.lost ?? []),
  );
  return lost && { count: lost.count, unit: 'writes' };
}
