/**
 * Ends an endless loop in the scenario's code outside the events: in `build`, in another of its functions, or in a final check.
 *
 * An interruption leaves no stack, so the code is then called again and sampled. A guarded call costs about 0.2 ms.
 */
import { SetUpError } from '../../base/errors.ts';
import { durationText, ms } from '../../base/time.ts';
import type { Limits } from '../../kernel/limits.ts';
import { withRealHost } from '../../world/host/calls.ts';
import { stackHere } from '../../world/host/simulated-host.ts';
import { hostTime, returnsWithin } from './interrupt.ts';
import { commonest, LOCATING_MS, type Place } from './known-hangs.ts';
import { inOwnAsyncContext, repairProcess } from './repair.ts';
import { placeIn, returnsWhileSampled, sharedSampler } from './sampler.ts';
import { timeoutMsOf } from './timeout.ts';

interface Callback<T> {
  /** Its name in the error, such as `build`. */
  readonly name: string;
  readonly limits: Partial<Limits>;
  /** Repeats the call, if that needs other arguments. Its result is of no use. */
  readonly again?: (() => unknown) | undefined;
  call(this: void): T;
}

/** A busy machine may take no sample in one attempt. */
const MAX_ATTEMPTS = 10;
const ENOUGH_SAMPLES = 4;
/** The part of an attempt in which samples are taken. */
const SAMPLED = 0.9;

/** Returns where `call` spends its time, unless that is in Orrery's own code. */
function locate(call: () => unknown): Place | undefined {
  const samples: Error[] = [];
  const sampler = sharedSampler();
  let hasReturned = false;
  for (let attempt = 0; attempt < MAX_ATTEMPTS && !hasReturned && samples.length < ENOUGH_SAMPLES; attempt++)
    hasReturned = inOwnAsyncContext((asyncId) => {
      // An interruption is lost during a sample, so the samples end before it.
      const until = hostTime() + LOCATING_MS * SAMPLED;
      sampler.begin(() => (hostTime() > until ? sampler.stop() : void samples.push(stackHere())));
      if (returnsWhileSampled(LOCATING_MS, call)) return true;
      withRealHost(() => repairProcess(asyncId, false));
      return false;
    });
  // The first samples may be from correct code before the loop.
  return commonest(withRealHost(() => samples.slice(samples.length >> 2).flatMap(placeIn)));
}

/**
 * Returns the result of a callback.
 * @throws ConfigError with the line, if it does not return within the time of one event.
 */
export function withinTimeout<T>(callback: Callback<T>): T {
  const { limits, call } = callback;
  const timeoutMs = timeoutMsOf(limits);
  if (timeoutMs === undefined) return call();
  let result: T | undefined;
  const hasReturned = inOwnAsyncContext((asyncId) => {
    if (returnsWithin(timeoutMs, () => void (result = call()))) return true;
    withRealHost(() => repairProcess(asyncId, false));
    return false;
  });
  return hasReturned ? (result as T) : afterInterruption(callback, timeoutMs);
}

/** Like `withinTimeout`, for a call that has already exceeded its time. */
export function afterInterruption<T>({ name, call, again }: Callback<T>, timeoutMs: number): T {
  const place = locate(again ?? call);
  // A built-in check can search for longer, and has a budget of its own.
  if (place === undefined && again === undefined) return call();
  const expected = `it to return within ${durationText(ms(timeoutMs))}. If it only computes for that long, raise the scenario's limits.eventTimeout`;
  throw new SetUpError(place === undefined ? name : `${place.text}: ${name}`, 'code that never yields', expected);
}
