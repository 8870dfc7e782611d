/**
 * A client device that receives the messages of its channel in real time.
 *
 * The option `by` selects one of four transports. `polling` sends a request at a fixed interval. `long-polling` sends a
 * request that the server holds until there is a message or `hold` has passed. `events` uses server-sent events, and
 * reconnects after the constant delay `reconnect.first`. `websocket` also acknowledges messages, so that the server can
 * detect a slow consumer.
 *
 * The device sends its last position and resumes from there. With `resumes: false`, it receives only messages that
 * arrive while it is connected and never learns of the others. Its idle timeout should be the ping interval plus the
 * ping timeout. With Socket.IO's defaults, a dead connection is detected after 20 to 45 s. A crash loses the received
 * messages, unless the device is `durable`. It then resumes from the position on its disk, and receives later messages
 * again.
 */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  defineModel,
  hours,
  oneOf,
  parseDuration,
  parsePeriod,
  s,
  checkFraction,
  type Actor,
  type Context,
  type DiskView,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { numberedFile } from '../storage/numbered-log.ts';
import type { Channels } from './live-messages.ts';
import type { DeviceProtocol, LiveEvent, PushGatewayProtocol } from './push-gateway.ts';
import { Receipts, type ReceiptOptions } from './receipts.ts';

const WAYS = ['polling', 'long-polling', 'events', 'websocket'] as const;

export interface ReconnectOptions {
  /**
   * The delay before the first reconnection attempt.
   * @defaultValue `'1s'`, or `'3s'` for `events`.
   */
  readonly first?: Duration;
  /**
   * The upper limit of the delay, which doubles after each failed attempt.
   * @defaultValue `'5s'`, or `first` for `events`.
   */
  readonly max?: Duration;
  /**
   * The jitter, from 0 to 1: each delay varies by up to this fraction in either direction.
   * @defaultValue `0.5`, or `0` for `events`.
   */
  readonly spread?: number;
}

export interface DeviceOptions {
  /** The gateways to connect to. After a failure, the device tries the next one. */
  readonly gateways: readonly NodeRef<PushGatewayProtocol>[];
  /** The channel or channels to subscribe to. */
  readonly channel: Channels;
  /**
   * The transport: polling, long polling, server-sent events or a WebSocket.
   * @defaultValue `'websocket'`
   */
  readonly by?: (typeof WAYS)[number];
  /**
   * Whether the device resumes from its last position after reconnecting. If false, it misses messages sent while it
   * was disconnected.
   * @defaultValue `true`
   */
  readonly resumes?: boolean;
  /**
   * Where a device without a position starts: at the channel's `first` message or at the `next` new one.
   * @defaultValue `'next'`
   */
  readonly begins?: 'first' | 'next';
  /**
   * Whether the device stores received messages and its position on disk, so that they survive a crash.
   * @defaultValue `false`
   */
  readonly durable?: boolean;
  /**
   * The delivery or read receipts that the device sends for received messages.
   * @defaultValue None.
   */
  readonly receipts?: readonly ReceiptOptions[];
  /**
   * The pause between a response and the next poll.
   * @defaultValue `'5s'` for polling, `0` for long polling.
   */
  readonly pollInterval?: Duration;
  /**
   * The maximum time for which the server may hold a long poll.
   * @defaultValue `'30s'`
   */
  readonly hold?: Duration;
  /**
   * The maximum time to establish a connection. It must be above 0.
   * @defaultValue `'20s'`
   */
  readonly connectTimeout?: Duration;
  /**
   * The idle timeout: the device reconnects after this long without a message or ping. It must be above 0.
   * @defaultValue `'45s'`
   */
  readonly idleTimeout?: Duration;
  /** The backoff between reconnection attempts. */
  readonly reconnect?: ReconnectOptions;
  /**
   * The device first connects at a random time within this period after it boots.
   * @defaultValue `0`
   */
  readonly startsWithin?: Duration;
  /**
   * The time after boot at which the device disconnects permanently. It must be above 0.
   * @defaultValue It stays connected.
   */
  readonly staysFor?: Duration;
  /**
   * The CPU time to process one message.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
  /**
   * The role of the node.
   * @defaultValue `'device'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<DeviceOptions> = {
  gateways: 'a list of gateways',
  channel: 'the name of a channel',
  by: true,
  resumes: true,
  begins: true,
  durable: true,
  receipts: true,
  pollInterval: true,
  hold: true,
  connectTimeout: true,
  idleTimeout: true,
  reconnect: true,
  startsWithin: true,
  staysFor: true,
  serviceTime: true,
  role: true,
};
const RECONNECT: OptionFields<ReconnectOptions> = { first: true, max: true, spread: true };

export interface DeviceState {
  /** The IDs of the received messages, in order. */
  heard: string[];
  /** The events that have arrived and are waiting to be processed. */
  inbox: LiveEvent[];
  /** The position of the last received message, or undefined if there is none yet. */
  position: number | undefined;
  /** The number of the latest connection attempt. */
  attempt: number;
  isConnected: boolean;
  /** The index of the gateway in use. */
  gateway: number;
  /** The number of consecutive failed connection attempts. */
  failures: number;
  /** The time of the last event from the gateway. */
  heardAt: Micros;
  /** The number of records on disk, if the device is durable. */
  kept?: number;
}

