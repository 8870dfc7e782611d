/**
 * A shop on the day of a sale, when fifty times as many people come as on any other.
 *
 *     customers → gate → front ┬→ pages → cache → warehouse
 *                              └→ waiting room → till ┬→ warehouse
 *                                                     ├→ cards
 *                                                     └→ orders → packing → carrier
 *
 * The gate lets nobody ask more often than a person can. Pages may show a stock that is a second old. Who wants to buy waits for his turn, and the till takes in so
 * many as the payments can bear; it sets a piece aside, takes the money, and sells it. Who has paid gets a parcel, whatever crashes in between.
 */
import { checkOptions, constant, ms, oneOf, wholeNumber } from '../../sim/index.ts';
import type { NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { loadBalancer } from '../balancer/load-balancer.ts';
import { roundRobin } from '../balancer/round-robin.ts';
import { cacheServer } from '../cache/cache-server.ts';
import { lru } from '../cache/lru.ts';
import { singleCache } from '../cache/single-cache.ts';
import { eventStore } from '../event-sourcing/event-store.ts';
import { reactor } from '../event-sourcing/reactor.ts';
import { limiter } from '../limiter/limiter.ts';
import { tokenBucket } from '../limiter/token-bucket.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { serverNode } from '../server/server.ts';
import { cardProvider } from '../applications/card-provider.ts';
import { checkout, type CheckoutOptions } from '../applications/checkout.ts';
import { courier } from '../applications/courier.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import { warehouse } from '../applications/warehouse.ts';

export interface FlashSaleShopOptions extends Pick<CheckoutOptions, 'oneOrder'> {
  /** What there is to sell. */
  readonly pieces: number;
  /** What the till believes: a reservation, or the stock that pages show. Default `reserved`. */
  readonly stock?: 'reserved' | 'as-shown';
  /** Orders that the waiting room lets through in a second, at least 1. Default 100. */
  readonly ordersPerSecond?: number;
}

const OPTIONS: OptionFields<FlashSaleShopOptions> = {
  pieces: 'how many there are',
  stock: true,
  oneOrder: true,
  ordersPerSecond: true,
};

export interface FlashSaleShop {
  /** What customers ask: a read shows how many there are, anything else buys one. */
  readonly gate: NodeRef<ComponentProtocol>;
  readonly waitingRoom: NodeRef;
  readonly till: NodeRef;
  readonly warehouse: NodeRef;
  readonly cards: NodeRef;
  readonly carrier: NodeRef;
}

/** Places its nodes. Throws ConfigError. */
export function flashSaleShop(world: Pick<WorldBuilder, 'node'>, options: FlashSaleShopOptions): FlashSaleShop {
  checkOptions(options, OPTIONS, 'flashSaleShop');
  const pieces = wholeNumber(options.pieces, 'flashSaleShop.pieces', { least: 0 });
  const rate = wholeNumber(options.ordersPerSecond ?? 100, 'flashSaleShop.ordersPerSecond');
  const isReserved = oneOf(options.stock ?? 'reserved', ['reserved', 'as-shown'], 'flashSaleShop.stock') === 'reserved';

  // Goods, and what is shown of them.
  const stock = world.node('warehouse', { actor: warehouse({ stock: pieces, expiresAfter: '2s' }) });
  const cache = world.node('cache', {
    actor: cacheServer({ capacity: 1_000, policy: lru(), ttl: '1s', tokens: 'exclusive', tokenFor: '200ms' }),
  });
  const shown = {
    servers: 4,
    calls: [{ target: stock as NodeRef, cached: { tier: singleCache(cache), patience: '200ms' } }],
  };
  const pages = ['page1', 'page2'].map((name) => world.node(name, serverNode({ role: 'page', ...shown })));

  // Goods against money, and parcels for those who have paid.
  const cards = world.node('cards', { actor: cardProvider({ declines: 0.05, service: constant(ms(2)) }) });
  const orders = world.node('orders', { actor: eventStore() });
  const carrier = world.node('carrier', { actor: courier({ role: 'carrier' }) });
  const packing = reactor({
    store: orders,
    role: 'packing',
    reactions: {
      *bought({ stream: of, id }, ctx) {
        yield* retryUntilResponse(ctx, carrier, 'send', { id, of }, ms(300));
        return [];
      },
    },
  });
  world.node('packing', { actor: packing });
  const till = checkout({
    warehouse: stock,
    provider: cards,
    events: orders,
    deadline: '500ms',
    ...(isReserved ? {} : { goods: 'look-first', shownBy: pages[0] as NodeRef<ComponentProtocol> }),
    ...(options.oneOrder === undefined ? {} : { oneOrder: options.oneOrder }),
  });
  const tillNode = world.node('till', { actor: till });

  // The way in.
  const waiting = limiter({
    target: tillNode,
    policy: tokenBucket({ rate, burst: 1 }),
    enqueue: { places: 10_000, longest: '1s' },
    role: 'waiting-room',
  });
  const waitingRoom = world.node('waiting-room', { actor: waiting });
  const front = loadBalancer<ComponentProtocol, unknown>({
    backends: [...pages, waitingRoom],
    pools: { pages, orders: [waitingRoom] },
    poolOf: (_message, asked) => ((asked as ComponentRequest).op === 'read' ? 'pages' : 'orders'),
    policy: roundRobin(),
    deadline: '10s',
  });
  const target = world.node('front', { actor: front });
  const gate = world.node('gate', { actor: limiter({ target, policy: tokenBucket({ rate: 5 }), keyOf: whoAsks }) });
  return { gate, waitingRoom, till: tillNode, warehouse: stock, cards, carrier };
}

/** Operations are named after whoever asks: `shoppers.7-12` is of `shoppers.7`. */
const whoAsks = (_message: string, asked: unknown): string =>
  ((asked as ComponentRequest).operation ?? '').replace(/-[^-]*$/, '');
