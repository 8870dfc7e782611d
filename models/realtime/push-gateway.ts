/**
 * A gateway that holds the connections of many devices and pushes their channels' messages to them.
 *
 * It follows the feed and retains recent messages, so a device can resume on this or any other gateway. If the history
 * is too short, it tells the device instead of leaving a gap.
 *
 * Each connection starts with a handshake, which costs CPU time. When all devices of a failed gateway reconnect at once
 * (a reconnect storm), those at the back of the queue time out and retry. Their handshakes are wasted work, and this
 * gateway becomes unavailable too. `maxHandshakes` prevents that by rejecting excess handshakes at no cost.
 *
 * Links between gateways and devices must be streams. A slow consumer is disconnected, so that it cannot exhaust the
 * gateway's memory. Messages from before it connected are sent only as fast as it acknowledges them (backpressure).
 * `drain` closes all connections gradually.
 */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  defineModel,
  ms,
  NEVER,
  oneOf,
  parsePeriod,
  reject,
  s,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import type { ConnectionDirectoryProtocol } from './directory.ts';
import {
  addTo,
  isOn,
  noMessages,
  since,
  type Channels,
  type LiveMessage,
  type PollProtocol,
  type Tail,
} from './live-messages.ts';
import { waitForMessages } from './polling.ts';

export interface DeviceProtocol {
  /** Delivers messages. The first event confirms the connection, and an event without messages is a ping. */
  event(payload: LiveEvent): void;
}

export interface LiveEvent {
  readonly attempt: number;
  readonly messages: readonly LiveMessage[];
  /**
   * The event has all messages of the device's channels after `after`, up to and including `position`. A slow device
   * may receive events out of order.
   */
  readonly after: number;
  readonly position: number;
}

export interface OpenRequest {
  readonly device: NodeRef<DeviceProtocol>;
  /** The number of the device's connection attempt, which distinguishes its connections. */
  readonly attempt: number;
  readonly channel: Channels;
  /** The last position that the device has received. If absent, the device gets only new messages. */
  readonly after?: number;
  /** Whether the device acknowledges messages. If not, the gateway cannot detect that it is slow or unresponsive. */
  readonly answers: boolean;
}

/** The reason why a connection ended. */
export interface Closed {
  readonly why: 'anew' | 'closed' | 'drained' | 'silent' | 'slow';
}

export interface PushGatewayProtocol extends PollProtocol {
  /** Opens a connection, and responds when it ends. Rejects with `busy` or `drained`. */
  open(request: OpenRequest): Closed;
  heard(payload: { readonly device: string; readonly attempt: number; readonly position: number }): void;
  close(payload: { readonly device: string; readonly attempt: number }): void;
  /** Stops accepting connections, and closes the existing ones evenly over the period `over`. */
  drain(payload: { readonly over: Micros }): Record<never, never>;
  /** Returns the devices on this gateway that are subscribed to a channel. */
  present(payload: { readonly channel: string }): readonly string[];
}