/** One batch of received messages on disk. */
interface HeardRecord {
  /** The record's position in the log. Records after a gap are ignored. */
  readonly n: number;
  readonly heard: readonly string[];
  readonly position: number;
}

const LOG = numberedFile<HeardRecord>('heard');

type DeviceContext = Context<DeviceState>;

/**
 * Creates a client device that receives messages by polling, long polling, server-sent events or WebSocket, and
 * reconnects with backoff. Its counters are `messages`, `polls`, `connections`, `reconnects` and `anew` (resyncs after
 * missed messages).
 * @throws ConfigError if an option is invalid.
 */
export function device(options: DeviceOptions): Actor<DeviceState, DeviceProtocol> {
  checkOptions(options, OPTIONS, 'device');
  const behaviour = new DeviceBehaviour(options);
  return defineModel<DeviceState, DeviceProtocol>({
    role: options.role ?? 'device',
    init: (ctx) => behaviour.initial(ctx, 0),
    recover: (disk, ctx) => behaviour.recovered(disk, ctx),
    start(state, ctx) {
      if (state.kept !== undefined) LOG.cut(ctx.disk, state.kept);
      ctx.spawn(behaviour.staysFor === undefined ? behaviour.listens(ctx) : behaviour.leaves(behaviour.staysFor, ctx));
      ctx.spawn(behaviour.reads(ctx));
      for (const receipts of behaviour.receipts) ctx.spawn(receipts.send(ctx));
    },
    on: {
      event(state, event, ctx) {
        if (event.attempt !== state.attempt) return;
        Object.assign(state, { isConnected: true, failures: 0, heardAt: ctx.clock.monotonic });
        state.inbox.push(copyOf(event));
        ctx.signal('event');
      },
    },
    phase: ({ isConnected }) => (isConnected ? 'connected' : 'away'),
  });
}

/** The behaviour of a device. It holds only configuration and no mutable state. */
class DeviceBehaviour {
  readonly receipts: readonly Receipts[];
  private readonly options: DeviceOptions;
  private readonly by: (typeof WAYS)[number];
  private readonly pollInterval: Micros;
  private readonly hold: Micros;
  private readonly connectTimeout: Micros;
  private readonly silence: Micros;
  private readonly first: Micros;
  private readonly most: Micros;
  private readonly spread: number;
  private readonly startsWithin: Micros;
  readonly staysFor: Micros | undefined;
  private readonly service: Sampler | undefined;

