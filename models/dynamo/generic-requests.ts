/** Maps component requests (`ask`) to gets and puts. Of concurrent values, a read returns the one with the latest timestamp. */
import type { Flow, Micros } from '../../sim/index.ts';
import type { ComponentRequest, ComponentResponse } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import type { ClusterResponse } from '../resilience/address-rotation.ts';
import type { Reading } from '../versioning/versioning.ts';
import { get } from './coordinate-get.ts';
import { put } from './coordinate-put.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { spendServiceTime, type DynamoContext } from './dynamo-state.ts';

export interface Written {
  readonly value: unknown;
  readonly at: Micros;
  /** In a store with siblings, the true time at which the write began. No caller can have read it earlier. */
  readonly storedAt?: Micros;
}

export const latestValue = ({ values }: Reading): unknown =>
  (values as readonly Written[]).toSorted((a, b) => a.at - b.at).at(-1)?.value ?? null;

/** Returns the part of a response that names this node and, once the ring has changed, its members. */
export function responseOf({ self, state: { plan, ring } }: DynamoContext): ComponentResponse & ClusterResponse {
  const version = plan?.step ?? 0;
  return { by: self.id, ...(version > 0 && { cluster: { version, members: ring.split(' ') } }) };
}

/**
 * Returns the context that the caller had when it sent a write of `own`, and reports to checks which other values the write
 * has seen. As in Dynamo and Riak, a request that arrives late therefore replaces no newer value.
 */
function* readContext(
  key: string,
  own: unknown,
  sentAt: Micros,
  settings: DynamoSettings,
  ctx: DynamoContext,
): Flow<unknown> {
  const isKnown = (one: unknown): boolean => ((one as Written | null)?.storedAt ?? 0) <= sentAt;
  const { values, context } = yield* get(key, settings, ctx, isKnown);
  for (const one of values as readonly (Written | null)[])
    if (one?.value !== own) ctx.announceMessage('read', JSON.stringify(one?.value), undefined, key);
  return context;
}

export function* ask(asked: ComponentRequest, settings: DynamoSettings, ctx: DynamoContext): Flow<ComponentResponse> {
  const { op, operation = newIdempotencyKey(ctx), key = operation, value = operation } = asked;
  const { sentAt } = ctx;
  // A read that asks only some replicas costs time on those alone.
  if (op !== 'read' || settings.speculativeRetry === undefined) yield* spendServiceTime(settings, ctx);
  if (op === 'read') {
    const reading = yield* get(key, settings, ctx);
    if (reading.values.length > 1) ctx.count('conflicts');
    return { ...responseOf(ctx), value: latestValue(reading) };
  }
  if (settings.versioning.name === 'timestamps') {
    // A timestamp needs no read, and stays the same if the put goes to a second coordinator.
    const at = ctx.clock.wall;
    yield* put({ key, value: { value, at }, context: null, writer: { actor: operation, at } }, settings, ctx);
  } else {
    const at = ctx.clock.wall - (ctx.trueTime - sentAt);
    const context = yield* readContext(key, value, sentAt, settings, ctx);
    yield* put({ key, value: { value, at, storedAt: ctx.trueTime }, context }, settings, ctx);
  }
  return responseOf(ctx);
}
