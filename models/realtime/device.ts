/**
 * A device that wants to hear of everything on its channel at once. Four ways, by `by`:
 *
 * - `polling`: asks every so often;
 * - `long-polling`: asks, and is answered when there is something, or after `hold`;
 * - `events`: one connection on which the server talks (server-sent events); it comes back after `reconnect.first`, always the same;
 * - `websocket`: the same, and the device says what it has heard, so that the server can tell a slow one.
 *
 * It says up to where it has heard, and goes on from there. Without `resumes` it gets what comes while it listens, and never learns of the rest. The longest
 * silence that it bears is a ping's interval and time limit: a dead connection is noticed after 20 to 45 s with Socket.IO's defaults.
 *
 * What it has heard is lost in a crash, unless it `keeps` it: then it goes on from what is on its disk, and hears again what is not.
 */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  defineActor,
  hours,
  oneOf,
  parseDuration,
  parsePeriod,
  s,
  checkFraction,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  DiskView,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Sampler,
} from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { numberedFile } from '../storage/numbered-log.ts';
import type { Channels } from './live-messages.ts';
import type { DeviceProtocol, LiveEvent, PushGatewayProtocol } from './push-gateway.ts';
import { Receipts, type ReceiptOptions } from './receipts.ts';

const WAYS = ['polling', 'long-polling', 'events', 'websocket'] as const;

export interface ReconnectOptions {
  /** The first wait. Default 1 s; 3 s for `events`. */
  readonly first?: Duration;
  /** Waits double up to this. Default 5 s. */
  readonly most?: Duration;
  /** Each wait is longer or shorter by up to this share of itself, 0…1. Default 0.5. */
  readonly spread?: number;
}

export interface DeviceOptions {
  /** Tried one after the other. */
  readonly gateways: readonly NodeRef<PushGatewayProtocol>[];
  /** The name of one, or of several. */
  readonly channel: Channels;
  /** Default `websocket`. */
  readonly by?: (typeof WAYS)[number];
  /** Default true. */
  readonly resumes?: boolean;
  /** The first message that it wants when it has heard none. Default `next`. */
  readonly begins?: 'first' | 'next';
  /** What it has heard is on its disk. Default false. */
  readonly keeps?: boolean;
  /** What it tells of the messages that it has heard. Default nothing. */
  readonly receipts?: readonly ReceiptOptions[];
  /** Between an answer and the next question. Default 0 for long polling, 5 s for polling. */
  readonly pollInterval?: Duration;
  /** How long a long poll may wait. Default 30 s. */
  readonly hold?: Duration;
  /** How long a connection may take to be there, above 0. Default 20 s. */
  readonly connectTimeout?: Duration;
  /** The longest silence, above 0. Default 45 s. */
  readonly silence?: Duration;
  readonly reconnect?: ReconnectOptions;
  /** It begins at any moment of this span after its boot. Default 0: at once. */
  readonly startsWithin?: Duration;
  /** It hangs up so long after its boot, above 0, and is away from then on. Default: it stays. */
  readonly staysFor?: Duration;
  /** CPU work of a message. Default none. */
  readonly service?: Distribution;
  /** Default `device`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<DeviceOptions> = {
  gateways: 'a list of gateways',
  channel: 'the name of a channel',
  by: true,
  resumes: true,
  begins: true,
  keeps: true,
  receipts: true,
  pollInterval: true,
  hold: true,
  connectTimeout: true,
  silence: true,
  reconnect: true,
  startsWithin: true,
  staysFor: true,
  service: true,
  role: true,
};
const RECONNECT: OptionFields<ReconnectOptions> = { first: true, most: true, spread: true };

export interface DeviceState {
  /** Names of the messages that it has heard, in their order. */
  heard: string[];
  /** What has come and waits for its turn. */
  inbox: LiveEvent[];
  /** Up to where it has heard; undefined: nowhere yet. */
  position: number | undefined;
  /** Of its connections: the last one. */
  attempt: number;
  isConnected: boolean;
  /** Index of the gateway that it turns to. */
  gateway: number;
  /** Connections in a row that have come to nothing. */
  failures: number;
  /** When the last word came. */
  heardAt: Micros;
  /** Records on its disk, if it keeps any. */
  kept?: number;
}

/** What was heard at once. */
interface HeardRecord {
  /** Place in the log: behind a gap nothing can be trusted. */
  readonly n: number;
  readonly heard: readonly string[];
  readonly position: number;
}

const LOG = numberedFile<HeardRecord>('heard');

type DeviceContext = Context<DeviceState>;

