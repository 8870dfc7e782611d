/** Measures recovery time in the obvious way, with all requests and all steps in arrays. It is the oracle for the streaming meter. */
import { instantText, s, type Micros } from '../../sim/base/time.ts';
import type { Recovery, RecoveryInput } from '../../sim/check/recovery-time.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';

interface Baseline {
  readonly requests: number;
  readonly successRate: number;
  /** Requests per microsecond. */
  readonly rate: number;
  readonly longestLatency: Micros;
  /**
   * The latency up to which a success is credited at the time its request was due. A slower success is credited later
   * by the excess.
   */
  readonly latencyAllowance: Micros;
}

/**
 * If the second half of the time before the first fault has this many requests, the first half is treated as warm-up.
 */
const STEADY_REQUESTS = 20;
/** A later dip must lose at least this many requests to count as a relapse. */
const RELAPSE_REQUESTS = 5;
/** The request rate around a request is estimated from this many requests on each side. */
const RATE_NEIGHBOURS = 100;
/** This many successes after the peak always confirm a recovery. */
const CONFIRMING_SUCCESSES = 30;

export function recoveryOracle(input: RecoveryInput): Recovery {
  const { requests, firstFaultAt, from, end, share } = input;
  const baseline = baselineOf(requests, firstFaultAt);
  if (baseline === undefined)
    return notMeasured(`no request succeeded before the first fault, at ${instantText(firstFaultAt)}`);
  const observedUntil = requests.reduce((last, { completedAt }) => Math.max(last, Math.min(completedAt, end)), 0);
  const steps = deficitSteps(input, baseline);
  if (steps.length === 0) return notMeasured('the clients sent no request after the last fault');
  // Random failures at the baseline's own rate can move the deficit by up to this much.
  const noise = (4 * (1 - baseline.successRate)) / Math.max(0.05, 1 - share);
  const tolerated = Math.max(RELAPSE_REQUESTS, (1 - share) * baseline.rate * s(1));
  const relapse = Math.max(2 * noise, share * baseline.successRate * tolerated);
  const outage = lastOutage(steps, noise, relapse);
  const common = { observedUntil, baselineGoodput: baseline.successRate * baseline.rate * s(1) };
  const later = steps.slice(outage.last + 1).filter(({ success }) => success !== undefined);
  const lastFailure = steps[outage.last]?.at ?? from;
  const afterPeak = steps.slice(outage.peakIndex + 1).filter(({ success }) => success !== undefined);
  if (!isConfirmed(steps.slice(outage.first, outage.peakIndex + 1), afterPeak.length))
    return { status: 'not recovered', time: lastFailure - from, ...common };
  // Goodput is back when responses arrive again, which is later than `lastFailure` if the next ones were held up.
  const firstResponse = requests.reduce(
    (first, { outcome, completedAt }) =>
      outcome === 'ok' && completedAt >= lastFailure ? Math.min(first, completedAt) : first,
    Infinity,
  );
  const heldUp = Math.max(0, firstResponse - (later[0] as Step).at - baseline.longestLatency);
  return { status: 'recovered', time: lastFailure + heldUp - from, ...common };
}

const notMeasured = (reason: string): Recovery => ({ status: 'not measured', reason });

const latencyOf = (request: Operation): Micros => request.completedAt - latencyStart(request);

function baselineOf(requests: readonly Operation[], firstFaultAt: Micros): Baseline | undefined {
  const before = requests.filter((one) => latencyStart(one) < firstFaultAt);
  const start = before.reduce((first, one) => Math.min(first, latencyStart(one)), firstFaultAt);
  const middle = (start + firstFaultAt) / 2;
  const secondHalf = before.filter((one) => latencyStart(one) >= middle);
  const isComplete = ({ completedAt }: Operation): boolean => completedAt < firstFaultAt;
  const isWarm = secondHalf.filter((one) => isComplete(one) && one.outcome === 'ok').length >= STEADY_REQUESTS;
  const steady = isWarm ? secondHalf : before;
  const complete = steady.filter(isComplete);
  const latencies = complete.flatMap((one) => (one.outcome === 'ok' ? [latencyOf(one)] : []));
  if (latencies.length === 0) return undefined;
  const longestLatency = latencies.reduce((longest, latency) => Math.max(longest, latency));
  return {
    requests: steady.length,
    successRate: latencies.length / complete.length,
    rate: steady.length / (firstFaultAt - (isWarm ? middle : start)),
    longestLatency,
    latencyAllowance: Math.max(s(1), 2 * longestLatency),
  };
}

/** A change of the deficit. */
interface Step {
  readonly at: Micros;
  readonly change: number;
  /** The change of the number of slow requests that are in progress and will succeed. */
  readonly slow?: number;
  /** The request that succeeded, if this step is a success. */
  readonly success?: Operation;
}

