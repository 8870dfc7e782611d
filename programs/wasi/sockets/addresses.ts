/** Socket addresses in a program's memory: the family and port (16 bits each), a length (32 bits) and 108 bytes. */
import { addressIn, bytesOf, parseAddress, type Endpoint } from '../../os/network/address.ts';
import type { Memory } from '../memory.ts';

/** Linux's numbers. */
export const Domain = { none: 0, unix: 1, ip4: 2, ip6: 10 } as const;

const DATA = 8;
const MAX_LENGTH = 108;

/** For a Unix socket, `address` is the path as latin1 text, and the port is 0. */
export interface Address extends Endpoint {
  readonly domain: number;
}

export function readAddress(memory: Memory, at: number): Address {
  const word = memory.u32(at);
  const domain = word & 0xffff;
  const port = word >>> 16;
  const bytes = memory.range(at + DATA, MAX_LENGTH);
  if (domain === Domain.ip4) return { domain, port, address: bytes.subarray(0, 4).join('.') };
  if (domain !== Domain.ip6) return { domain, port, address: bytes.toString('latin1', 0, memory.u32(at + 4)) };
  const groups = Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16));
  return { domain, port, address: parseAddress(groups.join(':'), 6) as string };
}

export function writeAddress(memory: Memory, at: number, domain: number, { address, port }: Endpoint): 0 {
  const bytes =
    domain === Domain.unix
      ? Buffer.from(address, 'latin1')
      : bytesOf(addressIn(domain === Domain.ip6 ? 6 : 4, address));
  memory.range(at + DATA, MAX_LENGTH).set(bytes);
  memory.setU32(at, domain + port * 65_536);
  return memory.setU32(at + 4, bytes.length);
}
