/**
 * Replaces the channel of c-ares, which `dns.resolve` and `dns.Resolver` use. The default server responds from the run's
 * names without a message. Any other server gets real queries.
 */
import { domainToASCII } from 'node:url';
import { uv } from '../../os/base/linux.ts';
import { canonical, familyOf, parseAddress, type Endpoint, type Family } from '../../os/network/address.ts';
import { DnsQuery } from '../../os/network/dns-client.ts';
import { encodeQuery, TYPES, type DnsRecord, type DnsResult, type RecordType } from '../../os/network/dns-message.ts';
import type { Request } from './handle.ts';
import { DEFAULT_SERVER, isDefaultServer, recordsOf, reverseName } from '../../os/network/name-server.ts';
import type { Sockets } from './socket-handle.ts';

/** The timeouts of c-ares, in milliseconds. */
const TIMEOUT = { initial: 2_000, min: 250, max: 5_000 };
/** The error number with which Node rejects new servers. */
const QUERIES_PENDING = -1000;
/** The order of the records in the result of `resolveAny`. */
const ANY_ORDER: readonly RecordType[] = [
  ...(['A', 'CNAME', 'AAAA', 'MX', 'NS', 'TXT'] as const),
  ...(['SRV', 'NAPTR', 'PTR', 'SOA', 'TLSA', 'CAA'] as const),
];

function withType({ type, ttl, value }: DnsRecord): object {
  if (type === 'A' || type === 'AAAA') return { address: value, ttl, type };
  if (type === 'TXT') return { entries: value, type };
  return typeof value === 'string' ? { value, type } : { ...value, type };
}

/** Returns the arguments of a query's completion callback. */
function completionOf(type: RecordType, result: DnsResult): readonly unknown[] {
  if (typeof result === 'string') return [result];
  const records = (type === 'ANY' ? ANY_ORDER : [type]).flatMap((one) => result.filter((it) => it.type === one));
  if (records.length === 0) return ['ENODATA'];
  if (type === 'ANY') return [0, records.map(withType)];
  const values = records.map(({ value }) => value);
  if (type === 'A' || type === 'AAAA') return [0, values, records.map(({ ttl }) => ttl)];
  return [0, type === 'SOA' ? values[0] : values];
}

const invalid = (message: string): Error => Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });

class Channel {
  readonly #sockets: Sockets;
  readonly #timeout: (round: number) => number;
  readonly #tries: number;
  readonly #pending = new Map<Request, DnsQuery>();
  #servers: readonly Endpoint[] = [DEFAULT_SERVER];
  #local: Partial<Record<Family, string>> = {};
  #lastId = 0;

  constructor(sockets: Sockets, timeout: number, tries: number, maxTimeout: number) {
    const first = Math.max(TIMEOUT.min, timeout < 0 ? TIMEOUT.initial : timeout);
    this.#sockets = sockets;
    this.#timeout = (round) => 1_000 * Math.min(first * 2 ** round, maxTimeout || Math.max(first, TIMEOUT.max));
    this.#tries = tries;
  }

  getServers(): (string | number)[][] {
    return this.#servers.map(({ address, port }) => [address, port]);
  }

  setServers(servers: readonly (readonly [family: Family, address: string, port: number])[]): number {
    if (this.#pending.size > 0) return QUERIES_PENDING;
    const all = servers.map(([family, text, port]) => ({ address: parseAddress(text, family) ?? text, port }));
    this.#servers = [...new Map(all.map((server) => [`${server.address} ${server.port}`, server])).values()];
    return 0;
  }

  setLocalAddress(first: string, second?: string): void {
    const one = canonical(first);
    const other = second === undefined ? undefined : canonical(second);
    if (one === undefined) throw invalid('Invalid first argument.');
    if (second !== undefined && other === undefined) throw invalid('Invalid second argument.');
    if (other !== undefined && familyOf(one) === familyOf(other))
      throw invalid(`Cannot specify two local IPv${familyOf(one)} addresses.`);
    this.#local = { [familyOf(one)]: one, ...(other && { [familyOf(other)]: other }) };
  }

  getHostByAddr(request: Request, text: string): number {
    const address = canonical(text);
    return address === undefined ? uv('EINVAL') : this.query(request, reverseName(address), 'PTR');
  }

  query(request: Request, text: string, type: RecordType): number {
    const { thread, network, open } = this.#sockets;
    thread.assertRunning();
    request.dispatch('QUERYWRAP');
    const name = /^[ -~]*$/.test(text) ? text : domainToASCII(text);
    const message = encodeQuery((this.#lastId = (this.#lastId + 1) & 0xffff), name, type);
    // Names under .onion must never be sent to a server (RFC 7686).
    if (message === undefined || /\.onion\.?$/i.test(name)) {
      thread.loop.after(1, () => request.complete(message === undefined ? 'EBADNAME' : 'ENOTFOUND'));
      return 0;
    }
    const shortcut = (server: Endpoint): DnsResult | undefined =>
      isDefaultServer(server) ? recordsOf(network.names, name) : undefined;
    const settings = { servers: this.#servers, local: this.#local, tries: this.#tries, timeout: this.#timeout };
    const done = (result: DnsResult): void => this.#complete(request, completionOf(type, result));
    this.#pending.set(request, new DnsQuery(network, { ...settings, name, message, shortcut }, done));
    open.add(this);
    thread.loop.hold(request, true);
    return 0;
  }

  #complete(request: Request, results: readonly unknown[]): void {
    const { thread, open } = this.#sockets;
    this.#pending.delete(request);
    if (this.#pending.size === 0) open.delete(this);
    thread.loop.hold(request, false);
    thread.loop.after(1, () => request.complete(...results));
  }

  cancel(): void {
    this.release();
    for (const request of this.#pending.keys()) this.#complete(request, ['ECANCELLED']);
  }

  /** Frees the kernel's resources. */
  release(): void {
    for (const query of this.#pending.values()) query.stop();
  }
}

// Node calls queryA, queryAaaa, queryMx and so on.
for (const type of Object.keys(TYPES) as RecordType[])
  Object.defineProperty(Channel.prototype, `query${type[0]}${type.slice(1).toLowerCase()}`, {
    writable: true,
    value(this: Channel, request: Request, name: string): number {
      return this.query(request, name, type);
    },
  });

export const channelClass = (sockets: Sockets): object =>
  class ChannelWrap extends Channel {
    constructor(timeout = -1, tries = 4, maxTimeout = 0) {
      super(sockets, timeout, tries, maxTimeout);
    }
  };
