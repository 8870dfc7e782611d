/**
 * The feed to which real-time messages are posted. Each message gets a position and is durable before it is
 * acknowledged. Gateways and other clients poll for messages after their last position. Posts are deduplicated by
 * idempotency key.
 */
import { checkOptions, defineModel, reject, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, Flow, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal } from '../storage/journal.ts';
import { addTo, noMessages, since, type LiveMessage, type PollProtocol, type Tail } from './live-messages.ts';
import { waitForMessages } from './polling.ts';

export interface MessageFeedOptions {
  /**
   * The number of recent messages that are retained for replay, at least 1.
   * @defaultValue `10000`
   */
  readonly historySize?: number;
  /**
   * The role of the node.
   * @defaultValue `'feed'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<MessageFeedOptions> = {
  historySize: true,
  role: true,
};

export interface MessageFeedState {
  tail: Tail;
  known: Set<string>;
  /** The messages that are durable. Only these are delivered. */
  durable: Tail;
  broken: boolean;
}

export type MessageFeedProtocol = ComponentProtocol & PollProtocol;

/**
 * Creates a durable, ordered message feed for push gateways. A `do` request posts a message to the channel named by its
 * key. Its counter is `posted`.
 * @throws ConfigError if an option is invalid.
 */
export function messageFeed(options: MessageFeedOptions = {}): Actor<MessageFeedState, MessageFeedProtocol> {
  checkOptions(options, OPTIONS, 'messageFeed');
  const remembers = wholeNumber(options.historySize ?? 10_000, 'messageFeed.historySize');
  const journal = new Journal<MessageFeedState, LiveMessage>(
    'messages',
    () => ({ tail: noMessages(), durable: noMessages(), known: new Set(), broken: false }),
    ({ tail, known }, message) => {
      addTo(tail, message, Infinity);
      known.add(message.id);
    },
  );
  const show = ({ tail, durable }: MessageFeedState, until: number): void => {
    while (tail.messages[0] !== undefined && tail.messages[0].position <= until)
      addTo(durable, { ...(tail.messages.shift() as LiveMessage) }, remembers);
  };

  function* post(asked: ComponentRequest, ctx: Context<MessageFeedState>): Flow<ComponentResponse> {
    const { op, key = '', operation = newIdempotencyKey(ctx) } = asked;
    if (op !== 'do') throw reject('not-a-message', 'a feed accepts only `do` requests, each of which posts a message');
    // Remember this post's position, because messages that are appended during its sync are not durable yet.
    let written = 0;
    yield* journal.perform(ctx, ({ tail, known }) => {
      const isNew = !known.has(operation);
      written = isNew ? tail.last + 1 : tail.last;
      return isNew ? { position: written, channel: key, id: operation } : undefined;
    });
    ctx.update((state) => show(state, written));
    ctx.count('posted');
    ctx.signal('message');
    return { by: ctx.self.id };
  }

  return defineModel<MessageFeedState, MessageFeedProtocol>({
    role: options.role ?? 'feed',
    init: journal.initial,
    recover(disk, ctx) {
      const state = journal.recover(disk, ctx);
      show(state, state.tail.last);
      return state;
    },
    flows: {
      ask: post,
      poll: (request, ctx) =>
        waitForMessages(request, ctx, ({ durable }, after) => since(durable, after, request.channel)),
    },
  });
}
