/** Builds client operations from requests, and maps timeouts, errors and malformed replies to outcomes. */
import { durationText, s, type Micros } from '../../../sim/index.ts';
import { errorNameOf, isDefinite } from '../protocol/errors.ts';
import { excerptOf } from '../protocol/json.ts';
import type { Body } from '../protocol/message.ts';
import { replyProblem, type Schema } from '../protocol/schema.ts';
import type { ClientOperation, Completion, Exchange } from './workload.ts';

const DEFAULT_TIMEOUT = s(5);

/** The start of the error of an operation whose reply was malformed. */
export const MALFORMED = 'malformed reply';

/** The name of a read in the final phase. */
export const FINAL_READ = 'final-read';

/** Ends an operation. It is not an Error, because a stack trace for each failed request would be slow. */
class RpcFailure {
  readonly text: string;
  readonly isDefinite: boolean;

  constructor(text: string, definite: boolean) {
    this.text = text;
    this.isDefinite = definite;
  }
}

/** Sends a request and returns its reply, which has the given fields. Any other result ends the operation. */
export function* rpc(
  body: Body & { readonly type: string },
  fields: Readonly<Record<string, Schema>> = {},
  timeout: Micros = DEFAULT_TIMEOUT,
): Exchange<Body> {
  const reply = yield { body, timeout };
  if (reply === undefined) throw new RpcFailure(`timeout: no reply to ${body.type} in ${durationText(timeout)}`, false);
  if (reply.type === 'error') {
    const { code, text } = reply;
    const name = errorNameOf(code) ?? `error with code ${excerptOf(code)}`;
    throw new RpcFailure(text === undefined ? name : `${name}: ${excerptOf(text)}`, isDefinite(code));
  }
  const problem = replyProblem(reply, `${body.type}_ok`, fields);
  if (problem !== undefined) throw new RpcFailure(`${MALFORMED} to ${body.type}: ${problem}`, false);
  return reply;
}

/** When an unsuccessful operation is known to have had no effect. */
type FailsOn = 'any error' | 'definite errors' | 'no error';

/** Runs the requests of an operation, which return its output. */
export function* complete(requests: Exchange<unknown>, failsOn: FailsOn): Exchange<Completion> {
  try {
    return { outcome: 'ok', output: yield* requests };
  } catch (error) {
    if (!(error instanceof RpcFailure)) throw error;
    const hasFailed = failsOn === 'any error' || (failsOn === 'definite errors' && error.isDefinite);
    return { outcome: hasFailed ? 'fail' : 'info', output: error.text };
  }
}

export const operation = (
  invocation: ClientOperation['invocation'],
  failsOn: FailsOn,
  requests: () => Exchange<unknown>,
): ClientOperation => ({ invocation, exchange: complete(requests(), failsOn) });

/** Returns a client's `final` function that performs one operation. */
export function once(create: () => ClientOperation): () => ClientOperation | undefined {
  let isDone = false;
  return () => {
    if (isDone) return undefined;
    isDone = true;
    return create();
  };
}
