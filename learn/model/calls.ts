/** Turns the steps of an endpoint into the calls of a design. */
import type { Micros } from '../../sim/index.ts';
import type { FittedTime } from '../base/estimate.ts';
import { mean } from '../base/statistics.ts';
import { fitTime } from '../fit/index.ts';
import { calleeOf, durationOf, lastAttempt, type Attempt, type Call, type Request } from '../traces/request.ts';
import type { LearnedCall } from './design.ts';
import type { Layout, NamedComponent, NamedEndpoint } from './layout.ts';
import type { Policy } from './policies.ts';
import type { Routing } from './routing.ts';
import type { CallStep } from './steps.ts';

export interface CallContext {
  readonly layout: Layout;
  readonly routing: Routing;
  /** The requests that may have queued before their spans began. The callee's component reproduces that wait. */
  readonly queued: ReadonlySet<Request>;
  /** The largest product of `times` along the calls of each component that is already learned, by address. */
  readonly repeats: ReadonlyMap<string, number>;
}

/** The limits of the language on `times`, and on its product along a chain of calls. */
const MAX_TIMES = 1_000;
const MAX_REPEATS = 10_000;
const MAX_BATCHES = 8;
const MIN_EXTRA_CALLS = 0.005;
const MIN_DELAY = 10;
/** The mean time in which a simulated queue stores a message. */
const STORE_TIME = 500;

/** Returns the time that successful attempts spent outside their callee. Each duration is measured by one clock. */
export function networkTimes(attempts: readonly Attempt[], queued: ReadonlySet<Request>): readonly Micros[] {
  const measured = attempts.filter(
    ({ isError, hasSpan, callee }) => hasSpan && !isError && (!callee.isLost || callee.role === 'consumer'),
  );
  const direct = measured.filter(({ callee }) => !queued.has(callee));
  return (direct.length > 0 ? direct : measured).map(
    (one) => durationOf(one) - (one.callee.role === 'consumer' ? STORE_TIME : durationOf(one.callee)),
  );
}

/** Rounding makes some times negative. They count as 0, and the others are reduced to keep the mean. */
export function delayOf(times: readonly Micros[]): FittedTime | undefined {
  const centre = mean(times);
  const positive = times.map((time) => Math.max(0, time));
  const factor = centre / mean(positive);
  return centre < MIN_DELAY ? undefined : fitTime(positive.map((time) => time * factor));
}

export function callsOf(caller: NamedComponent, { steps, site }: NamedEndpoint, context: CallContext): LearnedCall[] {
  const { layout, routing, queued, repeats } = context;
  const [lookup, load, fill] = [site?.lookup, site?.load, site?.fill].map((one) =>
    steps.find(({ target }) => target === one),
  );
  const isCached = lookup !== undefined && load !== undefined;
  return steps.flatMap((step) => {
    if (isCached && (step === load || step === fill)) return [];
    const made = isCached && step === lookup ? load : step;
    const callee = layout.components.get(made.target.component) as NamedComponent;
    let times = networkTimes(made.calls.map(lastAttempt), queued);
    if (made !== step && fill !== undefined && !fill.isAsync) {
      // A simulated caller does not wait for its fill, so that time is added to the load.
      const fills = fill.calls.map((call) => durationOf(lastAttempt(call)));
      times = (times.length === 0 ? fills.map(() => 0) : times).map((time, i) => time + (fills[i % fills.length] ?? 0));
    }
    const call: LearnedCall = {
      ...(caller.policies.get(made.target) as Policy),
      to: callee.address,
      endpoint: callee.endpoints.length > 1 ? layout.endpointOf(calleeOf(made.calls[0] as Call)).name : undefined,
      share: step.share,
      times: 1,
      isParallel: step.isParallel,
      isAsync: made.isAsync,
      isOptional: made.isOptional && !made.isAsync,
      isRandom: routing.isRandom(caller.component, callee.component),
      cache: made === step ? undefined : layout.components.get(step.target.component)?.name,
      networkDelay: delayOf(times),
    };
    return repeated(call, step, Math.min(MAX_TIMES, Math.floor(MAX_REPEATS / (repeats.get(call.to) ?? 1))));
  });
}

/** Repeats a call in batches of the step's width. A fractional number of calls ends with one that has a lower share. */
function repeated(call: LearnedCall, { times, width }: CallStep, maxTimes: number): LearnedCall[] {
  const whole = Math.floor(times + MIN_EXTRA_CALLS);
  const calls: LearnedCall[] = [];
  const add = (count: number, isParallel: boolean): void => {
    for (let left = Math.min(count, MAX_BATCHES * maxTimes); left > 0; left -= maxTimes)
      calls.push({ ...call, times: Math.min(left, maxTimes), isParallel });
  };
  const size = Math.min(whole, Math.max(width, Math.ceil(whole / MAX_BATCHES)));
  if (width === 1) {
    add(Number(call.isParallel), true);
    add(whole - Number(call.isParallel), false);
  } else {
    for (let done = 0; done < whole; done += size) {
      const leaders = done === 0 && call.isParallel ? 0 : 1;
      add(leaders, false);
      add(Math.min(size, whole - done) - leaders, true);
    }
  }
  if (times - whole >= MIN_EXTRA_CALLS)
    calls.push({ ...call, share: call.share * (times - whole), isParallel: width > 1 && whole % width !== 0 });
  return calls;
}
