/**
 * An inventory service for a single product, with reservations that expire.
 *
 * `reserve` holds a free item, and `confirm` sells it. A reservation that is not confirmed in time is released. At
 * every instant, free + reserved + sold equals the initial stock. `take` sells without checking the stock, for shops
 * that checked it earlier, so it can oversell.
 *
 * Requests are idempotent by order id, and acknowledged requests survive crashes. A generic `ask` read returns the
 * number of free items. Any other `ask` request buys one item if one is available.
 */
import { checkOptions, defineModel, parsePeriod, reject, s, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';

export interface WarehouseOptions {
  /** The initial number of items. */
  readonly stock: number;
  /**
   * The time until a reservation expires. Must be positive.
   * @defaultValue 15 minutes.
   */
  readonly expiresAfter?: Duration;
}

const OPTIONS: OptionFields<WarehouseOptions> = { stock: 'the initial number of items', expiresAfter: true };

/** A warehouse request, identified by its order id. */
export interface OrderRequest {
  readonly order: string;
}

export interface WarehouseProtocol extends ComponentProtocol {
  look(request: Record<never, never>): { readonly free: number };
  /** Reserves one item. Rejected with `sold-out` if none is free. */
  reserve(request: OrderRequest): void;
  /** Sells the reserved item. Rejected with `expired` if the order has no current reservation. */
  confirm(request: OrderRequest): void;
  /** Releases a reservation. It has no effect on an item that is already sold. */
  release(request: OrderRequest): void;
  take(request: OrderRequest): void;
}

export interface WarehouseState {
  /** The number of free items. It is negative if the stock was oversold. */
  free: number;
  /** Maps each order to the wall-clock time at which its reservation expires. */
  reserved: Map<string, Micros>;
  sold: Set<string>;
  /**
   * The orders whose reservation expired or was released. They cannot reserve again, or a delayed duplicate request
   * could sell an item that is never paid for.
   */
  lapsed: Set<string>;
  broken: boolean;
}

type Move =
  | { readonly kind: 'reserve'; readonly order: string; readonly until: Micros }
  | { readonly kind: 'confirm' | 'release' | 'take'; readonly order: string };

type WarehouseContext = Context<WarehouseState>;

/**
 * Creates an inventory service with idempotent reservations that expire. Counters: `sold`, `expired`.
 * @throws ConfigError if an option is invalid.
 */
export function warehouse(options: WarehouseOptions): Actor<WarehouseState, WarehouseProtocol> {
  checkOptions(options, OPTIONS, 'warehouse');
  const stock = wholeNumber(options.stock, 'warehouse.stock', { min: 0 });
  const expiresAfter = parsePeriod(options.expiresAfter ?? s(900), 'warehouse.expiresAfter');
  const full = (): WarehouseState => ({
    free: stock,
    reserved: new Map(),
    sold: new Set(),
    lapsed: new Set(),
    broken: false,
  });
  const journal = new Journal<WarehouseState, Move>('moves', full, apply);
  /** Releases expired reservations, logs the change that `decide` returns (if any), and waits until it is durable. */
  function* perform(ctx: WarehouseContext, decide: (state: WarehouseState) => Move | undefined): Flow {
    ctx.update((state) => {
      for (const [order, until] of [...state.reserved]) {
        if (until > ctx.clock.wall) continue;
        journal.write(state, ctx, { kind: 'release', order });
        ctx.count('expired');
        ctx.narrator?.say(`releases the expired reservation of ${order}`);
      }
    });
    yield* journal.perform(ctx, (state) => {
      const move = decide(state);
      if (move !== undefined)
        ctx.narrator?.say(`${move.kind}s an item for ${move.order}, with ${state.free} free before`);
      if (move?.kind === 'confirm' || move?.kind === 'take') ctx.count('sold');
      return move;
    });
  }
  return defineModel<WarehouseState, WarehouseProtocol>({
    role: 'warehouse',
    init: full,
    recover: journal.recover,
    flows: {
      *look(_request, ctx) {
        yield* perform(ctx, () => undefined);
        return { free: ctx.state.free };
      },
      reserve: ({ order }, ctx) =>
        perform(ctx, ({ free, reserved, sold, lapsed }) => {
          if (reserved.has(order) || sold.has(order) || lapsed.has(order)) return undefined;
          if (free <= 0) throw reject('sold-out');
          return { kind: 'reserve', order, until: ctx.clock.wall + expiresAfter };
        }),
      confirm: ({ order }, ctx) =>
        perform(ctx, ({ reserved, sold }) => {
          if (sold.has(order)) return undefined;
          if (!reserved.has(order)) throw reject('expired', `${order} has no reservation`);
          return { kind: 'confirm', order };
        }),
      release: ({ order }, ctx) =>
        perform(ctx, ({ reserved }) => (reserved.has(order) ? { kind: 'release', order } : undefined)),
      take: ({ order }, ctx) => perform(ctx, ({ sold }) => (sold.has(order) ? undefined : { kind: 'take', order })),
    },
    optionalFlows: {
      *ask(asked: ComponentRequest, ctx): Flow<ComponentResponse> {
        const { op, operation: order = newIdempotencyKey(ctx) } = asked;
        const by = ctx.self.id;
        yield* perform(ctx, ({ free, reserved, sold }) => {
          if (op === 'read' || sold.has(order)) return undefined;
          if (free <= 0 && !reserved.has(order)) throw reject('sold-out');
          return { kind: 'take', order };
        });
        return op === 'read' ? { by, value: ctx.state.free } : { by };
      },
    },
  });
}

function apply(state: WarehouseState, move: Move): void {
  const { order } = move;
  if (move.kind === 'reserve') {
    state.reserved.set(order, move.until);
    state.free--;
    return;
  }
  const wasReserved = state.reserved.delete(order);
  if (move.kind === 'release') {
    state.free++;
    state.lapsed.add(order);
  } else state.sold.add(order);
  if (move.kind === 'take' && !wasReserved) state.free--;
}
