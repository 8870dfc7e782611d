/**
 * Measures recovery time: from the end of the last fault until goodput is back and stays back.
 *
 * The baseline is the steady load before the first fault. After the last fault, each request adds the target success rate to a running
 * deficit and each success subtracts 1, so the deficit grows exactly while goodput is below the target. Recovery is the instant at which
 * the last significant rise of the deficit peaks (CUSUM change-point detection: Page, Biometrika 1954).
 *
 * Counting requests instead of time windows cancels the noise of random arrivals. Healthy traffic after the peak cannot move it, so the
 * result does not depend on the length of the run. Requests are read once, in the order of their start, and memory is bounded by the
 * number in progress.
 */
import { instantText, s, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { UnsentRequests } from './core/unsent-requests.ts';
import { BaselineMeter } from './recovery-baseline.ts';
import { DeficitSteps, type RecoverySpan } from './recovery-steps.ts';

/** The fraction of baseline goodput that counts as recovered. */
export const RECOVERY_SHARE = {
  /** The value for the `recovery` check of a YAML design, the run summary and `weak-points`. */
  measured: 0.9,
  /**
   * The value for `goodputRecovers` without a `share`, including the check that a TypeScript scenario gets by default.
   */
  scenarioDefault: 0.5,
} as const;

/** Returns the requests that were due but never sent, because their client waited longer than `longest` for a response. */
type Unsent = (longest: Micros) => readonly UnsentRequests[];

export interface RecoveryInput extends RecoverySpan {
  readonly requests: readonly Operation[];
  readonly unsent: Unsent;
}

export type Recovery =
  | { readonly status: 'not measured'; readonly reason: string }
  | {
      readonly status: 'recovered' | 'not recovered';
      /** The recovery time. If the system has not recovered, the time until goodput was last seen below the target. */
      readonly time: Micros;
      /** The last instant at which a client was waiting for a response. */
      readonly observedUntil: Micros;
      /** Successful requests per second before the first fault. */
      readonly baselineGoodput: number;
      /** The success rate during the last outage, as a fraction of the baseline's. It is 1 without an outage. */
      readonly outageShare: number;
      /** The fraction of the load after the faults that equals the baseline load. It is below 1 if the load has grown. */
      readonly requiredShare: number;
      /** Whether the failures are too few to distinguish an outage from chance. */
      readonly isUncertain: boolean;
    };

export function measureRecovery(input: RecoveryInput): Recovery {
  const meter = new RecoveryMeter(input, input.unsent);
  for (const request of inOrderOfStart(input.requests)) meter.add(request);
  return meter.finish() as Recovery;
}

/** A history is in this order already, unless a request started later than intended. */
function inOrderOfStart(requests: readonly Operation[]): readonly Operation[] {
  const isSorted = requests.every(
    (one, i) => i === 0 || latencyStart(requests[i - 1] as Operation) <= latencyStart(one),
  );
  return isSorted ? requests : requests.toSorted((a, b) => latencyStart(a) - latencyStart(b));
}

const notMeasured = (reason: string): Recovery => ({ status: 'not measured', reason });

const timesOf = (unsent: readonly UnsentRequests[]): readonly Micros[] =>
  unsent.flatMap(({ first, every, count }) => Array.from({ length: count }, (_, i) => first + i * every));

/** Measures recovery from a stream of requests. */
export class RecoveryMeter {
  private readonly span: RecoverySpan;
  private readonly unsent: Unsent | undefined;
  private readonly baseline: BaselineMeter;
  /** The requests from before the first fault that last beyond the last. Undefined once the baseline is known. */
  private carried: Operation[] | undefined = [];
  private steps: DeficitSteps | undefined = undefined;
  private lastStart: Micros = 0;
  private isInOrder = true;
  private observedUntil: Micros = 0;

  /** Pass `unsent` here if it is known in advance, and otherwise to `finish`. */
  constructor(span: RecoverySpan, unsent?: Unsent) {
    this.span = span;
    this.unsent = unsent;
    this.baseline = new BaselineMeter(span.firstFaultAt);
  }

  add(request: Operation): void {
    const { firstFaultAt, from, end } = this.span;
    const at = latencyStart(request);
    if (at < this.lastStart) this.isInOrder = false;
    if (!this.isInOrder) return;
    this.lastStart = at;
    this.observedUntil = Math.max(this.observedUntil, Math.min(request.completedAt, end));
    if (at >= firstFaultAt) {
      this.afterBaseline()?.add(request);
      return;
    }
    this.baseline.add(request);
    if (request.completedAt >= from) this.carried?.push(request);
  }

  /** Closes the baseline. Returns undefined if no request succeeded in it. */
  private afterBaseline(): DeficitSteps | undefined {
    const { carried } = this;
    if (carried === undefined) return this.steps;
    this.carried = undefined;
    const baseline = this.baseline.finish();
    if (baseline === undefined) return undefined;
    this.steps = new DeficitSteps(this.span, baseline);
    this.steps.setUnsent(timesOf(this.unsent?.(baseline.latencyAllowance) ?? []));
    for (const request of carried) this.steps.add(request);
    return this.steps;
  }

  /** Returns undefined if the requests, followed by `unsent`, were not in the order of their start. */
  finish(unsent?: readonly UnsentRequests[]): Recovery | undefined {
    if (!this.isInOrder) return undefined;
    const { firstFaultAt, from } = this.span;
    const steps = this.afterBaseline();
    if (steps === undefined)
      return notMeasured(`no request succeeded before the first fault, at ${instantText(firstFaultAt)}`);
    if (unsent !== undefined && !steps.setUnsent(timesOf(unsent))) return undefined;
    const deficit = steps.finish();
    if (deficit.isEmpty) return notMeasured('the clients sent no request after the last fault');
    const { successRate, rate, longestLatency } = steps.baseline;
    const { lastFailure, nextSuccess, nextResponse, isOver, ...outage } = deficit.lastOutage();
    const common = {
      observedUntil: this.observedUntil,
      baselineGoodput: successRate * rate * s(1),
      outageShare: (outage.successRate ?? successRate) / successRate,
      requiredShare: steps.requiredShare,
      isUncertain: outage.isUncertain === true,
    };
    if (!isOver) return { status: 'not recovered', time: lastFailure - from, ...common };
    // Goodput is back when responses arrive again, which is later than `lastFailure` if the next ones were held up.
    const heldUp = Math.max(0, nextResponse - nextSuccess - longestLatency);
    return { status: 'recovered', time: lastFailure + heldUp - from, ...common };
  }
}
