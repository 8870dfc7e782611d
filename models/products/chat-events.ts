/**
 * What happens in a chat, in the one order in which its store has taken it: who has come and gone, and what was said. Whoever is in the chat when something is said is
 * named with it, so that it reaches the same people however late it is delivered.
 */
import { reject } from '../../sim/index.ts';
import type { CommandServerOptions, DecidedEvent } from '../event-sourcing/command-server.ts';
import type { ComponentRequest } from '../base/component-request.ts';

export type ChatCommand =
  /** With a first message, if it is to have one, from nobody. */
  | { readonly does: 'open'; readonly members: readonly string[]; readonly says?: string }
  | { readonly does: 'join' | 'leave'; readonly who: string }
  /** Its sender has made up the text, which names the message for ever. */
  | { readonly does: 'say'; readonly who: string; readonly text: string };

export interface Said {
  readonly by: string;
  readonly text: string;
  /** Everybody who is in the chat then. */
  readonly to: readonly string[];
}

type Deciding<V, C> = Pick<CommandServerOptions<V, C>, 'initial' | 'apply' | 'decide' | 'commandOf'>;

/** A stream for each chat, which comes to its members. */
export const CHATS: Deciding<Set<string>, ChatCommand> = {
  initial: () => new Set(),
  apply(members, { type, data }) {
    if (type === 'joined') members.add(data as string);
    if (type === 'left') members.delete(data as string);
  },
  decide: decideChat,
  // The key is the chat, the value who says something, and the name of the operation what.
  commandOf: ({ value, operation = '' }: ComponentRequest) => ({ does: 'say', who: String(value), text: operation }),
};

function decideChat(members: ReadonlySet<string>, command: ChatCommand): readonly DecidedEvent[] {
  if (command.does === 'open') {
    const { members: to, says: text } = command;
    if (members.size > 0) return [];
    const joined = to.map((data) => ({ type: 'joined', data }));
    return text === undefined ? joined : [...joined, said({ by: '', text, to })];
  }
  const { who } = command;
  const isMember = members.has(who);
  if (command.does !== 'say') {
    const type = command.does === 'join' ? 'joined' : 'left';
    return isMember === (type === 'joined') ? [] : [{ type, data: who }];
  }
  if (!isMember) throw reject('not-a-member', `${who} is not in this chat`);
  return [said({ by: who, text: command.text, to: [...members] })];
}

const said = (data: Said): DecidedEvent => ({ type: 'said', data });

/** What somebody has done with all messages of a chat up to one of them. */
export type Mark = 'delivered' | 'read';

export const markOf = (chat: string, mark: Mark, who: string): string => `${chat}/${mark}/${who}`;

/** A stream for each mark. A device that lags behind changes nothing, unless marks go back. */
export const marking = (goBack: boolean): Deciding<{ upTo: number }, number> => ({
  initial: () => ({ upTo: -1 }),
  apply: (mark, { data }) => void (mark.upTo = data as number),
  decide: ({ upTo }, to) => (to > upTo || (goBack && to < upTo) ? [{ type: 'marked', data: to }] : []),
  commandOf: ({ value }) => Number(value),
});
