/** A machine's default name server. It responds from the run's names, without a message between machines. */
import { familyOf, LOOPBACK, type Endpoint } from './address.ts';
import { decodeQuery, encodeResponse, TYPES, type DnsRecord, type DnsResult } from './dns-message.ts';
import { normalizeName, type Names } from './names.ts';

/** The address of Docker's embedded name server. */
export const DEFAULT_SERVER: Endpoint = { address: '127.0.0.11', port: 53 };

export const isDefaultServer = ({ address, port }: Endpoint): boolean =>
  address === DEFAULT_SERVER.address && port === DEFAULT_SERVER.port;

/** Returns the name whose PTR record is the host name of an address. */
export function reverseName(address: string): string {
  if (familyOf(address) === 4) return `${address.split('.').reverse().join('.')}.in-addr.arpa`;
  const [left = [], right = []] = address.split('::').map((half) => half.split(':').filter(Boolean));
  const groups = [...left, ...Array.from({ length: 8 - left.length - right.length }, () => '0'), ...right];
  return `${[...groups.map((group) => group.padStart(4, '0')).join('')].reverse().join('.')}.ip6.arpa`;
}

/** Returns all records of a name on the default server. */
export function recordsOf(names: Names, text: string, resolve = (name: string) => names.resolve(name)): DnsResult {
  const name = normalizeName(text);
  if (name === 'localhost')
    return [
      { type: 'A', ttl: 0, value: LOOPBACK[4] },
      { type: 'AAAA', ttl: 0, value: LOOPBACK[6] },
    ];
  if (name.endsWith('.arpa')) {
    const isLocal = name === reverseName(LOOPBACK[4]) || name === reverseName(LOOPBACK[6]);
    const value = isLocal ? 'localhost' : names.machineAt(name.split('.').slice(0, -2).reverse().join('.'));
    if (value !== undefined) return [{ type: 'PTR', ttl: 0, value }];
  }
  const host = resolve(name);
  // A name with a port also provides the services below it, such as _http._tcp.api.
  const found = host ?? resolve(name.replace(/^_[^.]+\._(tcp|udp)\./, ''));
  if (found === undefined || (host === undefined && found.port === undefined)) return 'ENOTFOUND';
  const { machines, ttl, port } = found;
  return machines.flatMap(({ name: target, address }): DnsRecord[] => [
    ...(host === undefined ? [] : [{ type: 'A', ttl, value: address } as const]),
    ...(port === undefined
      ? []
      : [{ type: 'SRV', ttl, value: { name: target, port, priority: 0, weight: 1 } } as const]),
  ]);
}

/** Returns the response to a query in wire format, or undefined if the query is malformed. */
export function respondTo(names: Names, message: Buffer): Buffer | undefined {
  const query = decodeQuery(message);
  if (query === undefined) return undefined;
  // A lookup also asks for IPv6 addresses. The instances of a name must rotate only once for both queries.
  const resolve: Names['resolve'] = (name) =>
    query.type === TYPES.AAAA ? names.inFixedOrder(name) : names.resolve(name);
  const result = recordsOf(names, query.name.replace(/^.*\.(?=localhost$)/i, ''), resolve);
  return encodeResponse(
    query,
    typeof result === 'string' ? undefined : result.filter(({ type }) => TYPES[type] === query.type),
  );
}
