/** A UDP socket on the machine's network stack. */
import type { Endpoint } from '../../os/network/address.ts';
import { isDefaultServer, respondTo } from '../../os/network/name-server.ts';
import { UDP_BUFFER, UdpSocket } from '../../os/network/udp.ts';
import { ERRNO, FileType } from '../abi.ts';
import { fromKernel, Option, Socket, type Received } from './socket.ts';

const dotted = (value: number): string => [24, 16, 8, 0].map((shift) => (value >>> shift) & 0xff).join('.');

export class DatagramSocket extends Socket {
  readonly type: number = FileType.datagram;
  private readonly socket = new UdpSocket(this.context.network.udp, () => {});

  get local(): Endpoint {
    return this.socket.local ?? this.unbound;
  }

  get peer(): Endpoint | undefined {
    return this.socket.peer;
  }

  bind(address: Endpoint): number {
    const isShared = this.option(Option.reuseAddress) !== 0 || this.option(Option.reusePort) !== 0;
    return fromKernel(this.socket.bind({ ...this.bindingFor(address), isShared }));
  }

  private ensureBound(): number {
    return this.socket.binding === undefined ? this.bind(this.unbound) : 0;
  }

  connect(address: Endpoint): number {
    return this.ensureBound() || fromKernel(this.socket.connect(address));
  }

  receive(): Received | number {
    if (!this.socket.isReadable) return -ERRNO.EAGAIN;
    const { network } = this.context;
    const datagram = this.socket.read();
    if (typeof datagram === 'number') return fromKernel(datagram);
    network.heard(datagram.data, !network.isOwn(datagram.address));
    return { data: datagram.data, from: datagram };
  }

  send(data: string, to: Endpoint | undefined = this.peer): number {
    if (to === undefined) return -ERRNO.EDESTADDRREQ;
    const error =
      this.ensureBound() || (isDefaultServer(to) ? this.query(data, to) : fromKernel(this.socket.send(data, to)));
    return error || data.length;
  }

  private query(data: string, server: Endpoint): 0 {
    const response = respondTo(this.context.network.names, Buffer.from(data, 'latin1'))?.toString('latin1');
    if (response !== undefined)
      this.socket.receive({
        kind: 'datagram',
        source: server.address,
        from: server.port,
        to: this.local.port,
        data: response,
      });
    return 0;
  }

  override setOption(option: number, value: number): number {
    const { socket } = this;
    if (option === Option.join || option === Option.leave)
      return fromKernel(socket.setMembership(option === Option.join, dotted(value)));
    if (option === Option.broadcast) socket.mayBroadcast = value !== 0;
    if (option === Option.multicastLoop) socket.multicastLoopback = value !== 0;
    if (option === Option.multicastTtl) socket.multicastTtl = value;
    // Linux doubles the size, and has a minimum.
    if (option === Option.receiveBuffer) socket.receiveBuffer = Math.max(2_304, 2 * Math.min(value, UDP_BUFFER));
    return super.setOption(option, value);
  }

  takeError(): number {
    return fromKernel(this.socket.takeError());
  }

  isReadable(): boolean {
    return this.socket.isReadable;
  }

  isWritable(): boolean {
    return true;
  }

  close(): void {
    this.socket.close();
  }
}
