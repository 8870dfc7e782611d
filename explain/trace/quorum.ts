/** Finds the messages that a node had gathered from its peers when it acted, and the one whose value it used. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { canonicalJson } from '../../sim/base/values/json.ts';
import { memoize } from '../base/memoize.ts';
import type { Events } from './events.ts';

export interface Quorum {
  /** The deliveries, in order. The last one is the event in which the node acted. */
  readonly replies: readonly number[];
  /** The nodes that were asked, but had not replied. */
  readonly silent: readonly string[];
  /** Whether the payloads differ in more than the names of their senders. */
  readonly isDivided: boolean;
  /** The replies from a node that had already replied. */
  readonly repeated: readonly number[];
  /** The reply whose own values the node stored or sent. Undefined if it used several different ones. */
  readonly winner: number | undefined;
}

/** An answer is punctual if it takes at most this many times as long as the first. */
const PUNCTUAL = 10;

/** Returns the parts of a value as text. A number occurs by chance, so it counts only with the name of its field. */
function partsOf(value: unknown, field: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [`${String(field)}: ${String(value)}`];
  if (Array.isArray(value)) return [canonicalJson(value), ...value.flatMap((item) => partsOf(item, field))];
  return Object.entries(value).flatMap(([key, item]) => partsOf(item, key));
}

/** Returns the rows in which the same event sent the same kind of message for the same request. */
const siblingsOf = (events: Events, send: number): number[] =>
  events
    .rowsOf(events.eventOf[send] as number)
    .filter(
      (row) =>
        events.kind(row) === 'send' &&
        events.label(row) === events.label(send) &&
        events.origin[row] === events.origin[send],
    );

/** Returns the fields in which nodes send their own numbers: each always has the same one, and they are consecutive. */
const senderFieldsOf = memoize((events: Events): readonly string[] => {
  const offsets = new Map<string, Set<number>>();
  for (const { row, detail = '' } of events.reader.of('send'))
    for (const [, field, value] of events.isCustom(row) ? detail.matchAll(/"(\w+)":(\d+)/g) : [])
      offsets
        .getOrInsertComputed(field as string, () => new Set())
        .add(Number(value) - (events.trace.node[row - 1] as number));
  return [...offsets].flatMap(([field, { size }]) => (size === 1 ? field : []));
});

/** Returns what an event sent, and what it stored if that can tell which of the `disputed` values it took. */
function usedParts(events: Events, event: number, disputed: readonly string[]): string[] {
  const sent = events
    .rowsOf(event)
    .flatMap((row) => (events.kind(row) === 'send' ? partsOf(events.data(row), '') : []));
  const storedBy = (one: number): string[] =>
    events.changesOf(one).flatMap(({ path, after }) => partsOf(after, path.at(-1)));
  const storesDisputed = (one: number): boolean => storedBy(one).some((part) => disputed.includes(part));
  // A handler stores the message that it has just received, whether or not that wins.
  if (!events.isResponse(event) || !storesDisputed(event)) return sent;
  // A node that had such a value before can copy it from its state, or assign it again without a change.
  const wasKnown = events.all.some(
    (one) => one < event && events.node(one) === events.node(event) && storesDisputed(one),
  );
  return wasKnown ? sent : [...sent, ...storedBy(event)];
}

/** Returns undefined unless the event receives one of several answers to a broadcast. */
export function quorumAt(events: Events, event: number): Quorum | undefined {
  if (events.kind(event) !== 'deliver' || events.isError(event)) return undefined;
  const requests = siblingsOf(events, events.requestOf(event));
  const asked = new Set(requests.map((row) => events.peer(row)));
  if (asked.size < 2) return undefined;
  const between = events.between(requests[0] as number, event + 1);
  const answers = between.filter((row) => events.kind(row) === 'deliver' && requests.includes(events.requestOf(row)));
  const replies = answers.filter((row) => events.label(row) === events.label(event));
  for (const row of answers) asked.delete(events.peer(row));
  // A node that handles each message by itself does not wait for the others, so a punctual one is not missing.
  if (replies.length === 1 && !events.isResponse(event)) {
    const sentAt = events.at(requests[0] as number);
    const limit = countAtMost(events.trace.at, sentAt + PUNCTUAL * (events.at(event) - sentAt));
    for (const row of events.between(event, limit + 1))
      if (events.kind(row) === 'deliver' && requests.includes(events.requestOf(row))) asked.delete(events.peer(row));
  }
  const parts = replies.map(
    (row) => new Set(partsOf(events.data(row), '').filter((part) => part !== events.peer(row))),
  );
  const own = parts.map((set) =>
    [...set].filter(
      (part) =>
        !events.roles.has(part) &&
        !senderFieldsOf(events).some((field) => part.startsWith(`${field}: `)) &&
        !parts.every((other) => other.has(part)),
    ),
  );
  const isDivided = own.some(({ length }) => length > 0);
  const used = new Set(isDivided ? usedParts(events, event, own.flat()) : []);
  const winners = replies.filter((_, i) => own[i]?.some((part) => used.has(part)));
  const isAgreed = winners.every((row) => events.payload(row) === events.payload(winners[0] as number));
  const repeated = replies.filter((row) => replies.some((one) => one < row && events.peer(one) === events.peer(row)));
  return { replies, silent: [...asked].toSorted(), isDivided, repeated, winner: isAgreed ? winners[0] : undefined };
}

/** Returns the last quorum that an operation gathered. `completion` is the operation's row. */
export function quorumOf(events: Events, completion: number): Quorum | undefined {
  for (const row of events.reader.causes(completion)) {
    const quorum = events.requestOf(row) > (events.origin[completion] as number) ? quorumAt(events, row) : undefined;
    if (quorum !== undefined) return quorum;
  }
  return undefined;
}
