/** Lets a model other than a server pass on requests with a server's timeouts, retries and routing. */
import type { Context } from '../../sim/index.ts';
import type { ComponentResponse, RequestCalls } from '../base/component-request.ts';
import { Downstream } from './downstream.ts';
import type { DownstreamCall } from './server-options.ts';
import type { Guarded } from './server-state.ts';

/**
 * Creates the `via` option of a cache or a log processor, which then makes calls as a server does.
 * @throws ConfigError if a call is invalid.
 */
export function requestCalls(calls: readonly DownstreamCall[]): RequestCalls {
  const downstream = new Downstream<Guarded>(calls, false, 0, 'requestCalls');
  return {
    initial: (ctx) => downstream.initial(ctx),
    *ask(payload, ctx) {
      const made = downstream.make({ payload, expires: Infinity, asked: true }, ctx as Context<Guarded>);
      return (made && (yield* made)) as ComponentResponse;
    },
  };
}
