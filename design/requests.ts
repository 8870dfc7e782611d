/** What the clients of a document ask for: where something is stored they read and write it, elsewhere each request has an effect. */
import type { ComponentDesign } from './language/topology.ts';

type Parts = ReadonlyMap<string, ComponentDesign>;

const STORES: readonly string[] = ['store', 'database', 'projection'];
/** These types respond once they have stored a request. Other components process it later. */
export const BUFFERS: readonly string[] = ['queue', 'outbox service', 'webhooks', 'event store', 'stream', 'log'];
const DOERS: readonly string[] = [...BUFFERS, 'payments', 'endpoint', 'courier', 'warehouse', 'card ledger'];

/** Whether a caller waits for one of these. */
function waitsFor(
  caller: ComponentDesign,
  kinds: readonly string[],
  parts: Parts,
  passed = new Set<ComponentDesign>(),
): boolean {
  if (passed.has(caller)) return false;
  passed.add(caller);
  return caller.calls.some(({ to }) => {
    const callee = parts.get(to);
    if (callee === undefined) return false;
    return kinds.includes(callee.is) || (!BUFFERS.includes(callee.is) && waitsFor(callee, kinds, parts, passed));
  });
}

export const doesThings = (clients: ComponentDesign, parts: Parts): boolean =>
  waitsFor(clients, DOERS, parts) && !waitsFor(clients, STORES, parts);
