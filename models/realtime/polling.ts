/** Serves polls and long polls. */
import type { Context, Flow } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import type { PollRequest, Polled } from './live-messages.ts';

/** Calls `look` each time the node signals `message`, until it finds messages or a gap, or `hold` has passed. */
export function* waitForMessages<S>(
  { after, hold = 0 }: PollRequest,
  ctx: Context<S>,
  look: (state: S, after: number | undefined) => Polled,
): Flow<Polled> {
  const until = ctx.clock.monotonic + hold;
  let found = look(ctx.state, after);
  const from = after ?? found.position;
  while (found.messages.length === 0 && !found.anew) {
    const left = until - ctx.clock.monotonic;
    if (left <= 0) break;
    yield* signalWithin('message', left, ctx);
    found = look(ctx.state, from);
  }
  return found;
}
