/**
 * Holds the connections of many devices, and sends them what is posted to their channels. It follows the feed, and remembers enough of it to go on where a device
 * has left off, on this gateway or on another; if it does not, it says so instead of leaving a hole.
 *
 * A connection costs a handshake, which is work. When all devices of a lost gateway come at once, those at the end of the queue give up before it is their turn, and
 * come again: the work is done for nobody, and the gateway is as lost as the first. `admits` refuses what would queue for too long, which costs nothing.
 *
 * Gateways and devices talk over connections: the links between them are streams. A device that hears too slowly loses its connection, not the gateway its memory; what it
 * has missed before it came is sent as fast as it hears. `drain` sends everybody away little by little.
 */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  defineActor,
  ms,
  NEVER,
  oneOf,
  parsePeriod,
  reject,
  s,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Sampler,
} from '../../sim/index.ts';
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
import { whenThereAre } from './polling.ts';

export interface DeviceProtocol {
  /** The first one says that the connection is there; one without messages is a ping. */
  event(payload: LiveEvent): void;
}

export interface LiveEvent {
  readonly attempt: number;
  readonly messages: readonly LiveMessage[];
  /** These are all messages of its channels behind `after` and up to `position`. A device that is slow may be told of them in another order. */
  readonly after: number;
  readonly position: number;
}

export interface OpenRequest {
  readonly device: NodeRef<DeviceProtocol>;
  /** Tells the connections of a device apart. */
  readonly attempt: number;
  readonly channel: Channels;
  /** Up to where the device has heard; absent: it wants what comes from now on. */
  readonly after?: number;
  /** It says what it has heard. Whoever does not is never found slow or silent. */
  readonly answers: boolean;
}

/** Why a connection has ended. */
export interface Closed {
  readonly why: 'anew' | 'closed' | 'drained' | 'silent' | 'slow';
}

export interface PushGatewayProtocol extends PollProtocol {
  /** Answered when the connection ends. Refused as `busy` and `drained`. */
  open(request: OpenRequest): Closed;
  heard(payload: { readonly device: string; readonly attempt: number; readonly position: number }): void;
  close(payload: { readonly device: string; readonly attempt: number }): void;
  /** Takes no connection any more, and ends those that it has, spread over a time. */
  drain(payload: { readonly over: Micros }): Record<never, never>;
  /** Devices that are connected here. */
  present(payload: { readonly channel: string }): readonly string[];
}

export interface PushGatewayOptions {
  readonly feed: NodeRef<PollProtocol>;
  /** CPU work of a handshake. Default constant 1 ms. */
  readonly handshake?: Distribution;
  /** Handshakes under way, at least 1: more are refused. Default: no limit. */
  readonly admits?: number;
  /** Messages that a device may be behind, at least 1. Default 100. */
  readonly buffer?: number;
  /** Messages of all channels that it can tell again, at least 1. Default 1,000. */
  readonly remembers?: number;
  /** A connection on which nothing is sent for so long gets a ping, above 0. Default 25 s, as in Socket.IO. */
  readonly pingInterval?: Duration;
  /** How long an answer to it may take, above 0. Default 20 s. */
  readonly pingTimeout?: Duration;
  /** It is told who is connected here. Default: nobody is. */
  readonly directory?: NodeRef<ConnectionDirectoryProtocol>;
  /** Between two reports of all connections to the directory, above 0. Default 3 s. */
  readonly reports?: Duration;
  /** `newest`: it knows one connection for each channel, and older ones get nothing but pings. Default `all`. */
  readonly sendsTo?: 'all' | 'newest';
  /** Default `gateway`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<PushGatewayOptions> = {
  feed: 'the node of a message feed',
  handshake: true,
  admits: true,
  buffer: true,
  remembers: true,
  pingInterval: true,
  pingTimeout: true,
  directory: true,
  reports: true,
  sendsTo: true,
  role: true,
};

interface Connection {
  readonly device: NodeRef<DeviceProtocol>;
  readonly channel: Channels;
  sent: number;
  /** Messages that were sent and not yet heard, by position. */
  unheard: number[];
  /** There is more to send than it may be behind. */
  isFull?: boolean;
  heardAt: Micros;
  /** It ends then. */
  endsAt: Micros;
  why: Closed['why'];
}

export interface PushGatewayState {
  tail: Tail;
  /** It knows the feed, and can serve. */
  follows: boolean;
  /** By device and attempt. */
  connections: Map<string, Connection>;
  handshakes: number;
  draining: boolean;
}

type GatewayContext = Context<PushGatewayState>;

