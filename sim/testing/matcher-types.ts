/**
 * `toHold` and its kin for the compiler: for `@jest/globals` in the module `expect`, for `@types/jest` in the global `jest.Matchers`, for
 * Vitest among Chai's assertions, where it looks for the methods of plugins. None of them has to be installed, and what is global is found
 * wherever this package lies. Vitest's own `Matchers` has other type parameters in version 5 than before, so it cannot be extended for both.
 */
import type {} from 'expect';
import type { RunResult } from '../run/result.ts';

export interface ReplayOptions {
  /**
   * Path of your scenario's file, for the replay command, as seen from where you will type it. Default: the scenario's name alone, which
   * is enough for one that comes with Orrery.
   */
  readonly scenario?: string;
}

export interface HoldOptions extends ReplayOptions {
  /** Also everything that should happen `sometimes`: for a run under faults of your own, not for random ones. Default false. */
  readonly exercised?: boolean;
}

/** What `expect.extend(orreryMatchers)` adds to an expectation; `R` is what a matcher returns. */
export interface OrreryMatchers<R> {
  /** Every promise of the scenario was kept in this run. `sometimes` checks are judged on request only. */
  toHold(options?: HoldOptions): R;
  /** The check called so was violated; without a name, any. */
  toViolate(check?: string, options?: ReplayOptions): R;
  /** Both runs went the same way to the last event. */
  toBeIdenticalTo(other: RunResult, options?: ReplayOptions): R;
}

declare module 'expect' {
  interface Matchers<R, T = unknown> extends OrreryMatchers<R> {}
}

declare global {
  namespace jest {
    interface Matchers<R, T> extends OrreryMatchers<R> {}
  }
  namespace Chai {
    interface Assertion extends OrreryMatchers<void> {}
  }
}
