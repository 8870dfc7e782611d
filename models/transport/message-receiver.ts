/**
 * An application that receives numbered messages over streams or as datagrams. It expects consecutive numbers, as a
 * stream guarantees, and counts violations. Each message is recorded as a `process` operation.
 */
import {
  checkOptions,
  ConfigError,
  defineModel,
  type Actor,
  type Context,
  type OptionFields,
} from '../../sim/internal.ts';
import { messageName, type MessageProtocol, type NumberedMessage } from './message-protocol.ts';
import { StreamHost, type HasStreams } from './stream-host.ts';
import { readStreamOptions, type StreamOptions } from './stream-state.ts';

export interface MessageReceiverState extends HasStreams {
  /** The highest number received in each session. */
  latest: Map<string, number>;
  received: number;
  /** The number of messages that arrived while earlier ones were missing. */
  gaps: number;
  /** The number of duplicate or reordered messages, whose number was not above the highest received. */
  stale: number;
}

type ReceiverContext = Context<MessageReceiverState>;

interface MessageReceiverOptions {
  /** The options of incoming streams. `receiveBuffer` is not supported. */
  readonly stream?: StreamOptions;
}

const MESSAGE_RECEIVER_OPTIONS: OptionFields<MessageReceiverOptions> = { stream: true };

/**
 * Creates a receiver of numbered messages that detects loss, duplication and reordering. Its counters are `received`,
 * `gaps` and `stale`.
 * @throws ConfigError if an option is invalid.
 */
export function messageReceiver(options: MessageReceiverOptions = {}): Actor<MessageReceiverState, MessageProtocol> {
  checkOptions(options, MESSAGE_RECEIVER_OPTIONS, 'messageReceiver');
  const { holds } = readStreamOptions(options.stream);
  if (holds !== undefined)
    throw new ConfigError(
      'messageReceiver.stream.receiveBuffer',
      holds,
      'no value, because this receiver consumes each message immediately',
    );
  const host = new StreamHost<MessageReceiverState>(options.stream);
  const take = (state: MessageReceiverState, from: string, message: NumberedMessage, ctx: ReceiverContext): void => {
    const operation = ctx.invoked({
      f: 'process',
      key: ctx.self.id,
      input: messageName(from, message),
      background: true,
    });
    ctx.completed(operation, 'ok');
    const session = `${from}/${message.session}`;
    const latest = state.latest.get(session) ?? 0;
    state.received++;
    ctx.count('received');
    if (message.number > latest + 1) {
      state.gaps++;
      ctx.count('gaps');
    } else if (message.number <= latest) {
      state.stale++;
      ctx.count('stale');
    }
    state.latest.set(session, Math.max(latest, message.number));
  };
  return defineModel<MessageReceiverState, MessageProtocol>({
    role: 'receiver',
    init: () => ({ streams: new Map(), latest: new Map(), received: 0, gaps: 0, stale: 0 }),
    on: {
      segment(state, { from, segment }, ctx) {
        for (const { kind, payload } of host.received(state, from, segment, ctx))
          if (kind === 'message') take(state, from.id, payload as NumberedMessage, ctx);
      },
      datagram: (state, { from, session, number }, ctx) => take(state, from.id, { session, number }, ctx),
    },
    timers: {
      stream: (state, ctx) => void host.due(state, ctx),
    },
  });
}