function deficitSteps({ requests, unsent, from, end, share }: RecoveryInput, baseline: Baseline): readonly Step[] {
  const { latencyAllowance, successRate } = baseline;
  const demand: { readonly at: Micros; readonly success?: Operation; readonly slow?: number }[] = [];
  const lateSuccesses: Step[] = [];
  // For a request this close to the end of the run, it is unknown whether it would succeed in time.
  const isObservable = (at: Micros): boolean => at + latencyAllowance <= end;
  for (const request of requests) {
    const at = latencyStart(request);
    const isOk = request.outcome === 'ok';
    if (request.outcome === 'pending') {
      // The client still waits at the end of the run.
      if (isObservable(at)) demand.push({ at: Math.max(at, from) });
    } else if (isOk && latencyOf(request) <= latencyAllowance) {
      if (at >= from) demand.push({ at, success: request });
    } else {
      if (at >= from) demand.push({ at, slow: isOk ? 1 : 0 });
      const credited = request.completedAt - latencyAllowance;
      if (isOk && credited >= from)
        lateSuccesses.push({ at: credited, change: -1, success: request, slow: at >= from ? -1 : 0 });
    }
  }
  for (const { first, every, count } of unsent(latencyAllowance))
    for (let i = 0, at = first; i < count; i++, at += every) if (at >= from && isObservable(at)) demand.push({ at });
  demand.sort((a, b) => a.at - b.at);
  const steps = demand.map(({ at, success, slow = 0 }, i): Step => {
    const change = share * successRate * baselineFraction(demand, i, baseline);
    return success === undefined ? { at, change, slow } : { at, change: change - 1, success };
  });
  // Any backlog drains once the load has ended, which does not count as a recovery.
  const underLoad = lateSuccesses.filter(({ at }) => at <= (demand.at(-1)?.at ?? -1));
  return underLoad.length === 0 ? steps : [...steps, ...underLoad].sort((a, b) => a.at - b.at);
}

/**
 * Returns the ratio of the baseline load to the load around request `i` if that load is significantly higher, otherwise
 * 1. Only the baseline goodput is required.
 */
function baselineFraction(demand: readonly { readonly at: Micros }[], i: number, baseline: Baseline): number {
  const fractionIn = (low: number, high: number): number => {
    const span = (demand[high]?.at ?? 0) - (demand[low]?.at ?? 0);
    if (span === 0) return 1;
    const growth = (high - low) / span / baseline.rate;
    return growth > 1 + 4 * Math.sqrt(1 / baseline.requests + 1 / (high - low)) ? 1 / growth : 1;
  };
  // Each side is estimated alone, so that a sudden step in the load is not smoothed away.
  const last = demand.length - 1;
  return Math.min(fractionIn(Math.max(0, i - RATE_NEIGHBOURS), i), fractionIn(i, Math.min(last, i + RATE_NEIGHBOURS)));
}

/** Returns the indices of the first and last step of the last significant rise of the deficit. `last` is the first step within noise of the peak, or -1 if there is no rise. */
function lastOutage(
  steps: readonly Step[],
  noise: number,
  relapse: number,
): { first: number; last: number; peakIndex: number } {
  const deficits: number[] = [];
  let deficit = 0;
  let peak = 0;
  let trough = 0;
  let troughIndex = -1;
  let first = 0;
  let inProgress = 0;
  let noiseAtPeak = noise;
  let peakIndex = -1;
  for (const [i, { change, slow = 0 }] of steps.entries()) {
    deficits.push((deficit += change));
    // A slow request is charged and credited at different times, so bursts of arrivals move the deficit too.
    const bursts = BURST_ERRORS * Math.sqrt((inProgress += slow));
    if (deficit < trough) [trough, troughIndex] = [deficit, i];
    if (deficit <= peak && deficit - trough < relapse + bursts - ROUNDING) continue;
    if (deficit <= peak) first = troughIndex + 1;
    peak = deficit;
    trough = deficit;
    troughIndex = i;
    peakIndex = i;
    noiseAtPeak = noise + bursts / 2;
  }
  if (first === 0 && peak <= noiseAtPeak) return { first, last: -1, peakIndex: -1 };
  return { first, peakIndex, last: deficits.findIndex((value, i) => i >= first && value >= peak - noiseAtPeak) };
}

/**
 * The standard deviation of the number of requests in progress is its square root. A rise must exceed this many
 * standard deviations.
 */
const BURST_ERRORS = 4;
const ROUNDING = 1e-9;

/** Whether the successes after an outage are too many to be a lucky streak within it. */
function isConfirmed(outage: readonly Step[], successes: number): boolean {
  if (successes === 0) return false;
  if (outage.length === 0 || successes >= CONFIRMING_SUCCESSES) return true;
  const successRate = outage.filter(({ success }) => success !== undefined).length / outage.length;
  let chance = 1;
  for (let i = 0; i < successes; i++) chance *= successRate;
  return chance < 0.001;
}
