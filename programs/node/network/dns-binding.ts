/** Replaces the DNS binding (`cares_wrap`). No query reaches a real name server. */
import { uv } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import { addressIn, familyOf, isLoopback, LOOPBACK, parseAddress } from '../../os/network/address.ts';
import { channelClass } from './dns-channel.ts';
import { Request } from './handle.ts';
import { normalizeName, type Names } from '../../os/network/names.ts';
import type { Sockets } from './socket-handle.ts';

interface CaresWrap {
  readonly DNS_ORDER_IPV6_FIRST: number;
}

/** The common entries of /etc/services. */
const SERVICES: Readonly<Record<number, string>> = {
  21: 'ftp',
  22: 'ssh',
  23: 'telnet',
  25: 'smtp',
  53: 'domain',
  80: 'http',
  110: 'pop3',
  143: 'imap2',
  389: 'ldap',
  443: 'https',
  3306: 'mysql',
  5432: 'postgresql',
  5672: 'amqp',
  6379: 'redis',
  8080: 'http-alt',
};

/** Parses the short forms of an IPv4 address that `getaddrinfo` accepts, such as `0` and `127.1`. */
function numericAddress(name: string): string | undefined {
  if (!/^\d+(\.\d+){0,3}$/.test(name) || !URL.canParse(`http://${name}`)) return undefined;
  return new URL(`http://${name}`).hostname;
}

function addressesOf(names: Names, name: string): readonly string[] {
  const numeric = numericAddress(name);
  if (numeric !== undefined) return [numeric];
  if (/(^|\.)localhost$/.test(normalizeName(name))) return [LOOPBACK[4], LOOPBACK[6]];
  return names.resolve(name)?.machines.map(({ address }) => address) ?? [];
}

export function dnsBinding(sockets: Sockets): object {
  const { thread, network } = sockets;
  // The flags have the values of Linux.
  const given = { ...bindingOf<CaresWrap>('cares_wrap'), AI_V4MAPPED: 8, AI_ALL: 16, AI_ADDRCONFIG: 32 };
  const later = (request: Request, type: string, ...results: unknown[]): number => {
    request.dispatch(type);
    thread.submit({ isLookup: true, done: () => request.complete(...results) });
    return 0;
  };
  return {
    ...given,
    ChannelWrap: channelClass(sockets),
    GetAddrInfoReqWrap: class GetAddrInfoReqWrap extends Request {},
    GetNameInfoReqWrap: class GetNameInfoReqWrap extends Request {},
    QueryReqWrap: class QueryReqWrap extends Request {},
    getaddrinfo(request: Request, name: string, family: number, hints: number, order: number): number {
      const all = addressesOf(network.names, name);
      const v4 = all.filter((address) => familyOf(address) === 4);
      // The machine has no IPv6 address besides its loopback, so AI_ADDRCONFIG leaves IPv6 out.
      const hasV6 = family === 6 || (family === 0 && (hints & given.AI_ADDRCONFIG) === 0);
      const v6 = hasV6 ? all.filter((address) => familyOf(address) === 6) : [];
      const isMapped = (hints & given.AI_V4MAPPED) !== 0 && (v6.length === 0 || (hints & given.AI_ALL) !== 0);
      let found = order === given.DNS_ORDER_IPV6_FIRST ? [...v6, ...v4] : [...v4, ...v6];
      if (family === 6) found = [...v6, ...(isMapped ? v4.map((address) => addressIn(6, address)) : [])];
      return later(request, 'GETADDRINFOREQWRAP', ...(found.length === 0 ? [uv('EAI_NONAME'), null] : [0, found]));
    },
    getnameinfo(request: Request, text: string, port: number): number {
      const address = parseAddress(text, familyOf(text)) ?? text;
      const name = isLoopback(address) ? 'localhost' : network.nameOf(address);
      const results = name === undefined ? [uv('EAI_NONAME'), null, null] : [0, name, SERVICES[port] ?? String(port)];
      return later(request, 'GETNAMEINFOREQWRAP', ...results);
    },
  };
}
