/** What all kinds of socket share. No method waits, and an error is a negated `ERRNO`. */
import { WILDCARD, type Binding, type Endpoint } from '../../os/network/address.ts';
import { uv } from '../../os/base/linux.ts';
import { ERRNO } from '../abi.ts';
import type { Descriptor, WasiContext } from '../descriptor.ts';
import { Domain } from './addresses.ts';

/** Combines Linux's numbers for the level and the name of an option. */
export const optionOf = (level: number, name: number): number => level * 256 + name;

/** The options that have an effect. All others are only stored. */
export const Option = {
  reuseAddress: optionOf(1, 2),
  error: optionOf(1, 4),
  broadcast: optionOf(1, 6),
  receiveBuffer: optionOf(1, 8),
  keepAlive: optionOf(1, 9),
  linger: optionOf(1, 13),
  reusePort: optionOf(1, 15),
  v6Only: optionOf(41, 26),
  noDelay: optionOf(6, 1),
  keepIdle: optionOf(6, 4),
  keepInterval: optionOf(6, 5),
  keepCount: optionOf(6, 6),
  userTimeout: optionOf(6, 18),
  multicastTtl: optionOf(0, 33),
  multicastLoop: optionOf(0, 34),
  join: optionOf(0, 35),
  leave: optionOf(0, 36),
} as const;

let errors: ReadonlyMap<number, number> | undefined;

/** Converts a result of the network stack, whose errors are libuv's. */
export function fromKernel(result: number): number {
  if (result >= 0) return result;
  errors ??= new Map(Object.entries(ERRNO).map(([name, errno]) => [uv(name as keyof typeof ERRNO), -errno]));
  return errors.get(result) ?? -ERRNO.EIO;
}

export interface Received {
  /** The bytes as latin1 text. A datagram can be longer than the limit. */
  readonly data: string;
  readonly from?: Endpoint;
}

export abstract class Socket implements Descriptor {
  abstract readonly type: number;
  flags = 0;
  readonly domain: number;
  protected readonly context: WasiContext;
  protected readonly options: Map<number, number> = new Map();

  constructor(context: WasiContext, domain: number) {
    this.context = context;
    this.domain = domain;
  }

  abstract get local(): Endpoint;
  abstract get peer(): Endpoint | undefined;
  abstract bind(address: Endpoint): number;
  abstract connect(address: Endpoint): number;
  abstract receive(limit: number): Received | number;
  /** Returns the number of bytes that were accepted. */
  abstract send(data: string, to?: Endpoint): number;
  /** Returns and clears the pending error, or returns 0. */
  abstract takeError(): number;
  abstract isReadable(): boolean;
  abstract isWritable(): boolean;
  abstract close(): void;

  read(target: Buffer, at: number, length: number): number {
    const result = this.receive(length);
    return typeof result === 'number' ? result : target.write(result.data, at, length, 'latin1');
  }

  write(source: Buffer, at: number, length: number): number {
    return this.send(source.toString('latin1', at, at + length));
  }

  option(option: number): number {
    return option === Option.error ? Math.abs(this.takeError()) : (this.options.get(option) ?? 0);
  }

  setOption(option: number, value: number): number {
    this.options.set(option, value);
    return 0;
  }

  /** The address of an IP socket that is not bound. */
  protected get unbound(): Endpoint {
    return { address: WILDCARD[this.domain === Domain.ip6 ? 6 : 4], port: 0 };
  }

  protected bindingFor({ address, port }: Endpoint): Binding {
    return { address, port, isV6Only: this.option(Option.v6Only) !== 0 };
  }
}