  constructor(options: DeviceOptions) {
    const { by = 'websocket', serviceTime: service } = options;
    this.options = options;
    this.by = oneOf(by, WAYS, 'device.by');
    oneOf(options.begins ?? 'next', ['first', 'next'], 'device.begins');
    this.receipts = (options.receipts ?? []).map((one, i) => new Receipts(one, `device.receipts[${i}]`));
    this.pollInterval = parseDuration(options.pollInterval ?? (by === 'polling' ? s(5) : 0), 'device.pollInterval');
    this.hold = by === 'polling' ? 0 : parsePeriod(options.hold ?? s(30), 'device.hold');
    this.connectTimeout = parsePeriod(options.connectTimeout ?? s(20), 'device.connectTimeout');
    this.silence = parsePeriod(options.idleTimeout ?? s(45), 'device.idleTimeout');
    const reconnect = checkOptions(options.reconnect ?? {}, RECONNECT, 'device.reconnect');
    this.first = parseDuration(reconnect.first ?? (by === 'events' ? s(3) : s(1)), 'device.reconnect.first');
    this.most = parseDuration(reconnect.max ?? (by === 'events' ? this.first : s(5)), 'device.reconnect.max');
    this.spread = checkFraction(reconnect.spread ?? (by === 'events' ? 0 : 0.5), 'device.reconnect.spread');
    this.startsWithin = parseDuration(options.startsWithin ?? 0, 'device.startsWithin');
    this.staysFor = options.staysFor === undefined ? undefined : parsePeriod(options.staysFor, 'device.staysFor');
    this.service = service === undefined ? undefined : compile(service, 'device.serviceTime');
  }

  /** Listens for the given time, then disconnects. */
  *leaves(after: Micros, ctx: DeviceContext): Flow {
    yield* ctx.race([this.listens(ctx), ctx.sleep(after)]);
    const { gateway, attempt } = ctx.state;
    const to = this.options.gateways[gateway] as NodeRef<PushGatewayProtocol>;
    ctx.send(to, 'close', { device: ctx.self.id, attempt });
    // Advancing the attempt number discards events that are still in flight.
    ctx.update((state) => void Object.assign(state, { isConnected: false, attempt: attempt + 1 }));
  }

  initial({ self }: Pick<DeviceContext, 'self'>, attempt: number): DeviceState {
    const { gateways, begins, durable } = this.options;
    return {
      heard: [],
      inbox: [],
      position: begins === 'first' ? 0 : undefined,
      attempt,
      isConnected: false,
      gateway: self.index % gateways.length,
      failures: 0,
      heardAt: 0,
      ...(durable === true ? { kept: 0 } : {}),
    };
  }

  /**
   * Recovers after a crash. Gateways may still hold connections from before it, so new connections get different
   * attempt numbers.
   */
  recovered(disk: DiskView, ctx: DeviceContext): DeviceState {
    const state = this.initial(ctx, ctx.clock.monotonic);
    if (state.kept === undefined) return state;
    for (const { heard, position } of LOG.recovered(disk)) {
      state.heard.push(...heard);
      state.position = position;
      state.kept++;
    }
    return state;
  }

