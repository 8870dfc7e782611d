/** The matchers as assertions, for test runners without `expect.extend`. */
import type { RunResult } from '../sim/run/result.ts';
import { orAborted } from '../sim/run/aborted-run.ts';
import type { OrreryMatchers } from './matcher-types.ts';
import { orreryMatchers, type MatcherResult } from './matchers.ts';

/**
 * Returns the matchers as assertions that throw: `expectRun(() => run(store, options)).toHold()`. It needs no set-up, and
 * works with any test runner, including `node --test`. With a function, an actor's exception is reported with its steps.
 */
export function expectRun(received: RunResult | (() => RunResult)): OrreryMatchers<void> {
  const result = typeof received === 'function' ? orAborted(received) : received;
  const throwing = <Args extends unknown[]>(matcher: (result: unknown, ...args: Args) => MatcherResult) =>
    function assertion(...args: Args): void {
      const { pass, message } = matcher(result, ...args);
      if (pass) return;
      const failure = new Error(message());
      Error.captureStackTrace?.(failure, assertion);
      throw failure;
    };
  return {
    toHold: throwing(orreryMatchers.toHold),
    toViolate: throwing(orreryMatchers.toViolate),
    toBeIdenticalTo: throwing(orreryMatchers.toBeIdenticalTo),
  };
}
