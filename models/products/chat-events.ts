/**
 * The events of a chat (joins, leaves and messages) in the total order of its event store. A message records the
 * members at the time of sending, so it reaches the same users however late it is delivered.
 */
import { reject } from '../../sim/index.ts';
import type { CommandServerOptions, DecidedEvent } from '../event-sourcing/command-server.ts';
import type { ComponentRequest } from '../base/component-request.ts';

export type ChatCommand =
  /** Creates the chat, optionally with a system message. */
  | { readonly does: 'open'; readonly members: readonly string[]; readonly says?: string }
  | { readonly does: 'join' | 'leave'; readonly who: string }
  /** Sends a message. The sender makes the text unique, so it also serves as the message id. */
  | { readonly does: 'say'; readonly who: string; readonly text: string };

export interface ChatMessage {
  readonly by: string;
  readonly text: string;
  /** The members of the chat at the time of sending. */
  readonly to: readonly string[];
}

type Deciding<V, C> = Pick<CommandServerOptions<V, C>, 'initial' | 'apply' | 'decide' | 'commandOf'>;

/** The event-sourced command handler for chats. Each chat is a stream whose state is its set of members. */
export const CHATS: Deciding<Set<string>, ChatCommand> = {
  initial: () => new Set(),
  apply(members, { type, data }) {
    if (type === 'joined') members.add(data as string);
    if (type === 'left') members.delete(data as string);
  },
  decide: decideChat,
  // The key is the chat, the value is the sender, and the idempotency key is the text.
  commandOf: ({ value, operation = '' }: ComponentRequest) => ({ does: 'say', who: String(value), text: operation }),
};

function decideChat(members: ReadonlySet<string>, command: ChatCommand): readonly DecidedEvent[] {
  if (command.does === 'open') {
    const { members: to, says: text } = command;
    if (members.size > 0) return [];
    const joined = to.map((data) => ({ type: 'joined', data }));
    return text === undefined ? joined : [...joined, messageEvent({ by: '', text, to })];
  }
  const { who } = command;
  const isMember = members.has(who);
  if (command.does !== 'say') {
    const type = command.does === 'join' ? 'joined' : 'left';
    return isMember === (type === 'joined') ? [] : [{ type, data: who }];
  }
  if (!isMember) throw reject('not-a-member', `${who} is not in this chat`);
  return [messageEvent({ by: who, text: command.text, to: [...members] })];
}

const messageEvent = (data: ChatMessage): DecidedEvent => ({ type: 'said', data });

/** The kind of a receipt, which covers all messages of a chat up to a position. */
export type Mark = 'delivered' | 'read';

/** Returns the key of a user's delivery or read receipt for a chat. */
export const receiptKey = (chat: string, mark: Mark, who: string): string => `${chat}/${mark}/${who}`;

/**
 * Creates the command handler for receipts, with one stream per user, chat and kind. A lagging device has no effect
 * unless `goBack` is set.
 */
export const receiptCommands = (goBack: boolean): Deciding<{ upTo: number }, number> => ({
  initial: () => ({ upTo: -1 }),
  apply: (mark, { data }) => void (mark.upTo = data as number),
  decide: ({ upTo }, to) => (to > upTo || (goBack && to < upTo) ? [{ type: 'marked', data: to }] : []),
  commandOf: ({ value }) => Number(value),
});
