/** Message delivery: fan-out to inboxes, push notifications for offline users, and delivery and read receipts. */
import { ms, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { ProjectionProtocol } from '../event-sourcing/projection.ts';
import type { Reaction, ReactorContext } from '../event-sourcing/reaction.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { receiptKey, type Mark, type ChatMessage } from './chat-events.ts';
import type { CourierProtocol } from '../applications/courier.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';

const TIMEOUT = ms(300);

export interface Delivery {
  readonly inboxes: NodeRef<ComponentProtocol>;
  /** Returns whether devices subscribe to the chat itself (fan-out on read). */
  readonly isFollowed: (chat: string) => boolean;
  /**
   * The view to query for the current members.
   * @defaultValue The recipients are the members at the time of sending.
   */
  readonly members?: NodeRef<ProjectionProtocol>;
}

/**
 * Creates the handler that copies a message to each member's inbox, or once to the chat's channel. Inboxes deduplicate
 * the copies by idempotency key.
 */
export const deliveryHandler = ({ inboxes, isFollowed, members }: Delivery): Reaction =>
  function* ({ stream: chat, version: place, data }, ctx) {
    const { text, to: then } = data as ChatMessage;
    const to = members === undefined ? then : yield* membersNow(members, chat, ctx);
    if (to !== then && (to.length !== then.length || to.some((user) => !then.includes(user))))
      ctx.note(`delivers ${text} to the current members ${to.join(', ')}; it was sent to ${then.join(', ')}`);
    const channels = isFollowed(chat) ? [chat] : to;
    const copies = channels.map((key) => ({ op: 'do', key, operation: `${chat}/${place}/${key}` }));
    yield* ctx.all(copies.map((copy) => retryUntilResponse(ctx, inboxes, 'ask', copy, TIMEOUT)));
    return [];
  };

function* membersNow(history: NodeRef<ProjectionProtocol>, key: string, ctx: ReactorContext): Flow<readonly string[]> {
  const { value } = yield* ctx.call(history, 'look', { key }, { timeout: TIMEOUT });
  return (value as { readonly members: readonly string[] } | undefined)?.members ?? [];
}

export interface Notices {
  readonly push: NodeRef<CourierProtocol>;
  readonly history: NodeRef<ProjectionProtocol>;
  /** How long to wait for delivery before sending a push notification. */
  readonly after: Micros;
}

export const pushHandler = ({ push, history, after }: Notices): Reaction =>
  function* ({ stream: chat, version: place, data }, ctx) {
    yield* ctx.sleep(after);
    for (const member of (data as ChatMessage).to) {
      const key = receiptKey(chat, 'delivered', member);
      const { value: upTo = -1 } = yield* ctx.call(history, 'look', { key }, { timeout: TIMEOUT });
      if (Number(upTo) < place)
        yield* retryUntilResponse(ctx, push, 'send', { id: `${chat}/${place}/${member}`, of: member }, TIMEOUT);
    }
    return [];
  };

/** Parses the id of a delivered message into its chat and its position there. Chat names may contain slashes. */
export function messagePosition(copy: string): { readonly chat: string; readonly place: number } {
  const [, chat = '', place] = /^(.*)\/(\d+)\//.exec(copy) ?? [];
  return { chat, place: Number(place) };
}

/** Creates a function that builds a user's delivery or read receipt for a message, from any of the user's devices. */
export const receiptOf =
  (mark: Mark, who: string) =>
  (copy: string): ComponentRequest => {
    const { chat, place } = messagePosition(copy);
    const key = receiptKey(chat, mark, who);
    return { op: 'write', key, value: place, operation: `${key}/${place}` };
  };
