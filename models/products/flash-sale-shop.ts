/**
 * An online shop during a flash sale, with fifty times its normal traffic.
 *
 * ```text
 * customers → gate → front ┬→ pages → cache → warehouse
 *                          └→ waiting room → till ┬→ warehouse
 *                                                 ├→ cards
 *                                                 └→ orders → packing → carrier
 * ```
 *
 * The gate is a per-user rate limiter. Pages may show a stock level that is up to a second old. Buyers queue in the
 * waiting room, which admits only as many orders as the payment provider can sustain. The till (checkout) reserves an
 * item, takes the payment and confirms the sale. Every paid order is shipped, despite crashes.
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
  /** The number of items for sale. */
  readonly pieces: number;
  /**
   * Whether the checkout reserves stock (`reserved`), or trusts the cached level that pages show (`as-shown`).
   * @defaultValue `'reserved'`
   */
  readonly stock?: 'reserved' | 'as-shown';
  /**
   * The number of orders that the waiting room admits per second, at least 1.
   * @defaultValue `100`
   */
  readonly ordersPerSecond?: number;
}

const OPTIONS: OptionFields<FlashSaleShopOptions> = {
  pieces: 'the number of items for sale',
  stock: true,
  oneOrder: true,
  ordersPerSecond: true,
};

export interface FlashSaleShop {
  /** The entry point for customers. A read returns the stock level, and any other request buys one item. */
  readonly gate: NodeRef<ComponentProtocol>;
  readonly waitingRoom: NodeRef;
  readonly till: NodeRef;
  readonly warehouse: NodeRef;
  readonly cards: NodeRef;
  readonly carrier: NodeRef;
}

/**
 * Creates a flash sale shop with a rate limiter, a load balancer, cached pages, a waiting room, a checkout and
 * shipping. It never oversells or charges twice, and ships every paid order. See the `flash-sale*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function flashSaleShop(world: Pick<WorldBuilder, 'node'>, options: FlashSaleShopOptions): FlashSaleShop {
  checkOptions(options, OPTIONS, 'flashSaleShop');
  const pieces = wholeNumber(options.pieces, 'flashSaleShop.pieces', { min: 0 });
  const rate = wholeNumber(options.ordersPerSecond ?? 100, 'flashSaleShop.ordersPerSecond');
  const isReserved = oneOf(options.stock ?? 'reserved', ['reserved', 'as-shown'], 'flashSaleShop.stock') === 'reserved';

  // The inventory, and the cached pages that show it.
  const stock = world.node('warehouse', { actor: warehouse({ stock: pieces, expiresAfter: '2s' }) });
  const cache = world.node('cache', {
    actor: cacheServer({ capacity: 1_000, policy: lru(), ttl: '1s', tokens: 'exclusive', tokenFor: '200ms' }),
  });
  const shown = {
    servers: 4,
    calls: [{ target: stock as NodeRef, cached: { tier: singleCache(cache), maxWait: '200ms' } }],
  };
  const pages = ['page1', 'page2'].map((name) => world.node(name, serverNode({ role: 'page', ...shown })));

  // Payment and checkout, and shipping for paid orders.
  const cards = world.node('cards', { actor: cardProvider({ declines: 0.05, serviceTime: constant(ms(2)) }) });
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
    timeout: '500ms',
    ...(isReserved ? {} : { goods: 'look-first', shownBy: pages[0] as NodeRef<ComponentProtocol> }),
    ...(options.oneOrder === undefined ? {} : { oneOrder: options.oneOrder }),
  });
  const tillNode = world.node('till', { actor: till });

  // The entry path: rate limiter, load balancer and waiting room.
  const waiting = limiter({
    target: tillNode,
    policy: tokenBucket({ rate, burst: 1 }),
    enqueue: { capacity: 10_000, maxWait: '1s' },
    role: 'waiting-room',
  });
  const waitingRoom = world.node('waiting-room', { actor: waiting });
  const front = loadBalancer<ComponentProtocol, unknown>({
    backends: [...pages, waitingRoom],
    pools: { pages, orders: [waitingRoom] },
    poolOf: (_message, asked) => ((asked as ComponentRequest).op === 'read' ? 'pages' : 'orders'),
    policy: roundRobin(),
    timeout: '10s',
  });
  const target = world.node('front', { actor: front });
  const gate = world.node('gate', { actor: limiter({ target, policy: tokenBucket({ rate: 5 }), keyOf: whoAsks }) });
  return { gate, waitingRoom, till: tillNode, warehouse: stock, cards, carrier };
}

/** Extracts the user from an idempotency key: `shoppers.7-12` belongs to `shoppers.7`. */
const whoAsks = (_message: string, asked: unknown): string =>
  ((asked as ComponentRequest).operation ?? '').replace(/-[^-]*$/, '');
