/** The parts of the generic `ask` request that all caches in front of a store share. */
import type { Context, Flow, Micros, NodeRef, Waitable } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import type {
  ComponentProtocol,
  ComponentRequest,
  ComponentResponse,
  RequestCalls,
} from '../base/component-request.ts';
import type { KvFound, KvProtocol, KvValue } from '../storage/kv-protocol.ts';

/** The component behind a cache. It gets the kind of request that the cache gets: `ask`, or `get`, `put` and so on. */
export type CachedStore = NodeRef<KvProtocol> | NodeRef<ComponentProtocol>;

type Caller = Pick<Context, 'call' | 'forward'>;

/** Passes a request on to the component behind a cache. */
function* passOn(
  store: NodeRef | RequestCalls,
  asked: ComponentRequest,
  timeout: Micros,
  ctx: Caller,
): Flow<ComponentResponse> {
  if ('ask' in store) return yield* store.ask(asked, ctx);
  return (yield* ctx.forward(store, 'ask', asked, { timeout })) as ComponentResponse;
}

/** Reads a key from the store: by passing on `asked` if there is one, and otherwise with `get`. */
export const loadFrom = (
  store: CachedStore,
  key: string,
  asked: ComponentRequest | undefined,
  timeout: Micros,
  ctx: Caller,
  via?: RequestCalls,
): Waitable<KvFound> =>
  asked === undefined
    ? ctx.call(store as NodeRef<KvProtocol>, 'get', { key }, { timeout })
    : foundIn(passOn(via ?? store, asked, timeout, ctx));

/** A response without a value, such as a queue's, is cached as found. It must not turn into "never written". */
function* foundIn(response: Flow<ComponentResponse>): Flow<KvFound> {
  const { value } = yield* response;
  if (value === null) return { found: false };
  return value === undefined ? { found: true } : { found: true, value };
}

/** Returns the response to a read. */
export function responseOf({ found, value }: KvFound, { self }: Pick<Context, 'self'>): ComponentResponse {
  if (!found) return { by: self.id, value: null };
  return value === undefined ? { by: self.id } : { by: self.id, value };
}

/** Returns the key under which stores keep a request's value. */
export const keyOf = ({ key, operation = '' }: ComponentRequest): string => key ?? operation;

/** The response to a write, and the key's value afterwards if that is known. */
export interface WriteResult {
  readonly response: ComponentResponse;
  readonly value?: KvValue;
}

/**
 * Passes on a write. With `readsBack`, it then reads the key for a write-through cache. The written value will not do,
 * because a store acknowledges a retry without applying it again, even if the key has been overwritten since.
 */
export function* writeTo(
  store: NodeRef | RequestCalls,
  asked: ComponentRequest,
  readsBack: boolean,
  timeout: Micros,
  ctx: Caller,
): Flow<WriteResult> {
  const response = yield* passOn(store, asked, timeout, ctx);
  if (!readsBack) return { response };
  const { value: _value, operation: _operation, ...rest } = asked;
  const read = yield* attempt(passOn(store, { ...rest, op: 'read', key: keyOf(asked) }, timeout, ctx));
  return { response, value: read?.value ?? undefined };
}
