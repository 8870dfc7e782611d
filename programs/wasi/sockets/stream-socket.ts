/** The part that TCP and Unix sockets share: accepting connections and transferring bytes. */
import type { Backlog, ByteStream, Tap } from '../../os/network/network.ts';
import { uv } from '../../os/base/linux.ts';
import { ERRNO, FileType } from '../abi.ts';
import { responseTap } from './responses.ts';
import { fromKernel, Socket, type Received } from './socket.ts';
import { ValveReader } from './valve-reader.ts';
import { isStandIn } from '../../os/tls/record-layout.ts';

const READING = 1;
const WRITING = 2;
/** The limit of one write. Without it, each attempt would convert the whole rest of a large buffer. */
const MAX_WRITE = 256 * 1024;

const FOREIGN_TLS =
  'TLS does not work between a Go program and a Node program or service, whose TLS records are simulated. ' +
  'Configure this connection without TLS.';

export abstract class StreamSocket<S extends ByteStream> extends Socket {
  readonly type: number = FileType.stream;
  protected stream: S | undefined;
  protected backlog: Backlog<S> | undefined;
  private responses: Tap | undefined;
  private reader: ValveReader | undefined;
  private hasRead = false;
  private hasStoppedReading = false;

  abstract listen(): number;
  /** Creates the socket of an accepted connection. */
  protected abstract adopt(stream: S): StreamSocket<S>;

  /** The host asks each descriptor whether it is ready, so the backlog needs no callback. */
  protected createBacklog(): Backlog<S> {
    return { waiting: [], onReady: () => {} };
  }

  accept(): Socket | number {
    if (this.backlog === undefined) return -ERRNO.EINVAL;
    const stream = this.backlog.waiting.shift();
    if (stream === undefined) return -ERRNO.EAGAIN;
    const socket = this.adopt(stream);
    const { onResponse } = this.context.program;
    socket.stream = stream;
    socket.reader = stream.tap?.valve && new ValveReader(stream, stream.tap.valve);
    socket.responses = onResponse && responseTap(onResponse, this.context.machine);
    return socket;
  }

  receive(limit: number): Received | number {
    const { stream } = this;
    const { network } = this.context;
    if (stream === undefined) return -ERRNO.ENOTCONN;
    const source = this.reader ?? stream;
    if (!source.isReadable) return this.hasStoppedReading ? 0 : -ERRNO.EAGAIN;
    const data = source.read(limit);
    if (typeof data === 'number') return data === uv('EOF') ? 0 : fromKernel(data);
    if (!this.hasRead && isStandIn(data)) network.warn(FOREIGN_TLS);
    this.hasRead = true;
    network.heard(data, !stream.isLocal);
    stream.tap?.read(data);
    this.responses?.read(data);
    // Reading can open the window of a peer in the same process.
    if (stream.isLocal) network.settle();
    return { data };
  }

  override write(source: Buffer, at: number, length: number): number {
    return super.write(source, at, Math.min(length, MAX_WRITE));
  }

  send(data: string): number {
    const { stream } = this;
    if (stream === undefined) return -ERRNO.EPIPE;
    if (!stream.isWritable) return -ERRNO.EAGAIN;
    const isWithheld = stream.tap?.valve?.passes(data, () => stream.write(data)) === false;
    const size = isWithheld ? data.length : stream.write(data);
    if (size <= 0) return fromKernel(size);
    const accepted = data.slice(0, size);
    stream.tap?.wrote(accepted);
    this.responses?.wrote(accepted);
    return size;
  }

  /** `how` is a combination of WASI's `sdflags`. */
  shutdown(how: number): number {
    if (this.stream === undefined) return -ERRNO.ENOTCONN;
    if (how & READING) this.hasStoppedReading = true;
    if (how & WRITING) this.stream.end();
    return 0;
  }

  takeError(): number {
    return fromKernel(this.stream?.takeError() ?? 0);
  }

  isReadable(): boolean {
    if (this.backlog !== undefined) return this.backlog.waiting.length > 0;
    return this.hasStoppedReading || ((this.reader ?? this.stream)?.isReadable ?? true);
  }

  isWritable(): boolean {
    return this.stream?.isWritable ?? true;
  }
}
