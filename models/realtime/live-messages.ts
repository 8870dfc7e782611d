/** Real-time messages and their positions. The most recent messages are retained for devices that reconnect. */
import type { Micros } from '../../sim/index.ts';

export interface LiveMessage {
  /** The position in posting order across all channels, starting at 1. */
  readonly position: number;
  readonly channel: string;
  /** The permanent, unique ID of the message. */
  readonly id: string;
}

/** One channel, or several that are subscribed to together. */
export type Channels = string | readonly string[];

export const isOn = (channels: Channels, channel: string): boolean =>
  typeof channels === 'string' ? channels === channel : channels.includes(channel);

export interface PollRequest {
  /** The last position that the caller has received. If absent, the caller gets only new messages. */
  readonly after?: number;
  /**
   * The channels to return messages from.
   * @defaultValue All channels.
   */
  readonly channel?: Channels;
  /**
   * The maximum time to wait for a message, in microseconds. A value above 0 makes this a long poll.
   * @defaultValue `0`
   */
  readonly hold?: Micros;
}

export interface Polled {
  readonly messages: readonly LiveMessage[];
  /** The caller's new position. */
  readonly position: number;
  /** True if messages before these have been dropped from the history, so the caller may have a gap and must resync. */
  readonly anew: boolean;
}

export interface PollProtocol {
  poll(request: PollRequest): Polled;
}

/** The most recent messages of the feed. */
export interface Tail {
  messages: LiveMessage[];
  /** The position of the latest message. */
  last: number;
}

export const noMessages = (): Tail => ({ messages: [], last: 0 });

export function addTo(tail: Tail, message: LiveMessage, remembers: number): void {
  tail.messages.push(message);
  tail.last = message.position;
  if (tail.messages.length > remembers) tail.messages.shift();
}

/** Returns the messages after a position. */
export function since({ messages, last }: Tail, after = last, channel?: Channels): Polled {
  const first = (messages[0]?.position ?? last + 1) - 1;
  // Positions are contiguous, so the new messages are the last `last - after` entries.
  const news = last > after ? messages.slice(Math.max(0, messages.length - (last - after))) : [];
  const own = channel === undefined ? news : news.filter((message) => isOn(channel, message.channel));
  return { messages: own.map((message) => ({ ...message })), position: Math.max(last, after), anew: after < first };
}
