/** Logs the responses to a load without sessions that the check of server errors needs. */
import { routeOf, type Exchange } from './exchange.ts';

interface PlainLog {
  readonly exchanges: Exchange[];
  /** The routes that have had a response other than a server error. */
  readonly working: Set<string>;
}

const logs = new WeakMap<object, PlainLog>();

/** Keeps every server error, and the first other response of each route. */
export function logPlainExchange(world: object, exchange: Exchange): void {
  const { exchanges, working } = logs.getOrInsertComputed(world, (): PlainLog => ({
    exchanges: [],
    working: new Set(),
  }));
  const { status = 0 } = exchange;
  if (status < 500 && working.has(routeOf(exchange))) return;
  if (status < 500) working.add(routeOf(exchange));
  exchanges.push(exchange);
}

export const plainExchangesOf = (world: object): readonly Exchange[] => logs.get(world)?.exchanges ?? [];
