import type { Counting } from './counting.ts';

/**
 * Creates a counting method in which the store counts and decides atomically, like a Lua script in Redis. It takes one
 * round trip and works with any policy. The policy's guarantee holds across all gateways, and only the store's clock
 * matters.
 */
export const scripted = (): Counting => ({
  name: 'scripted',
  *decide(counted, store, timeout, ctx) {
    return yield* ctx.call(store, 'admit', counted, { timeout });
  },
});
