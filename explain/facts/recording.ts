/** Determines which time window a trace covers, and which window to record when a run is too long to record in full. */
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { headline } from './headline.ts';
import { firstFailedOperation } from './failed-operations.ts';

/**
 * Returns the recorded time window, or undefined if there is no trace or it covers the whole run. The trace says
 * nothing about events outside the window.
 */
export function recordedWindowOf({ trace, engine }: RunResult): readonly [from: Micros, to: Micros] | undefined {
  if (trace === undefined || (trace.from <= 0 && trace.to >= engine.reached)) return undefined;
  return [trace.from, Math.min(trace.to, engine.reached)];
}

/** Returns true if the trace covers this time. */
export const isRecorded = ({ trace }: RunResult, at: Micros): boolean =>
  trace !== undefined && at >= trace.from && at <= trace.to;

/**
 * Chooses the most informative time window of length `span` to record.
 *
 * An SLO fails long after its cause, so its window starts just before the first fault and extends to the first failed
 * operation. For data loss, the window covers the time after the acknowledgement. For other failures, it covers the
 * time leading up to the failure.
 */
export function chooseRecordingWindow(result: RunResult, span: Micros): { readonly from: Micros; readonly to: Micros } {
  const { verdict, at, acknowledgedAt, loss } = headline(result);
  const trigger = result.faults.find((fault) => fault.effects > 0)?.at;
  const around = (centre: Micros, before: number): { from: Micros; to: Micros } => {
    const from = Math.max(0, centre - Math.round(span * before));
    return { from, to: from + span };
  };
  if ((verdict === undefined || verdict.kind === 'slo') && trigger !== undefined) {
    const window = around(trigger, 0.1);
    const first = firstFailedOperation(result.operations, trigger, result.engine.reached);
    return { from: window.from, to: Math.max(window.to, (first?.completedAt ?? 0) + Math.round(span * 0.05)) };
  }
  if (acknowledgedAt !== undefined) {
    const window = around(acknowledgedAt, 0.25);
    return { from: window.from, to: Math.max(window.to, (loss?.at ?? 0) + Math.round(span * 0.05)) };
  }
  return around(at ?? trigger ?? 0, 0.75);
}