export interface PushGatewayOptions {
  /** The message feed that the gateway follows. */
  readonly feed: NodeRef<PollProtocol>;
  /**
   * The CPU time of one handshake.
   * @defaultValue A constant 1 ms.
   */
  readonly handshake?: Distribution;
  /**
   * The maximum number of concurrent handshakes, at least 1. Further connections are rejected.
   * @defaultValue No limit.
   */
  readonly maxHandshakes?: number;
  /**
   * The maximum number of unacknowledged messages per connection, at least 1. A device that falls further behind is
   * disconnected.
   * @defaultValue `100`
   */
  readonly buffer?: number;
  /**
   * The number of recent messages, across all channels, that are retained for replay, at least 1.
   * @defaultValue `1000`
   */
  readonly historySize?: number;
  /**
   * The idle time after which a connection gets a ping. It must be above 0. Socket.IO has the same default.
   * @defaultValue `'25s'`
   */
  readonly pingInterval?: Duration;
  /**
   * The maximum time to wait for the response to a ping. It must be above 0.
   * @defaultValue `'20s'`
   */
  readonly pingTimeout?: Duration;
  /**
   * The presence directory to which the gateway reports its connections.
   * @defaultValue None.
   */
  readonly directory?: NodeRef<ConnectionDirectoryProtocol>;
  /**
   * The interval between full reports to the directory. It must be above 0.
   * @defaultValue `'3s'`
   */
  readonly reportInterval?: Duration;
  /**
   * Which connections of a channel receive its messages. With `newest`, older connections get only pings.
   * @defaultValue `'all'`
   */
  readonly sendsTo?: 'all' | 'newest';
  /**
   * The role of the node.
   * @defaultValue `'gateway'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<PushGatewayOptions> = {
  feed: 'the node of a message feed',
  handshake: true,
  maxHandshakes: true,
  buffer: true,
  historySize: true,
  pingInterval: true,
  pingTimeout: true,
  directory: true,
  reportInterval: true,
  sendsTo: true,
  role: true,
};

interface Connection {
  readonly device: NodeRef<DeviceProtocol>;
  readonly channel: Channels;
  sent: number;
  /** The positions of messages that were sent but not yet acknowledged. */
  unheard: number[];
  /** True if more messages are waiting than the buffer allows in flight. */
  isFull?: boolean;
  heardAt: Micros;
  /** The time at which the connection will be closed. */
  endsAt: Micros;
  why: Closed['why'];
}

export interface PushGatewayState {
  tail: Tail;
  /** True once the gateway has synced with the feed and can serve devices. */
  follows: boolean;
  /** The open connections, keyed by device and attempt. */
  connections: Map<string, Connection>;
  handshakes: number;
  draining: boolean;
}

type GatewayContext = Context<PushGatewayState>;

const named = (device: string, attempt: number): string => `${device}/${attempt}`;
const attemptIn = (key: string): number => Number(key.slice(key.lastIndexOf('/') + 1));

/**
 * Creates a push gateway that delivers a feed's messages to connected devices, with backpressure for those that are
 * catching up. Its counters are `handshakes`, `refused`, `polls`, `pushed`, `slow` and `silent`, and its gauge is
 * `connections`.
 * @throws ConfigError if an option is invalid.
 */
export function pushGateway(options: PushGatewayOptions): Actor<PushGatewayState, PushGatewayProtocol> {
  checkOptions(options, OPTIONS, 'pushGateway');
  const behaviour = new GatewayBehaviour(options);
  return defineModel<PushGatewayState, PushGatewayProtocol>({
    role: options.role ?? 'gateway',
    init: () => ({ tail: noMessages(), follows: false, connections: new Map(), handshakes: 0, draining: false }),
    start(_state, ctx) {
      ctx.spawn(behaviour.follow(ctx));
      if (options.directory !== undefined) ctx.spawn(behaviour.report(options.directory, ctx));
    },
    on: {
      heard({ connections }, { device, attempt, position }, ctx) {
        const connection = connections.get(named(device, attempt));
        if (connection === undefined) return;
        connection.unheard = connection.unheard.filter((one) => one > position);
        connection.heardAt = ctx.clock.monotonic;
        if (connection.isFull !== true) return;
        delete connection.isFull;
        ctx.signal(named(device, attempt));
      },
      close({ connections }, { device, attempt }, ctx) {
        const key = named(device, attempt);
        const connection = connections.get(key);
        if (connection === undefined) return;
        Object.assign(connection, { endsAt: 0, why: 'closed' });
        ctx.signal(key);
      },
      drain(state, { over }, ctx) {
        state.draining = true;
        const now = ctx.clock.monotonic;
        let i = 0;
        for (const connection of state.connections.values())
          Object.assign(connection, {
            endsAt: now + Math.round((over * ++i) / state.connections.size),
            why: 'drained',
          });
        for (const key of state.connections.keys()) ctx.signal(key);
        return {};
      },
      present: ({ connections }, { channel }) =>
        [...connections.values()].filter((one) => isOn(one.channel, channel)).map(({ device }) => device.id),
    },
    flows: {
      open: (request, ctx) => behaviour.open(request, ctx),
      *poll(request, ctx) {
        ctx.count('polls');
        if (!ctx.state.follows) throw reject('starting');
        return yield* waitForMessages(request, ctx, ({ tail }, after) => since(tail, after, request.channel));
      },
    },
  });
}

