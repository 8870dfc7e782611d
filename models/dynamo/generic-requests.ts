/** Maps component requests (`ask`) to gets and puts. Of concurrent values, a read returns the one with the latest timestamp. */
import type { Flow, Micros } from '../../sim/index.ts';
import type { ComponentRequest, ComponentResponse } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import type { Reading } from '../versioning/versioning.ts';
import { get } from './coordinate-get.ts';
import { put } from './coordinate-put.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import type { DynamoContext } from './dynamo-state.ts';

interface Written {
  readonly value: unknown;
  readonly at: Micros;
}

export const latestValue = ({ values }: Reading): unknown =>
  (values as readonly Written[]).toSorted((a, b) => a.at - b.at).at(-1)?.value ?? null;

export function* spendServiceTime({ service }: DynamoSettings, ctx: DynamoContext): Flow {
  if (service !== undefined) yield* ctx.work(service.sample(ctx.random));
}

export function* ask(asked: ComponentRequest, settings: DynamoSettings, ctx: DynamoContext): Flow<ComponentResponse> {
  const by = ctx.self.id;
  const { op, operation = newIdempotencyKey(ctx), key = operation, value = operation } = asked;
  yield* spendServiceTime(settings, ctx);
  if (op === 'read') {
    const reading = yield* get(key, settings, ctx);
    if (reading.values.length > 1) ctx.count('conflicts');
    return { by, value: latestValue(reading) };
  }
  const written: Written = { value, at: ctx.clock.wall };
  // A timestamp needs no read, and stays the same if the put goes to a second coordinator.
  const version =
    settings.versioning.name === 'timestamps'
      ? { context: null, writer: { actor: operation, at: written.at } }
      : { context: (yield* get(key, settings, ctx)).context };
  yield* put({ key, value: written, ...version }, settings, ctx);
  return { by };
}