const named = (device: string, attempt: number): string => `${device}/${attempt}`;
const attemptIn = (key: string): number => Number(key.slice(key.lastIndexOf('/') + 1));

/** The actor. Counters: handshakes, refused, polls, pushed, slow, silent. Gauge: connections. Throws ConfigError. */
export function pushGateway(options: PushGatewayOptions): Actor<PushGatewayState, PushGatewayProtocol> {
  checkOptions(options, OPTIONS, 'pushGateway');
  const desk = new GatewayDesk(options);
  return defineActor<PushGatewayState, PushGatewayProtocol>({
    role: options.role ?? 'gateway',
    init: () => ({ tail: noMessages(), follows: false, connections: new Map(), handshakes: 0, draining: false }),
    start(_state, ctx) {
      ctx.spawn(desk.follow(ctx));
      if (options.directory !== undefined) ctx.spawn(desk.report(options.directory, ctx));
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
      open: (request, ctx) => desk.open(request, ctx),
      *poll(request, ctx) {
        ctx.count('polls');
        if (!ctx.state.follows) throw reject('starting');
        return yield* whenThereAre(request, ctx, ({ tail }, after) => since(tail, after, request.channel));
      },
    },
  });
}

/** Holds options only. */
class GatewayDesk {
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
    admits = Infinity,
    buffer = 100,
    remembers = 1_000,
    ...rest
  }: PushGatewayOptions) {
    this.feed = feed;
    this.handshake = compile(handshake, 'pushGateway.handshake');
    this.admits = wholeNumber(admits, 'pushGateway.admits', { most: Infinity });
    this.buffer = wholeNumber(buffer, 'pushGateway.buffer');
    this.remembers = wholeNumber(remembers, 'pushGateway.remembers');
    this.pingInterval = parsePeriod(rest.pingInterval ?? s(25), 'pushGateway.pingInterval');
    this.pingTimeout = parsePeriod(rest.pingTimeout ?? s(20), 'pushGateway.pingTimeout');
    this.directory = rest.directory;
    this.reports = parsePeriod(rest.reports ?? s(3), 'pushGateway.reports');
    this.sendsTo = oneOf(rest.sendsTo ?? 'all', ['all', 'newest'], 'pushGateway.sendsTo');
  }

  /** Those of its channels whose messages a connection gets. */
  private channelsOf(key: string, channel: Channels, { connections }: PushGatewayState): Channels {
    if (this.sendsTo === 'all') return channel;
    return [channel]
      .flat()
      .filter((name) => [...connections].findLast(([, one]) => isOn(one.channel, name))?.[0] === key);
  }

  /** Again and again: what the directory has heard is over after a while. */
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

  /** By long polling. A gateway that starts asks for everything that the feed still has. */
  *follow(ctx: GatewayContext): Flow {
    for (;;) {
      const after = ctx.state.tail.last;
      const hold = ctx.state.follows ? s(1) : 0;
      try {
        const { messages, position, anew } = yield* ctx.call(
          this.feed,
          'poll',
          { after, hold },
          { deadline: hold + ms(500) },
        );
        ctx.update((state) => {
          if (anew) state.tail = noMessages();
          for (const message of messages) addTo(state.tail, { ...message }, this.remembers);
          state.tail.last = position;
          state.follows = true;
        });
        if (messages.length === 0) continue;
        // Who polls waits for any message; a connection has a signal of its own, so that its end wakes nobody else.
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
    // Messages of other channels go by untold: each event begins where the last one ended, or the device would wait for what lies between.
    let told = (ctx.state.connections.get(key) as Connection).sent;
    for (;;) {
      const { connections, tail } = ctx.state;
      const { sent, unheard, heardAt, endsAt, why } = connections.get(key) as Connection;
      const now = ctx.clock.monotonic;
      if (now >= endsAt) return why;
      const news = since(tail, sent, this.channelsOf(key, channel, ctx.state));
      if (news.anew) return 'anew';
      const room = answers ? this.buffer - unheard.length : Infinity;
      const isFull = news.messages.length > room;
      catchesUp &&= isFull;
      if (isFull && !catchesUp) {
        ctx.count('slow');
        return 'slow';
      }
      if (answers && now >= heardAt + this.pingInterval + this.pingTimeout) {
        ctx.count('silent');
        return 'silent';
      }
      const messages = isFull ? news.messages.slice(0, room) : news.messages;
      const position = isFull ? (messages.at(-1)?.position ?? sent) : news.position;
      if (messages.length > 0 || now >= quietSince + this.pingInterval) {
        ctx.count('pushed', messages.length);
        ctx.send(device, 'event', { attempt, messages, after: told, position });
        told = position;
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
