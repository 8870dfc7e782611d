/** Asking others until they answer: for requests that bear being made twice, since they have a name. */
import { CallError, ms, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';

/** Refusals that say nothing of the request. */
const FOR_NOW = new Set(['disk-failed', 'unavailable', 'storage-failed', 'not-read', 'not-stored', 'conflict']);

/** Whether the request itself was refused. After any other failure an earlier attempt may have been done. */
export const isFinalRefusal = ({ kind, definite, code }: CallError): boolean =>
  kind === 'rejected' && definite && !FOR_NOW.has(code);

/** Between two attempts. */
const PAUSE = ms(50);

/** Returns the code of a refusal that is final; undefined: it is done. Pauses double up to `longestPause`. */
export function* retryUntilResponse<P, M extends keyof P & string>(
  ctx: Pick<Context, 'call' | 'sleep'>,
  target: NodeRef<P>,
  message: M,
  payload: object,
  deadline: Micros,
  longestPause: Micros = PAUSE,
): Flow<string | undefined> {
  for (let pause = PAUSE; ; pause = Math.min(2 * pause, longestPause)) {
    try {
      yield* ctx.call(target, message, payload as never, { deadline });
      return undefined;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (isFinalRefusal(error)) return error.code;
      yield* ctx.sleep(pause);
    }
  }
}
