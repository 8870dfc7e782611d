/**
 * A warehouse: so many of one article, reservations that expire, and what is sold.
 *
 * `reserve` takes from what is free, if there is enough, and `confirm` sells it; a reservation that nobody confirms in time is free again. At every instant free +
 * reserved + sold is what there was. `take` sells without looking, as a shop does that has looked before: it can sell what is not there.
 * Each order is known by its name, and asked again it is answered as before. What was answered survives crashes.
 *
 * Asked as any other part (`ask`), it answers a read with how many are free; anything else buys one, if there is one.
 */
import { checkOptions, defineActor, parsePeriod, reject, s, wholeNumber } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal } from '../storage/journal.ts';

export interface WarehouseOptions {
  /** How many there are at the beginning. */
  readonly stock: number;
  /** How long a reservation holds, above 0. Default 15 minutes. */
  readonly expiresAfter?: Duration;
}

const OPTIONS: OptionFields<WarehouseOptions> = { stock: 'how many there are', expiresAfter: true };

/** What an order is about. */
export interface Ordered {
  readonly order: string;
}

export interface WarehouseProtocol extends ComponentProtocol {
  look(request: Record<never, never>): { readonly free: number };
  /** Refused as `sold-out`. */
  reserve(request: Ordered): void;
  /** Refused as `expired`: the reservation is gone, or there was none. */
  confirm(request: Ordered): void;
  /** Gives a reservation back; one that is sold stays sold. */
  release(request: Ordered): void;
  take(request: Ordered): void;
}

export interface WarehouseState {
  /** Below 0 when more was sold than there was. */
  free: number;
  /** By order: until when it is reserved, on the wall clock. */
  reserved: Map<string, Micros>;
  sold: Set<string>;
  /** Orders whose reservation is over. They get no other: copies of their requests that come late would sell what nobody pays for any more. */
  lapsed: Set<string>;
  broken: boolean;
}

type Move =
  | { readonly kind: 'reserve'; readonly order: string; readonly until: Micros }
  | { readonly kind: 'confirm' | 'release' | 'take'; readonly order: string };

type WarehouseContext = Context<WarehouseState>;

/** The actor. Counters: sold, expired. Throws ConfigError. */
export function warehouse(options: WarehouseOptions): Actor<WarehouseState, WarehouseProtocol> {
  checkOptions(options, OPTIONS, 'warehouse');
  const stock = wholeNumber(options.stock, 'warehouse.stock', { least: 0 });
  const expiresAfter = parsePeriod(options.expiresAfter ?? s(900), 'warehouse.expiresAfter');
  const full = (): WarehouseState => ({
    free: stock,
    reserved: new Map(),
    sold: new Set(),
    lapsed: new Set(),
    broken: false,
  });
  const journal = new Journal<WarehouseState, Move>('moves', full, apply);
  /** `decide` says what is to be moved; undefined: nothing. Answered when that is on disk. */
  function* perform(ctx: WarehouseContext, decide: (state: WarehouseState) => Move | undefined): Flow {
    ctx.update((state) => {
      for (const [order, until] of [...state.reserved]) {
        if (until > ctx.clock.wall) continue;
        journal.write(state, ctx, { kind: 'release', order });
        ctx.count('expired');
      }
    });
    yield* journal.perform(ctx, (state) => {
      const move = decide(state);
      if (move?.kind === 'confirm' || move?.kind === 'take') ctx.count('sold');
      return move;
    });
  }
  return defineActor<WarehouseState, WarehouseProtocol>({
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
    doors: {
      *ask(asked: ComponentRequest, ctx): Flow<ComponentResponse> {
        const { op, operation: order = ownName(ctx) } = asked;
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
