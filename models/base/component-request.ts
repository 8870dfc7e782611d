/**
 * The generic `ask` request, which lets any component be placed in front of any other. Clients, load balancers, rate
 * limiters, servers, stores, Raft groups, queues, payment and lock services, event stores, webhooks and couriers
 * support it in addition to their own protocols.
 *
 * A request keeps its idempotency key across all hops and retries. Stores, queues and payment services use the key to
 * detect retries. Responses travel back through every component, so a store's guarantees can be checked at the client.
 */
import type { Context, Flow, Micros } from '../../sim/index.ts';
import type { ServiceRequest } from './service-protocol.ts';

export interface ComponentRequest extends ServiceRequest {
  /** The kind of operation. `do` is a side effect that happens once per operation and stores nothing under a key. */
  readonly op: 'read' | 'write' | 'do';
  /** The value to write. */
  readonly value?: string | number;
  /** The idempotency key, which is unique to the operation and the same for all attempts. */
  readonly operation?: string;
  /** Identifies a read that a CDN has passed on. Its response serves many requests, so it has no `operation`. */
  readonly readId?: string;
  /**
   * The fencing token of the lock that the caller holds. A store with fencing rejects the tokens of earlier holders.
   */
  readonly token?: number;
  /** For a read, the time since its client last wrote the key, as a session cookie would tell. */
  readonly sinceWrite?: Micros;
  /** For the write of a read-modify-write, the value that was read. */
  readonly previous?: unknown;
  /** Makes a write conditional: the store rejects it with `conflict` unless the key still has the value `previous`. */
  readonly ifUnchanged?: true;
  /** Makes a read lock its key, for at most this long after it arrives. */
  readonly lockFor?: Micros;
  /** The lock that a write holds, and releases. */
  readonly lock?: number;
}

/** Returns an id that all attempts of a request share, if it has one. */
export const identityOf = ({ operation, readId }: Partial<ComponentRequest>): string | undefined => operation ?? readId;

export interface ComponentResponse {
  /** The node that produced the response. */
  readonly by: string;
  /** The value that was read, or null if the key has never been written. It is absent if nothing was read. */
  readonly value?: unknown;
  /** Set if the request got an expected rejection, such as "sold out". That is a valid answer, but the request was not carried out. */
  readonly declined?: true;
  /** The lock that a read with `lockFor` has taken. */
  readonly lock?: number;
}

export interface ComponentProtocol {
  ask(ask: ComponentRequest): ComponentResponse;
}

/** The value of a hit for a key that the server has never been given, or has dropped since. */
export const UNKNOWN_VALUE = '(cached)';

/** The rejection of a conditional write whose key has changed. */
export const CONFLICT = 'conflict';

/** The output of a declined write in the history. */
export const DECLINED = 'declined';

export const declinedBy = (by: string): ComponentResponse => ({ by, value: UNKNOWN_VALUE, declined: true });

export const isDeclined = (response: unknown): boolean =>
  (response as ComponentResponse | undefined)?.declined === true;

export const asRead = ({ value: _value, ...request }: ComponentRequest): ComponentRequest => ({
  ...request,
  op: 'read',
});

/** The calls by which a node passes on a generic request. */
export interface RequestCalls {
  /** Returns the fields that they add to the node's state. */
  initial(ctx: Pick<Context, 'clock'>): object;
  /** `ctx` is the context of that node. */
  ask(request: ComponentRequest, ctx: object): Flow<ComponentResponse>;
}
