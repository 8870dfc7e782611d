/** Dates a violation. The witness of an SLO has the start of the first bad request, which can precede the fault. */
import { latencyLimitOf } from '../base/latency-limit.ts';
import { NEVER, type Micros } from '../../sim/base/time.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { witnessTime } from '../../sim/base/witness-time.ts';

/**
 * Returns the time at which the first request failed or became late for an SLO, the time at which data was lost or else
 * found missing, and otherwise that of the witness.
 */
export function violationTime(
  { kind, witness, measured }: Verdict,
  { operations, engine }: Pick<RunResult, 'operations' | 'engine'>,
): Micros | undefined {
  if (witness === undefined || kind !== 'slo') return witness && witnessTime(witness, { operations, engine });
  const requests = witness.operations.flatMap((id) => operations[id] ?? []);
  if (requests[0]?.invokedAt !== witness.at) return witness.at;
  const within = latencyLimitOf(measured) ?? NEVER;
  const failures = requests.map((op) => Math.max(op.invokedAt, Math.min(op.completedAt, latencyStart(op) + within)));
  return Math.min(engine.reached, ...failures);
}