function noteReplaced(device: string, channels: Channels, ctx: GatewayContext): void {
  for (const name of [channels].flat()) {
    const older = [...ctx.state.connections.values()].findLast(({ channel }) => isOn(channel, name))?.device.id;
    if (older !== undefined && older !== device)
      ctx.note(`sends ${name} only to its newest connection: ${device} replaces ${older}, which stays connected`);
  }
}

/** The behaviour of a gateway. It holds only configuration and no mutable state. */
class GatewayBehaviour {
  private readonly feed: NodeRef<PollProtocol>;
  private readonly handshake: Sampler;
  private readonly admits: number;
  private readonly buffer: number;
  private readonly remembers: number;
  private readonly pingInterval: Micros;
  private readonly pingTimeout: Micros;
  private readonly directory: NodeRef<ConnectionDirectoryProtocol> | undefined;
  private readonly reports: Micros;
  private readonly sendsTo: 'all' | 'newest';

  constructor({
    feed,
    handshake = ms(1),
    maxHandshakes: admits = Infinity,
    buffer = 100,
    historySize: remembers = 1_000,
    ...rest
  }: PushGatewayOptions) {
    this.feed = feed;
    this.handshake = compile(handshake, 'pushGateway.handshake');
    this.admits = wholeNumber(admits, 'pushGateway.maxHandshakes', { max: Infinity });
    this.buffer = wholeNumber(buffer, 'pushGateway.buffer');
    this.remembers = wholeNumber(remembers, 'pushGateway.historySize');
    this.pingInterval = parsePeriod(rest.pingInterval ?? s(25), 'pushGateway.pingInterval');
    this.pingTimeout = parsePeriod(rest.pingTimeout ?? s(20), 'pushGateway.pingTimeout');
    this.directory = rest.directory;
    this.reports = parsePeriod(rest.reportInterval ?? s(3), 'pushGateway.reportInterval');
    this.sendsTo = oneOf(rest.sendsTo ?? 'all', ['all', 'newest'], 'pushGateway.sendsTo');
  }

  /** Returns the subscribed channels whose messages this connection receives. */
  private channelsOf(key: string, channel: Channels, { connections }: PushGatewayState): Channels {
    if (this.sendsTo === 'all') return channel;
    return [channel]
      .flat()
      .filter((name) => [...connections].findLast(([, one]) => isOn(one.channel, name))?.[0] === key);
  }

  /** Reports all connections periodically, because the directory's entries expire. */
  *report(directory: NodeRef<ConnectionDirectoryProtocol>, ctx: GatewayContext): Flow {
    for (;;) {
      yield* ctx.sleep(this.reports);
      const connections = [...ctx.state.connections].map(([key, { device, channel }]) => ({
        device: device.id,
        attempt: attemptIn(key),
        channel: copyOf(channel),
      }));
      ctx.send(directory, 'holds', { gateway: ctx.self, connections });
    }
  }

  /** Follows the feed by long polling. On startup, the gateway fetches the feed's whole history. */
  *follow(ctx: GatewayContext): Flow {
    for (;;) {
      const after = ctx.state.tail.last;
      const hold = ctx.state.follows ? s(1) : 0;
      try {
        const { messages, position, anew } = yield* ctx.call(
          this.feed,
          'poll',
          { after, hold },
          { timeout: hold + ms(500) },
        );
        ctx.update((state) => {
          if (anew) state.tail = noMessages();
          for (const message of messages) addTo(state.tail, { ...message }, this.remembers);
          state.tail.last = position;
          state.follows = true;
        });
        if (messages.length === 0) continue;
        // Long polls share one signal. Each connection has its own, so that closing it wakes no others.
        ctx.signal('message');
        for (const key of ctx.state.connections.keys()) ctx.signal(key);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        yield* ctx.sleep(ms(50));
      }
    }
  }

