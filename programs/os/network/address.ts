/** IP addresses, and the rules by which a bound socket matches them. */
import { isIPv4, isIPv6, SocketAddress } from 'node:net';

export type Family = 4 | 6;

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** The local end of a socket. Its address can be a wildcard. */
export interface Binding extends Endpoint {
  readonly isV6Only: boolean;
}

/** The object that `getsockname` and `getpeername` fill in. */
export interface SocketName {
  address?: string;
  family?: string;
  port?: number;
}

export const WILDCARD = { 4: '0.0.0.0', 6: '::' } as const;
export const LOOPBACK = { 4: '127.0.0.1', 6: '::1' } as const;
const MAPPED = '::ffff:';

export const familyOf = (address: string): Family => (address.includes(':') ? 6 : 4);
export const isWildcard = (address: string): boolean => address === WILDCARD[4] || address === WILDCARD[6];
export const isLoopback = (address: string): boolean => address.startsWith('127.') || address === LOOPBACK[6];
export const isMulticast = (address: string): boolean => /^(2(2[4-9]|3\d)\.|ff..:)/.test(address);
/** The machines share the subnet 10.0.0.0/8. */
export const isBroadcast = (address: string): boolean => address === '255.255.255.255' || address === '10.255.255.255';

/** Returns the standard notation of an address, or undefined if the text is not one. */
export const canonical = (text: string): string | undefined =>
  isIPv4(text) ? text : isIPv6(text) ? new SocketAddress({ address: text, family: 'ipv6' }).address : undefined;

/** Returns the address as packets carry it, or undefined if it is invalid. A mapped address becomes an IPv4 address. */
export function parseAddress(text: string, family: Family): string | undefined {
  if (family === 4) return isIPv4(text) ? text : undefined;
  const address = familyOf(text) === 6 ? canonical(text.replace(/%.*/, '')) : undefined;
  return address?.startsWith(MAPPED) && address.includes('.') ? address.slice(MAPPED.length) : address;
}

/** Returns the 4 or 16 bytes of an address in standard notation. */
export function bytesOf(address: string): number[] {
  if (familyOf(address) === 4) return address.split('.').map(Number);
  const bytesOfGroup = (group: string): number[] =>
    group.includes('.') ? bytesOf(group) : [Number.parseInt(group, 16) >> 8, Number.parseInt(group, 16) & 0xff];
  const [left = [], right = []] = address
    .split('::')
    .map((half) => half.split(':').filter(Boolean).flatMap(bytesOfGroup));
  return [...left, ...Array.from({ length: 16 - left.length - right.length }, () => 0), ...right];
}

/** Returns an address as a socket of this family reports it. */
export const addressIn = (family: Family, address: string): string =>
  family === 6 && familyOf(address) === 4 ? MAPPED + address : address;

export const socketName = (family: Family, { address, port }: Endpoint): SocketName => ({
  address: addressIn(family, address),
  family: `IPv${family}`,
  port,
});

/** Whether a socket with this binding receives the packets for an address. */
export function covers(binding: Binding, address: string): boolean {
  if (binding.address === WILDCARD[6]) return !binding.isV6Only || familyOf(address) === 6;
  return binding.address === WILDCARD[4] ? familyOf(address) === 4 : binding.address === address;
}

export const overlaps = (a: Binding, b: Binding): boolean => covers(a, b.address) || covers(b, a.address);

/** The two ends of a connection. */
export interface Ends {
  readonly address: string;
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
}
