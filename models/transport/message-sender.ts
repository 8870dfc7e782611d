/**
 * An application that sends numbered messages over a stream or as datagrams. Each is recorded as a `publish` operation,
 * which completes when the message is handed to the transport. Neither transport reports delivery.
 *
 * After a connection reset, the sender opens a new connection and numbers from 1 again. In-flight messages may or may
 * not have arrived. An application must resolve that itself, by querying the receiver or by resending with
 * deduplication. Datagrams are numbered continuously, and the sender never learns that the receiver is down.
 */
import {
  checkOptions,
  defineModel,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { messageName, type MessageProtocol, type MessageRef } from './message-protocol.ts';
import { StreamHost, type HasStreams, type StreamEvent } from './stream-host.ts';
import type { StreamOptions } from './stream-state.ts';

export interface MessageSenderOptions {
  /** The node that receives the messages. */
  readonly to: MessageRef;
  /** Whether messages are sent over a reliable stream or as datagrams. */
  readonly transport: 'stream' | 'datagram';
  /**
   * The interval between sends. It must be above 0.
   * @defaultValue `'10ms'`
   */
  readonly every?: Duration;
  /**
   * The number of messages per send, at least 1.
   * @defaultValue `1`
   */
  readonly burst?: number;
  /**
   * The maximum number of messages in the stream's send buffer, at least 1. The sender is blocked while the buffer is
   * full.
   * @defaultValue `1000`
   */
  readonly backlog?: number;
  /**
   * The time at which the sender stops.
   * @defaultValue It never stops.
   */
  readonly until?: Duration;
  /** The options of the stream, if `transport` is `stream`. */
  readonly stream?: StreamOptions;
}

const MESSAGE_SENDER_OPTIONS: OptionFields<MessageSenderOptions> = {
  to: 'the node of a receiver',
  transport: '"stream" or "datagram"',
  every: true,
  burst: true,
  backlog: true,
  until: true,
  stream: true,
};

export interface MessageSenderState extends HasStreams {
  /** The key of the current connection, or '' if there is none. */
  key: string;
  session: number;
  /** The number of the latest message in the session. */
  number: number;
  resets: number;
}

type SenderContext = Context<MessageSenderState>;

/**
 * Creates a sender of numbered messages over a stream, which applies backpressure, or as datagrams. Its counters are
 * `messages`, `resets` and `blocked`.
 * @throws ConfigError if an option is invalid.
 */
export function messageSender(options: MessageSenderOptions): Actor<MessageSenderState, MessageProtocol> {
  checkOptions(options, MESSAGE_SENDER_OPTIONS, 'messageSender');
  const { to, transport, burst = 1, backlog = 1000 } = options;
  const every = parsePeriod(options.every ?? '10ms', 'messageSender.every');
  for (const [field, value] of Object.entries({ burst, backlog })) wholeNumber(value, `messageSender.${field}`);
  oneOf(transport, ['stream', 'datagram'], 'messageSender.transport');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'messageSender.until');
  const host = new StreamHost<MessageSenderState>(options.stream);

  const send = (state: MessageSenderState, ctx: SenderContext): void => {
    if (transport === 'stream' && (state.streams.get(state.key)?.buffer.length ?? 0) >= backlog) {
      ctx.count('blocked');
      return;
    }
    state.number++;
    const message = { session: state.session, number: state.number };
    const operation = ctx.invoked({ f: 'publish', key: to.id, input: messageName(ctx.self.id, message) });
    if (transport === 'stream') host.write(state, state.key, message, ctx);
    else ctx.send(to, 'datagram', { ...message, from: ctx.self as MessageRef }, { sizeBytes: 1500 });
    ctx.completed(operation, 'ok');
    ctx.count('messages');
  };
  const reopen = (state: MessageSenderState, ctx: SenderContext): void => {
    state.key = host.connect(state, to, ctx);
    state.session = state.streams.get(state.key)?.connection ?? 0;
    state.number = 0;
  };
  const handleEvents = (state: MessageSenderState, events: readonly StreamEvent[], ctx: SenderContext): void => {
    for (const { kind, key } of events) {
      if (kind !== 'reset' || key !== state.key) continue;
      state.key = '';
      state.resets++;
      ctx.count('resets');
    }
  };
  return defineModel<MessageSenderState, MessageProtocol>({
    role: 'sender',
    init: (ctx) => ({ streams: new Map(), key: '', session: ctx.random.uint32(), number: 0, resets: 0 }),
    start(_state, ctx) {
      ctx.setTimer('send', every);
    },
    on: {
      segment: (state, { from, segment }, ctx) => handleEvents(state, host.received(state, from, segment, ctx), ctx),
      datagram: () => undefined,
    },
    timers: {
      send(state, ctx) {
        if (ctx.clock.monotonic >= until) return;
        ctx.setTimer('send', every);
        if (transport === 'stream' && state.key === '') reopen(state, ctx);
        for (let i = 0; i < burst; i++) send(state, ctx);
      },
      stream: (state, ctx) => handleEvents(state, host.due(state, ctx), ctx),
    },
    phase: ({ key, streams }) => streams.get(key)?.phase ?? 'unconnected',
  });
}