  *listens(ctx: DeviceContext): Flow {
    const isPolling = this.by === 'polling' || this.by === 'long-polling';
    if (this.startsWithin > 0) yield* ctx.sleep(ctx.random.int(this.startsWithin));
    for (;;) {
      const gateway = this.options.gateways[ctx.state.gateway] as NodeRef<PushGatewayProtocol>;
      try {
        if (isPolling) {
          yield* this.poll(gateway, ctx);
          yield* ctx.sleep(Math.max(1, this.pollInterval));
          continue;
        }
        yield* this.connect(gateway, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
      const failures = ctx.update((state) => {
        // Losing an established connection resets the backoff.
        state.failures = state.isConnected && !isPolling ? 0 : state.failures + 1;
        state.isConnected = false;
        state.gateway = (state.gateway + 1) % this.options.gateways.length;
        return state.failures;
      });
      ctx.count('reconnects');
      yield* ctx.sleep(this.wait(failures, ctx));
    }
  }

  /** Returns the reconnection delay as Socket.IO calculates it: double, add jitter, then cap. */
  private wait(failures: number, { random }: DeviceContext): Micros {
    let doubled = this.first;
    for (let i = 0; i < Math.min(failures, 20); i++) doubled *= 2;
    return Math.round(Math.min(this.most, doubled * (1 + this.spread * (2 * random.next() - 1))));
  }

  private after({ state }: DeviceContext): { readonly after?: number } {
    return this.options.resumes === false || state.position === undefined ? {} : { after: state.position };
  }

  private *poll(gateway: NodeRef<PushGatewayProtocol>, ctx: DeviceContext): Flow {
    const { channel } = this.options;
    ctx.count('polls');
    const request = { channel, hold: this.hold, ...this.after(ctx) };
    const answer = yield* ctx.call(gateway, 'poll', request, { timeout: this.hold + this.connectTimeout });
    if (answer.anew) ctx.count('anew');
    const { position } = ctx.state;
    const [first] = answer.messages;
    if (request.after === undefined && position !== undefined && first !== undefined && first.position > position + 1)
      ctx.note(`polled without a cursor: it had position ${position}, and ${first.id} has ${first.position}`);
    ctx.update((state) => void Object.assign(state, { isConnected: true, failures: 0 }));
    yield* this.receive({ ...answer, after: request.after ?? 0, attempt: ctx.state.attempt }, ctx);
  }

  /** Opens a connection and waits until it ends. The attempt counts as failed if no event arrived on it. */
  private *connect(gateway: NodeRef<PushGatewayProtocol>, ctx: DeviceContext): Flow {
    const { channel } = this.options;
    ctx.count('connections');
    const from = ctx.clock.monotonic;
    const attempt = ctx.update((state) => {
      state.heardAt = from;
      if (this.options.resumes === false) state.position = undefined;
      return ++state.attempt;
    });
    const device = ctx.self as NodeRef<DeviceProtocol>;
    const request = { device, attempt, channel, answers: this.by === 'websocket', ...this.after(ctx) };
    const open = ctx.call(gateway, 'open', request, { timeout: hours(24 * 365) });
    const { why } = yield* ctx.race([open, this.untilSilent(ctx)]);
    if (why === 'silent') ctx.send(gateway, 'close', { device: device.id, attempt });
    if (why === 'anew') {
      ctx.count('anew');
      ctx.update((state) => (state.position = undefined));
    }
  }

  private *untilSilent(ctx: DeviceContext): Flow<{ readonly why: string }> {
    for (;;) {
      const { heardAt, isConnected } = ctx.state;
      const left = heardAt + (isConnected ? this.silence : this.connectTimeout) - ctx.clock.monotonic;
      if (left <= 0) return { why: 'silent' };
      yield* ctx.sleep(left);
    }
  }

  /** Processes events one at a time, in order. */
  *reads(ctx: DeviceContext): Flow {
    for (;;) {
      const event = ctx.update(({ inbox, position, attempt }) => {
        // An event waits for its predecessors, unless it belongs to a closed connection.
        const next = inbox.findIndex((one) => one.attempt !== attempt || one.after <= (position ?? one.after));
        return next < 0 ? undefined : copyOf(inbox.splice(next, 1)[0]);
      });
      if (event === undefined) yield* signalWithin('event', s(3_600), ctx);
      else yield* this.receive(event, ctx);
    }
  }

  private *receive({ messages, position, attempt }: LiveEvent, ctx: DeviceContext): Flow {
    const { service } = this;
    if (service !== undefined) for (const _message of messages) yield* ctx.work(service.sample(ctx.random));
    // The device may have reconnected in the meantime, in which case it receives these messages again.
    if (attempt !== ctx.state.attempt) return;
    const news = messages.filter((message) => message.position > (ctx.state.position ?? 0));
    const heard = news.map(({ id }) => id);
    ctx.update((state) => {
      state.heard.push(...heard);
      state.position = Math.max(position, state.position ?? 0);
    });
    ctx.count('messages', news.length);
    if (news.length > 0) {
      if (this.receipts.length > 0) ctx.signal('heard');
      if (ctx.state.kept !== undefined) yield* this.keep(heard, ctx);
    }
    const gateway = this.options.gateways[ctx.state.gateway] as NodeRef<PushGatewayProtocol>;
    if (this.by === 'websocket') ctx.send(gateway, 'heard', { device: ctx.self.id, attempt, position });
  }

  /**
   * Stores received messages. A failed write leaves a gap, so after a crash the device receives that batch and all
   * later ones again.
   */
  private *keep(heard: readonly string[], ctx: DeviceContext): Flow {
    const n = ctx.update((state) => (state.kept = (state.kept ?? 0) + 1)) - 1;
    try {
      LOG.append(ctx.disk, { n, heard, position: ctx.state.position as number });
      yield* ctx.disk.fsync();
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  }
}
