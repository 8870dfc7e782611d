import type { Warning, WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import type { OrderFinding } from '../../sim/search/orders/order-finding.ts';
import type { OrderSummary } from '../../sim/search/orders/explore-orders.ts';

/** The result of an exploration of event orders. */
export interface OrderReport extends OrderSummary {
  readonly question: string;
  /** The total virtual time of all runs except those for shrinking, in µs. `events` counts the events handled. */
  readonly virtualTime: number;
  readonly events: number;
}

/** An exploration of event orders to report. */
export interface OrderEntry {
  readonly summary: OrderReport;
  /**
   * The accepted warnings, and whether the others fail the search.
   * @defaultValue Warnings are listed, and fail nothing.
   */
  readonly policy?: WarningPolicy;
  /**
   * The warnings about the scenario.
   * @defaultValue `[]`
   */
  readonly notices?: readonly Warning[];
  /** The findings, in the same order as in the summary. */
  readonly findings: readonly OrderFindingEntry[];
}

export interface OrderFindingEntry {
  readonly finding: OrderFinding;
  /** The shell command that replays the failure. Absent if the finding has no repro. */
  readonly replayCommand?: string;
  /** The URL of the finding's HTML report, relative to this report. */
  readonly page?: string;
  /** The path of the finding's HTML report, relative to the working directory. */
  readonly pagePath?: string;
  /** Says why the finding has no HTML report. */
  readonly reportError?: string | undefined;
}
