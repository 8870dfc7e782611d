/** The counter of one fixed window, which gateways share in a store. */
import { ConfigError, type OptionFields, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { LimitStoreProtocol } from './limit-store.ts';
import { WINDOW_OPTIONS, type WindowOptions } from './window-options.ts';

export interface SharedWindowOptions extends WindowOptions {
  /**
   * The clock by which a gateway numbers the windows. With clock skew, gateways count in different windows and
   * together exceed the limit. `monotonic` ignores skew.
   * @defaultValue `'wall'`
   */
  readonly clock?: 'monotonic' | 'wall';
}

export const SHARED_WINDOW_OPTIONS: OptionFields<SharedWindowOptions> = { ...WINDOW_OPTIONS, clock: true };

interface Increment {
  readonly key: string;
  readonly by: number;
  /** The number of the window, by the gateway's clock. */
  readonly number: number;
  readonly window: Micros;
}

/**
 * Adds to a window's counter and returns its total.
 * @throws ConfigError if the store is a key-value store, whose `add` has another response and never expires.
 */
export function* addToWindow(
  store: NodeRef<LimitStoreProtocol>,
  { key, by, number, window }: Increment,
  timeout: Micros,
  ctx: Pick<Context, 'call'>,
): Flow<number> {
  // Keep the counter for two windows, because the store's clock may lag behind the gateway's.
  const { total } = yield* ctx.call(store, 'add', { key: `${number}/${key}`, by, lasts: 2 * window }, { timeout });
  if (typeof total !== 'number') throw new ConfigError('limiter.store', store.id, 'a limitStore() node');
  return total;
}
