/** What people see when they look at a chat: its messages, and the ticks beside them. */
import type { ProjectionOptions } from '../event-sourcing/projection.ts';
import { CHATS, markOf, type Mark, type Said } from './chat-events.ts';

export interface ShownMessage extends Said {
  /** Its place in the chat. */
  readonly place: number;
  readonly at: number;
}

export interface ChatHistory {
  chats: Map<string, { members: Set<string>; messages: ShownMessage[] }>;
  /** By the names that `markOf` gives: the place up to which somebody has come. */
  marks: Map<string, number>;
}

/** Looked at by the name of a chat, or of a mark. `time` sorts messages by the clock that was read when they came. */
export const historyOf = (
  sorts: 'place' | 'time',
): Pick<ProjectionOptions<ChatHistory>, 'initial' | 'apply' | 'look'> => ({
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
    chat.messages.splice(index, 0, { ...(data as Said), place: version, at });
  },
  look(history, key) {
    const chat = history.chats.get(key);
    if (chat === undefined) return history.marks.get(key);
    const messages = chat.messages.map((message) => ({ ...message, tick: tickOf(history, key, message) }));
    return { members: [...chat.members], messages };
  },
});

/** `sent` when it is stored; more when that is true of everybody who was to get it. */
export function tickOf(history: ChatHistory, chat: string, message: ShownMessage): 'sent' | Mark {
  const { by, to, place } = message;
  const everybody = (mark: Mark): boolean =>
    to.every((who) => who === by || (history.marks.get(markOf(chat, mark, who)) ?? -1) >= place);
  return everybody('read') ? 'read' : everybody('delivered') ? 'delivered' : 'sent';
}
