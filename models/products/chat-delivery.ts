/** How a message reaches people: into inboxes, by push to those who are away, and back as marks. */
import { ms, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { ProjectionProtocol } from '../event-sourcing/projection.ts';
import type { Reaction, ReactorContext } from '../event-sourcing/reaction.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { markOf, type Mark, type Said } from './chat-events.ts';
import type { CourierProtocol } from '../applications/courier.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';

const PATIENCE = ms(300);

export interface Delivery {
  readonly inboxes: NodeRef<ComponentProtocol>;
  /** Whether devices listen to the chat itself. */
  readonly isFollowed: (chat: string) => boolean;
  /** Asked who is in the chat at present. Default: those get a message who were in it when it was said. */
  readonly members?: NodeRef<ProjectionProtocol>;
}

/** One copy for each member, or one for all. Copies have names, by which inboxes know a repeat. */
export const delivers = ({ inboxes, isFollowed, members }: Delivery): Reaction =>
  function* ({ stream: chat, version: place, data }, ctx) {
    const to = members === undefined ? (data as Said).to : yield* membersNow(members, chat, ctx);
    const channels = isFollowed(chat) ? [chat] : to;
    const copies = channels.map((key) => ({ op: 'do', key, operation: `${chat}/${place}/${key}` }));
    yield* ctx.all(copies.map((copy) => retryUntilResponse(ctx, inboxes, 'ask', copy, PATIENCE)));
    return [];
  };

function* membersNow(history: NodeRef<ProjectionProtocol>, key: string, ctx: ReactorContext): Flow<readonly string[]> {
  const { value } = yield* ctx.call(history, 'look', { key }, { deadline: PATIENCE });
  return (value as { readonly members: readonly string[] } | undefined)?.members ?? [];
}

export interface Notices {
  readonly push: NodeRef<CourierProtocol>;
  readonly history: NodeRef<ProjectionProtocol>;
  /** How long a message may take to a device. */
  readonly after: Micros;
}

export const notifies = ({ push, history, after }: Notices): Reaction =>
  function* ({ stream: chat, version: place, data }, ctx) {
    yield* ctx.sleep(after);
    for (const of of (data as Said).to) {
      const key = markOf(chat, 'delivered', of);
      const { value: upTo = -1 } = yield* ctx.call(history, 'look', { key }, { deadline: PATIENCE });
      if (Number(upTo) < place)
        yield* retryUntilResponse(ctx, push, 'send', { id: `${chat}/${place}/${of}`, of }, PATIENCE);
    }
    return [];
  };

/** Where a message that a device has heard stands. Chats may have slashes in their names. */
export function placeOf(copy: string): { readonly chat: string; readonly place: number } {
  const [, chat = '', place] = /^(.*)\/(\d+)\//.exec(copy) ?? [];
  return { chat, place: Number(place) };
}

/** Says how far a user has come, whichever of his devices it is. */
export const receiptOf =
  (mark: Mark, who: string) =>
  (copy: string): ComponentRequest => {
    const { chat, place } = placeOf(copy);
    const key = markOf(chat, mark, who);
    return { op: 'write', key, value: place, operation: `${key}/${place}` };
  };
