/**
 * A fallback for graceful degradation: if the call fails, the caller uses a substitute response, such as an empty list
 * of recommendations. A non-essential dependency then cannot take down an essential service.
 */
import { CallError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { CallScope, Policy } from './policy.ts';

export interface FallbackOptions {
  /** Returns the substitute response. It must not alias any state. */
  readonly answer: (error: CallError, scope: CallScope) => unknown;
  /**
   * Selects the errors that the fallback handles.
   * @defaultValue All errors.
   */
  readonly when?: (error: CallError) => boolean;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'fallback'`
   */
  readonly name?: string;
}

const FALLBACK_OPTIONS: OptionFields<FallbackOptions> = {
  answer: 'a function of the error and the call',
  when: true,
  name: true,
};

/**
 * Creates a fallback policy, which returns a substitute response when a call fails (graceful degradation). Counter:
 * `<name>` for substituted responses.
 * @throws ConfigError if an option is invalid.
 */
export function fallback(options: FallbackOptions): Policy<null> {
  checkOptions(options, FALLBACK_OPTIONS, 'fallback');
  const { answer, when = () => true, name = 'fallback' } = options;
  return {
    name,
    init: () => null,
    *around(call, scope, { ctx, named }) {
      try {
        return yield* call(scope);
      } catch (error) {
        if (!(error instanceof CallError) || !when(error)) throw error;
        ctx.count(named(''));
        return answer(error, scope) as never;
      }
    },
  };
}
