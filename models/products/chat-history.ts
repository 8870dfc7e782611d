/** The read model of a chat: its messages and their delivery status. */
import type { ProjectionOptions } from '../event-sourcing/projection.ts';
import { CHATS, receiptKey, type Mark, type ChatMessage } from './chat-events.ts';

export interface ShownMessage extends ChatMessage {
  /** The position of the message in the chat's stream. */
  readonly place: number;
  readonly at: number;
}

export interface ChatHistory {
  chats: Map<string, { members: Set<string>; messages: ShownMessage[] }>;
  /** The position of each receipt, by the key that `receiptKey` returns. */
  marks: Map<string, number>;
}

/**
 * Creates the projection of chats, which is queried by chat name or receipt key. `time` sorts messages by their
 * wall-clock timestamp instead of their position.
 */
export const historyOf = (
  sorts: 'place' | 'time',
): Pick<ProjectionOptions<ChatHistory>, 'initial' | 'apply' | 'query'> => ({
  initial: () => ({ chats: new Map(), marks: new Map() }),
  apply({ chats, marks }, event) {
    const { stream, type, data, version, at } = event;
    if (type === 'marked') {
      marks.set(stream, data as number);
      return;
    }
    const chat = chats.get(stream) ?? { members: new Set(), messages: [] };
    chats.set(stream, chat);
    CHATS.apply(chat.members, event);
    if (type !== 'said') return;
    let index = chat.messages.length;
    while (sorts === 'time' && (chat.messages[index - 1]?.at ?? -1) > at) index--;
    chat.messages.splice(index, 0, { ...(data as ChatMessage), place: version, at });
  },
  query(history, key) {
    const chat = history.chats.get(key);
    if (chat === undefined) return history.marks.get(key);
    const messages = chat.messages.map((message) => ({ ...message, tick: deliveryStatus(history, key, message) }));
    return { members: [...chat.members], messages };
  },
});

/**
 * Returns a message's status: `sent` once it is stored, and `delivered` or `read` once that is true for all recipients.
 */
export function deliveryStatus(history: ChatHistory, chat: string, message: ShownMessage): 'sent' | Mark {
  const { by, to, place } = message;
  const everybody = (mark: Mark): boolean =>
    to.every((who) => who === by || (history.marks.get(receiptKey(chat, mark, who)) ?? -1) >= place);
  return everybody('read') ? 'read' : everybody('delivered') ? 'delivered' : 'sent';
}
