/** Turns a component that recognises retries by their idempotency key into one that does not, such as an SMTP server. */
import { ConfigError, wrapActor, type Actor, type Context } from '../../sim/internal.ts';
import type { ComponentProtocol, ComponentRequest } from '../base/component-request.ts';

/** Returns the idempotency key that the caller has sent, given the one under which its request was applied. */
export const sentKeyOf = (key: string): string => key.replace(/\/#\d+$/, '');

/** Gives a write its own idempotency key, which is derived from that of its request. */
function asNewRequest(request: ComponentRequest, ctx: Pick<Context, 'random'>): ComponentRequest {
  const { op, operation } = request;
  if (op === 'read' || operation === undefined) return request;
  return { key: operation, value: operation, ...request, operation: `${operation}/#${ctx.random.int(2 ** 32)}` };
}

/**
 * Wraps a store, a log publisher or a courier so that it applies every `ask` request that arrives, even a retry.
 * @throws ConfigError if the actor does not handle `ask` in a flow.
 */
export function withoutDeduplication<S, P extends ComponentProtocol>(actor: Actor<S, P>): Actor<S, P> {
  const own = actor as Actor<S, ComponentProtocol> | undefined;
  const section = own?.flows?.ask === undefined ? 'optionalFlows' : 'flows';
  const ask = own?.[section]?.ask;
  if (ask === undefined) throw new ConfigError('withoutDeduplication', own?.role, 'an actor that handles `ask`');
  const repeating: typeof ask = (request, ctx) => ask(asNewRequest(request, ctx), ctx);
  return wrapActor(actor, { [section]: { ...actor[section], ask: repeating } });
}