/** The actor. Counters: messages, polls, connections, reconnects, anew. Throws ConfigError. */
export function device(options: DeviceOptions): Actor<DeviceState, DeviceProtocol> {
  checkOptions(options, OPTIONS, 'device');
  const ear = new Ear(options);
  return defineActor<DeviceState, DeviceProtocol>({
    role: options.role ?? 'device',
    init: (ctx) => ear.initial(ctx, 0),
    recover: (disk, ctx) => ear.recovered(disk, ctx),
    start(state, ctx) {
      if (state.kept !== undefined) LOG.cut(ctx.disk, state.kept);
      ctx.spawn(ear.staysFor === undefined ? ear.listens(ctx) : ear.leaves(ear.staysFor, ctx));
      ctx.spawn(ear.reads(ctx));
      for (const receipts of ear.receipts) ctx.spawn(receipts.send(ctx));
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

/** Holds options only. */
class Ear {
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
    const { by = 'websocket', reconnect = {}, service } = options;
    this.options = options;
    this.by = oneOf(by, WAYS, 'device.by');
    oneOf(options.begins ?? 'next', ['first', 'next'], 'device.begins');
    this.receipts = (options.receipts ?? []).map((one, i) => new Receipts(one, `device.receipts[${i}]`));
    this.pollInterval = parseDuration(options.pollInterval ?? (by === 'polling' ? s(5) : 0), 'device.pollInterval');
    this.hold = by === 'polling' ? 0 : parsePeriod(options.hold ?? s(30), 'device.hold');
    this.connectTimeout = parsePeriod(options.connectTimeout ?? s(20), 'device.connectTimeout');
    this.silence = parsePeriod(options.silence ?? s(45), 'device.silence');
    checkOptions(reconnect, RECONNECT, 'device.reconnect');
    this.first = parseDuration(reconnect.first ?? (by === 'events' ? s(3) : s(1)), 'device.reconnect.first');
    this.most = parseDuration(reconnect.most ?? (by === 'events' ? this.first : s(5)), 'device.reconnect.most');
    this.spread = checkFraction(reconnect.spread ?? (by === 'events' ? 0 : 0.5), 'device.reconnect.spread');
    this.startsWithin = parseDuration(options.startsWithin ?? 0, 'device.startsWithin');
    this.staysFor = options.staysFor === undefined ? undefined : parsePeriod(options.staysFor, 'device.staysFor');
    this.service = service === undefined ? undefined : compile(service, 'device.service');
  }

  /** Listens for so long, and hangs up. */
  *leaves(after: Micros, ctx: DeviceContext): Flow {
    yield* ctx.race([this.listens(ctx), ctx.sleep(after)]);
    const { gateway, attempt } = ctx.state;
    const to = this.options.gateways[gateway] as NodeRef<PushGatewayProtocol>;
    ctx.send(to, 'close', { device: ctx.self.id, attempt });
    // What is still under way is for nobody.
    ctx.update((state) => void Object.assign(state, { isConnected: false, attempt: attempt + 1 }));
  }

  initial({ self }: Pick<DeviceContext, 'self'>, attempt: number): DeviceState {
    const { gateways, begins, keeps } = this.options;
    return {
      heard: [],
      inbox: [],
      position: begins === 'first' ? 0 : undefined,
      attempt,
      isConnected: false,
      gateway: self.index % gateways.length,
      failures: 0,
      heardAt: 0,
      ...(keeps === true ? { kept: 0 } : {}),
    };
  }

  /** Gateways may still hold connections of its former life: theirs have other numbers. */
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
        // One that was there is lost; the next one is the first attempt.
        state.failures = state.isConnected && !isPolling ? 0 : state.failures + 1;
        state.isConnected = false;
        state.gateway = (state.gateway + 1) % this.options.gateways.length;
        return state.failures;
      });
      ctx.count('reconnects');
      yield* ctx.sleep(this.wait(failures, ctx));
    }
  }

  /** As Socket.IO reckons: doubled, spread, and then cut. */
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
    const answer = yield* ctx.call(gateway, 'poll', request, { deadline: this.hold + this.connectTimeout });
    if (answer.anew) ctx.count('anew');
    ctx.update((state) => void Object.assign(state, { isConnected: true, failures: 0 }));
    yield* this.hear({ ...answer, after: request.after ?? 0, attempt: ctx.state.attempt }, ctx);
  }

  /** Until the connection ends. It has come to nothing when nobody has said a word on it. */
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
    const open = ctx.call(gateway, 'open', request, { deadline: hours(24 * 365) });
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

  /** One event after the other. */
  *reads(ctx: DeviceContext): Flow {
    for (;;) {
      const event = ctx.update(({ inbox, position, attempt }) => {
        // Whatever lies before it is still to come, unless it is of a connection that has ended.
        const next = inbox.findIndex((one) => one.attempt !== attempt || one.after <= (position ?? one.after));
        return next < 0 ? undefined : copyOf(inbox.splice(next, 1)[0]);
      });
      if (event === undefined) yield* signalWithin('event', s(3_600), ctx);
      else yield* this.hear(event, ctx);
    }
  }

  private *hear({ messages, position, attempt }: LiveEvent, ctx: DeviceContext): Flow {
    const { service } = this;
    if (service !== undefined) for (const _message of messages) yield* ctx.work(service.sample(ctx.random));
    // It may have come back meanwhile, and hears the same again.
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

  /** What the disk does not take leaves a gap: after a crash the device hears it again, with everything behind it. */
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
