/** Finds the order of an endpoint's calls, which of them overlap, and how often each is made. */
import type { Micros } from '../../sim/index.ts';
import { countOf, medianOf, sumOf } from '../base/collections.ts';
import { endOf, lastAttempt, startOf, type Call, type Request } from '../traces/request.ts';
import type { Operation } from './components.ts';
import { coveredTime, peakOverlap } from './intervals.ts';

/** The calls that the requests of one endpoint make to one operation. */
export interface CallStep {
  readonly target: Operation;
  readonly calls: readonly Call[];
  /** The fraction of the requests that make at least one, and their mean number of calls. */
  readonly share: number;
  readonly times: number;
  /** The number of these calls that a request makes at a time. */
  readonly width: number;
  /** Whether it starts together with the previous step. */
  readonly isParallel: boolean;
  readonly isAsync: boolean;
  readonly isOptional: boolean;
}

type CallsByRequest = ReadonlyMap<Request, readonly Call[]>;
type Column = readonly [target: Operation, byRequest: CallsByRequest];

export const MAX_STEPS = 60;
/** The number of requests from which order and overlap are determined. */
const SAMPLE = 300;
/** A call that the caller does not wait for can still end first, so this fraction of late calls is enough. */
const LATE_SHARE = 0.25;

function sampleOf(byRequest: CallsByRequest): readonly (readonly [Request, readonly Call[]])[] {
  const stride = Math.ceil(byRequest.size / SAMPLE);
  return [...byRequest].filter((_, i) => i % stride === 0);
}

const firstStart = (calls: readonly Call[]): Micros => startOf(calls[0] as Call);

/** Inserts each column before the first one that it usually precedes. Columns that never occur together have no order. */
function inOrder(columns: readonly Column[]): readonly Column[] {
  const ordered: Column[] = [];
  for (const column of columns) {
    const sample = sampleOf(column[1]);
    const lead = ([, other]: Column): number =>
      sumOf(sample, ([request, calls]) => {
        const others = other.get(request);
        return others === undefined ? 0 : Math.sign(firstStart(others) - firstStart(calls));
      });
    const index = ordered.findIndex((other) => lead(other) > 0);
    ordered.splice(index < 0 ? ordered.length : index, 0, column);
  }
  return ordered;
}

/** Rounded start times make consecutive calls overlap by up to a sixth of the resolution on average. */
const falseOverlap = (resolution: Micros, samples: number): Micros => resolution * (samples / 6 + Math.sqrt(samples));

function overlapsStage(byRequest: CallsByRequest, stage: readonly CallsByRequest[], resolution: Micros): boolean {
  let overlap = 0;
  let possible = 0;
  let pairs = 0;
  for (const [request, calls] of sampleOf(byRequest)) {
    const others = stage.flatMap((one) => one.get(request) ?? []);
    if (others.length === 0) continue;
    const own = coveredTime(calls);
    const theirs = coveredTime(others);
    overlap += own + theirs - coveredTime([...calls, ...others]);
    possible += Math.min(own, theirs);
    pairs += Math.min(calls.length, others.length);
  }
  return overlap > Math.max(possible / 2, falseOverlap(resolution, pairs));
}

function widthOf(byRequest: CallsByRequest, resolution: Micros): number {
  const repeated = sampleOf(byRequest).flatMap(([, calls]) => (calls.length > 1 ? [calls] : []));
  const total = sumOf(repeated, (calls) => sumOf(calls, (call) => endOf(call) - startOf(call)));
  const overlap = total - sumOf(repeated, coveredTime);
  const pairs = sumOf(repeated, (calls) => calls.length - 1);
  if (overlap <= Math.max(total / 10, falseOverlap(resolution, pairs))) return 1;
  const isFanOut = medianOf(repeated.map((calls) => peakOverlap(calls) / calls.length)) >= 0.7;
  return isFanOut ? Infinity : medianOf(repeated.map(peakOverlap));
}

function isAsync(byRequest: CallsByRequest, resolution: Micros): boolean {
  const successful = [...byRequest].filter(([request]) => !request.isError);
  const late = sumOf(successful, ([request, calls]) =>
    countOf(calls, (call) => call.isAsync || endOf(call) > request.end + resolution),
  );
  return late > LATE_SHARE * sumOf(successful, ([, calls]) => calls.length);
}

/** Returns whether a request succeeded despite these calls, or continued with another call and failed in it. */
function survives({ isError, calls: all }: Request, calls: readonly Call[]): boolean {
  const end = endOf(calls.at(-1) as Call);
  const own = new Set(calls);
  return !isError || all.some((call) => !own.has(call) && startOf(call) >= end && lastAttempt(call).isError);
}

function isOptional(byRequest: CallsByRequest): boolean {
  const affected = [...byRequest].filter(([, calls]) => calls.some((call) => lastAttempt(call).isError));
  return countOf(affected, ([request, calls]) => survives(request, calls)) > affected.length / 2;
}

/** Returns the steps in order. The calls of the rarest ones are removed from their requests if there are too many. */
export function stepsOf(
  requests: readonly Request[],
  targetOf: (call: Call) => Operation,
  resolution: Micros,
): CallStep[] {
  const byTarget = new Map<Operation, Map<Request, readonly Call[]>>();
  for (const request of requests)
    for (const [target, calls] of Map.groupBy(request.calls, targetOf))
      byTarget.getOrInsertComputed(target, () => new Map()).set(request, calls);
  const frequent = [...byTarget].sort((a, b) => b[1].size - a[1].size);
  const rare = new Set(frequent.slice(MAX_STEPS).map(([target]) => target));
  if (rare.size > 0) for (const one of requests) one.calls = one.calls.filter((call) => !rare.has(targetOf(call)));
  const columns = inOrder(frequent.slice(0, MAX_STEPS));
  // A failed request says nothing about the steps after its last call.
  const failed = requests.filter(({ isError }) => isError);
  const lastSteps = failed.map((request) => columns.findLastIndex(([, byRequest]) => byRequest.has(request)));
  const steps: CallStep[] = [];
  const deferred: CallStep[] = [];
  let stage: CallsByRequest[] = [];
  for (const [i, [target, byRequest]] of columns.entries()) {
    const complete = [...byRequest].filter(([request]) => !request.isError);
    const counted = complete.length > 0 ? complete : [...byRequest];
    const step = {
      target,
      calls: [...byRequest.values()].flat(),
      share: byRequest.size / (requests.length - countOf(lastSteps, (last) => last < i)),
      times: sumOf(counted, ([, calls]) => calls.length) / counted.length,
      width: widthOf(byRequest, resolution),
      isAsync: isAsync(byRequest, resolution),
      isOptional: isOptional(byRequest),
    };
    for (const call of step.calls) call.isAsync = step.isAsync;
    if (step.isAsync) {
      deferred.push({ ...step, width: 1, isParallel: false });
      continue;
    }
    const isParallel = overlapsStage(byRequest, stage, resolution);
    if (!isParallel) steps.push(...deferred.splice(0));
    stage = isParallel ? [...stage, byRequest] : [byRequest];
    steps.push({ ...step, isParallel });
  }
  return [...steps, ...deferred];
}
