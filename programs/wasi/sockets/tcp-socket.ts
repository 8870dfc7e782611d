/** A TCP socket on the machine's network stack. */
import type { Endpoint } from '../../os/network/address.ts';
import type { Connection } from '../../os/network/connection.ts';
import { LINUX_KEEP_ALIVE } from '../../os/network/keep-alive.ts';
import type { Listener, TcpBinding } from '../../os/network/tcp.ts';
import { ERRNO } from '../abi.ts';
import { fromKernel, Option } from './socket.ts';
import { StreamSocket } from './stream-socket.ts';

const SECOND = 1_000_000;
const KEEP_ALIVE: readonly number[] = [Option.keepAlive, Option.keepIdle, Option.keepInterval, Option.keepCount];

export class TcpSocket extends StreamSocket<Connection> {
  private binding: TcpBinding | undefined;
  private listener: Listener | undefined;

  get local(): Endpoint {
    return this.stream ?? this.binding ?? this.unbound;
  }

  get peer(): Endpoint | undefined {
    const { stream } = this;
    return stream === undefined || stream.isConnecting ? undefined : { address: stream.peer, port: stream.peerPort };
  }

  bind(address: Endpoint): number {
    if (this.binding !== undefined || this.stream !== undefined) return -ERRNO.EINVAL;
    const isShared = this.option(Option.reusePort) !== 0;
    const binding = this.context.network.tcp.bind({ ...this.bindingFor(address), isShared });
    if (typeof binding === 'number') return fromKernel(binding);
    this.binding = binding;
    return 0;
  }

  listen(): number {
    if (this.listener !== undefined) return 0;
    const error = this.stream !== undefined ? -ERRNO.EINVAL : this.binding ? 0 : this.bind(this.unbound);
    if (error !== 0) return error;
    const listener = { ...(this.binding as TcpBinding), ...this.createBacklog() };
    const result = this.context.network.tcp.listen(listener);
    if (result === 0) this.backlog = this.listener = listener;
    return fromKernel(result);
  }

  protected adopt(): TcpSocket {
    return new TcpSocket(this.context, this.domain);
  }

  connect(address: Endpoint): number {
    if (this.stream?.isConnecting === true) return -ERRNO.EALREADY;
    if (this.stream !== undefined || this.listener !== undefined) return -ERRNO.EISCONN;
    const connection = this.context.network.tcp.connect(this.local, address);
    if (typeof connection === 'number') return fromKernel(connection);
    this.stream = connection;
    this.applyKeepAlive();
    this.applySending();
    return -ERRNO.EINPROGRESS;
  }

  override shutdown(how: number): number {
    return this.stream?.state === 'closed' ? -ERRNO.ENOTCONN : super.shutdown(how);
  }

  override setOption(option: number, value: number): number {
    super.setOption(option, value);
    if (KEEP_ALIVE.includes(option)) this.applyKeepAlive();
    else this.applySending();
    return 0;
  }

  private applySending(): void {
    this.stream?.setNoDelay(this.option(Option.noDelay) !== 0);
    this.stream?.setUserTimeout(this.option(Option.userTimeout) * 1_000);
  }

  private applyKeepAlive(): void {
    const { idle, interval, probes } = LINUX_KEEP_ALIVE;
    this.stream?.setKeepAlive(this.option(Option.keepAlive) !== 0, this.option(Option.keepIdle) || idle / SECOND, {
      interval: this.option(Option.keepInterval) * SECOND || interval,
      probes: this.option(Option.keepCount) || probes,
    });
  }

  close(): void {
    const { tcp } = this.context.network;
    if (this.listener !== undefined) tcp.unlisten(this.listener);
    if (this.binding !== undefined) tcp.unbind(this.binding);
    if (this.options.get(Option.linger) === 0) this.stream?.reset();
    else this.stream?.close();
  }
}