  *open(request: OpenRequest, ctx: GatewayContext): Flow<Closed> {
    const { device, attempt, channel, after } = request;
    const { draining, follows, handshakes } = ctx.state;
    if (draining || !follows || handshakes >= this.admits) {
      ctx.count('refused');
      throw reject(draining ? 'drained' : 'busy');
    }
    ctx.count('handshakes');
    ctx.update((state) => state.handshakes++);
    yield* ctx.work(this.handshake.sample(ctx.random));
    const key = named(device.id, attempt);
    if (this.sendsTo === 'newest') noteReplaced(device.id, channel, ctx);
    ctx.update((state) => {
      state.handshakes--;
      const now = ctx.clock.monotonic;
      const sent = after ?? state.tail.last;
      const to = { id: device.id, index: device.index };
      state.connections.set(key, {
        device: to,
        channel: copyOf(channel),
        sent,
        unheard: [],
        heardAt: now,
        endsAt: NEVER,
        why: 'closed',
      });
    });
    ctx.gauge('connections', ctx.state.connections.size);
    const { directory } = this;
    const held = { device: device.id, attempt, channel };
    if (directory !== undefined) ctx.send(directory, 'holds', { gateway: ctx.self, connections: [held] });
    const why = yield* this.serve(request, key, ctx);
    ctx.update(({ connections }) => connections.delete(key));
    ctx.gauge('connections', ctx.state.connections.size);
    if (directory !== undefined) ctx.send(directory, 'gone', { gateway: ctx.self, device: device.id, attempt });
    return { why };
  }

  private *serve(
    { device, attempt, channel, answers }: OpenRequest,
    key: string,
    ctx: GatewayContext,
  ): Flow<Closed['why']> {
    let quietSince = -this.pingInterval;
    let catchesUp = true;
    // Each event starts where the previous one ended, even if other channels' messages were skipped. Otherwise the
    // device would wait for the gap.
    let reported = (ctx.state.connections.get(key) as Connection).sent;
    for (;;) {
      const { connections, tail } = ctx.state;
      const { sent, unheard, heardAt, endsAt, why } = connections.get(key) as Connection;
      const now = ctx.clock.monotonic;
      if (now >= endsAt) return why;
      const news = since(tail, sent, this.channelsOf(key, channel, ctx.state));
      if (news.anew) return 'anew';
      const capacity = answers ? this.buffer - unheard.length : Infinity;
      const isFull = news.messages.length > capacity;
      catchesUp &&= isFull;
      if (isFull && !catchesUp) {
        ctx.count('slow');
        return 'slow';
      }
      if (answers && now >= heardAt + this.pingInterval + this.pingTimeout) {
        ctx.count('silent');
        return 'silent';
      }
      const messages = isFull ? news.messages.slice(0, capacity) : news.messages;
      const position = isFull ? (messages.at(-1)?.position ?? sent) : news.position;
      if (messages.length > 0 || now >= quietSince + this.pingInterval) {
        ctx.count('pushed', messages.length);
        ctx.send(device, 'event', { attempt, messages, after: reported, position });
        reported = position;
        quietSince = now;
      }
      ctx.update((state) => {
        const connection = state.connections.get(key) as Connection;
        connection.sent = position;
        if (isFull) connection.isFull = true;
        if (answers) connection.unheard.push(...messages.map((message) => message.position));
      });
      yield* signalWithin(key, Math.max(1, Math.min(endsAt, quietSince + this.pingInterval) - now), ctx);
    }
  }
}
