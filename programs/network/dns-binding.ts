/**
 * Replaces the DNS binding (`cares_wrap`). Names are resolved from the simulation's table, and no query reaches a real
 * name server.
 */
import { bindingOf } from '../realm/internals.ts';
import { uv } from '../node/uv.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Request } from './handle.ts';
import type { Network } from './network.ts';

/** The TTL of a response, in seconds. */
const TIME_TO_LIVE = 60;

interface CaresWrap {
  readonly ChannelWrap: { readonly prototype: object };
}

type Query = Pick<Request, 'oncomplete'>;

export function namesBinding({ loop }: Thread, network: Network): object {
  const given = bindingOf<CaresWrap>('cares_wrap');
  const later = (request: Query, ...answer: unknown[]): number => {
    loop.after(0, () => request.oncomplete?.(...answer));
    return 0;
  };
  return {
    ...given,
    ChannelWrap: channelClass(given, network, later),
    getaddrinfo(request: Query, name: string): number {
      const address = network.lookUp(name);
      return address === undefined ? later(request, uv('EAI_NONAME')) : later(request, null, [address]);
    },
    getnameinfo: (request: Query, address: string): number =>
      later(request, null, network.nameOf(address) ?? address, 'unknown'),
  };
}

function channelClass(
  given: CaresWrap,
  network: Network,
  later: (request: Query, ...answer: unknown[]) => number,
): new () => object {
  class ChannelWrap {
    getServers(): readonly never[] {
      return [];
    }
    setServers(): number {
      return 0;
    }
    setLocalAddress(): void {}
    cancel(): void {}
  }
  const queries = Object.getOwnPropertyNames(given.ChannelWrap.prototype).filter((name) =>
    /^(query|getHost)/.test(name),
  );
  for (const query of queries) {
    const value = (request: Query, name: string): number => {
      const found =
        query === 'queryA' ? network.lookUp(name) : query === 'getHostByAddr' ? network.nameOf(name) : undefined;
      return found === undefined ? later(request, 'ENOTFOUND') : later(request, null, [found], [TIME_TO_LIVE]);
    };
    Object.defineProperty(ChannelWrap.prototype, query, { value });
  }
  return ChannelWrap;
}
