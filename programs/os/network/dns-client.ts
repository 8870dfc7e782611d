/** Sends one DNS query to simulated name servers, with the retries of c-ares. */
import type { Task } from '../base/event-loop.ts';
import { familyOf, WILDCARD, type Endpoint, type Family } from './address.ts';
import { decodeResponse, type DnsResponse, type DnsResult } from './dns-message.ts';
import { normalizeName } from './names.ts';
import type { ByteStream } from './network.ts';
import { toLatin1 } from './segment.ts';
import type { NetworkStack } from './stack.ts';
import { UdpSocket } from './udp.ts';

export interface QueryPlan {
  readonly name: string;
  readonly message: Buffer;
  readonly servers: readonly Endpoint[];
  readonly local: Readonly<Partial<Record<Family, string>>>;
  /** The number of rounds over all servers. */
  readonly tries: number;
  /** Returns the timeout in microseconds of an attempt in this round. */
  timeout(round: number): number;
  /** Returns the result if the server needs no message. */
  shortcut(server: Endpoint): DnsResult | undefined;
}

export class DnsQuery {
  private readonly network: NetworkStack;
  private readonly plan: QueryPlan;
  private readonly done: (result: DnsResult) => void;
  private attempts = 0;
  private timer: Task | undefined;
  /** The sockets stay open until the query ends, so that a late response to an earlier attempt counts. */
  private readonly sockets: { close(): void }[] = [];
  private isOver = false;

  /** `done` is called once by the kernel, unless the query is stopped. */
  constructor(network: NetworkStack, plan: QueryPlan, done: (result: DnsResult) => void) {
    this.network = network;
    this.plan = plan;
    this.done = done;
    this.retryAfter(0, 'ENOSERVER');
  }

  stop(): void {
    this.isOver = true;
    this.network.loop.cancel(this.timer);
    for (const socket of this.sockets.splice(0)) socket.close();
  }

  private finish(result: DnsResult): void {
    if (this.isOver) return;
    this.stop();
    this.done(result);
  }

  /** Schedules the next attempt. If none is left, the query fails with `error`. */
  private retryAfter(delay: number, error: string): void {
    const { network, plan } = this;
    network.loop.cancel(this.timer);
    if (this.isOver) return;
    this.timer = network.loop.after(delay, () => {
      const round = Math.floor(this.attempts / plan.servers.length);
      const server = plan.servers[this.attempts++ % plan.servers.length];
      if (server === undefined || round >= plan.tries) return this.finish(error);
      const result = plan.shortcut(server);
      if (result !== undefined) return this.finish(result);
      this.retryAfter(plan.timeout(round), 'ETIMEOUT');
      this.askOverUdp(server);
    });
  }

  private localFor({ address }: Endpoint): Endpoint {
    return { address: this.plan.local[familyOf(address)] ?? WILDCARD[familyOf(address)], port: 0 };
  }

  /** Sockets notify in the middle of a system call, so the query continues in a separate task. */
  private later(act: () => void): void {
    this.network.loop.after(1, () => this.isOver || act());
  }

  private askOverUdp(server: Endpoint): void {
    const receive = (): void => {
      const next = socket.read();
      if (typeof next === 'number') return this.retryAfter(0, 'ECONNREFUSED');
      const response = this.parse(next.data);
      if (response?.isTruncated) this.askOverTcp(server);
      else if (response !== undefined) this.finish(response.result);
    };
    const socket: UdpSocket = new UdpSocket(this.network.udp, () => this.later(() => socket.isReadable && receive()));
    this.sockets.push(socket);
    const status =
      socket.bind({ ...this.localFor(server), isV6Only: false, isShared: false }) ||
      socket.connect(server) ||
      socket.send(toLatin1(this.plan.message), socket.peer as Endpoint);
    if (status !== 0) this.retryAfter(0, 'ECONNREFUSED');
  }

  /** Over TCP, each message follows its length in two bytes. */
  private askOverTcp(server: Endpoint): void {
    const stream: ByteStream | number = this.network.tcp.connect(this.localFor(server), server);
    if (typeof stream === 'number') return this.retryAfter(0, 'ECONNREFUSED');
    const { message } = this.plan;
    let received = '';
    const receive = (): void => {
      while (stream.isReadable && stream.onReady !== undefined) {
        const next = stream.read(Infinity);
        if (typeof next === 'string') received += next;
        const isComplete = received.length >= 2 + (received.charCodeAt(0) << 8) + received.charCodeAt(1);
        if (!isComplete && typeof next === 'string') continue;
        stream.onReady = undefined;
        const response = isComplete ? this.parse(received.slice(2)) : undefined;
        if (response === undefined) this.retryAfter(0, 'ECONNREFUSED');
        else this.finish(response.result);
      }
    };
    this.sockets.push(stream);
    stream.onReady = () => this.later(receive);
    stream.write(String.fromCharCode(message.length >> 8, message.length & 0xff) + toLatin1(message));
    this.later(receive);
  }

  /** Returns undefined unless the message is a response to this query. */
  private parse(data: string): DnsResponse | undefined {
    const { message, name } = this.plan;
    const response = decodeResponse(Buffer.from(data, 'latin1'));
    const matches = response?.id === message.readUInt16BE(0) && normalizeName(response.name) === normalizeName(name);
    return matches ? response : undefined;
  }
}
