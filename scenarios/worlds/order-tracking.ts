/** An additional shop service that notifies the customer's phone of an order's progress. */
import { ms, type Check, type NodeRef, type WorldBuilder } from '../../sim/index.ts';
import { courier, eventsOf, reactor, retryUntilResponse } from '../../models/index.ts';
import type { CourierState, EventStoreProtocol, EventStoreState, Reaction, StoredEvent } from '../../models/index.ts';
import { finalCheck } from './final-check.ts';

/** Adds `tracking` and `phones`, and returns `phones`. */
export function orderTracking(world: WorldBuilder, store: NodeRef<EventStoreProtocol>, inOrder: boolean): NodeRef {
  const phones = world.node('phones', { actor: courier({ role: 'phones' }) });
  const notify: Reaction = function* ({ id, stream: of }, ctx) {
    yield* retryUntilResponse(ctx, phones, 'send', { id, of }, ms(300));
    return [];
  };
  const reactions = { ordered: notify, paid: notify, shipped: notify, 'paid-back': notify };
  world.node('tracking', { actor: reactor({ store, role: 'tracking', reactions, inOrder }) });
  return phones;
}

export const IN_ORDER = 'order notifications arrive in order';

export const notifiedInOrder = (store: NodeRef, phones: NodeRef): Check =>
  finalCheck(IN_ORDER, 'no message about an order is older than the one before it', (view) => {
    const events = eventsOf(view.state<EventStoreState>(store));
    const sent = view.state<CourierState>(phones)?.sent;
    if (events === undefined || sent === undefined) return 'nothing to check';
    const byId = new Map(events.map((event) => [event.id, event]));
    const last = new Map<string, StoredEvent>();
    for (const event of [...sent.keys()].flatMap((id) => byId.get(id) ?? [])) {
      const before = last.get(event.stream);
      if (before !== undefined && before.version > event.version)
        return {
          sentence: `the customer of ${event.stream} received "${event.type}" after "${before.type}"`,
          nodes: [phones.id],
        };
      last.set(event.stream, event);
    }
    return undefined;
  });
