/** Spreads the requests of a load generator over the instances behind a host name. */
import type { LookupFunction } from 'node:net';
import { socketsOf } from '../../node/network/socket-handle.ts';
import type { Thread } from '../../node/runtime/thread.ts';

export interface Route {
  /** The address of the instance that is tried first. */
  readonly address: string;
  /** The options of `net.connect` that try it, and then the other instances. */
  readonly options: { readonly autoSelectFamily: true; readonly lookup: LookupFunction };
}

/**
 * Selects an instance, or returns undefined if the host has none. The choice is random, because taking turns would send
 * every second request, such as all reads or all requests for one key, to the same one of two instances.
 */
export function routeTo(thread: Thread, host: string, random: () => number): Route | undefined {
  if (thread.machine.settings.names.size === 0) return undefined;
  const found = socketsOf(thread).network.names.inFixedOrder(host);
  if (found?.rotates !== true) return undefined;
  const all = found.machines.map(({ address }) => ({ address, family: 4 }));
  const first = Math.floor(random() * all.length);
  const addresses = [...all.slice(first), ...all.slice(0, first)];
  const lookup: LookupFunction = (_host, _options, done) => void thread.loop.after(0, () => done(null, addresses));
  return { address: addresses[0]?.address as string, options: { autoSelectFamily: true, lookup } };
}
