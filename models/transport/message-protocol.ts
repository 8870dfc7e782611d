/** Numbered messages and the protocol of their receiver. */
import type { NodeRef } from '../../sim/index.ts';
import type { StreamProtocol } from './stream-state.ts';

/**
 * A message numbered from 1 within its session. A session is one connection, or all datagrams from one incarnation of a
 * sender.
 */
export interface NumberedMessage {
  readonly session: number;
  readonly number: number;
}

export interface MessageProtocol extends StreamProtocol {
  /** Delivers a message without a connection. It may be lost, duplicated or reordered. */
  datagram(message: NumberedMessage & { readonly from: MessageRef }): void;
}

export type MessageRef = NodeRef<MessageProtocol>;

/** Returns the message's name in the history, which is the same at both ends. */
export const messageName = (sender: string, { session, number }: NumberedMessage): string =>
  `${sender}/${session}/${number}`;
