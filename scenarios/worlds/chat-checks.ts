/** The guarantees of the chat application. */
import { always, eachHasOne, s, type Check, type Operation, type RunView } from '../../sim/index.ts';
import {
  CHATS,
  eventsOf,
  messagePosition,
  deliveryStatus,
  type Chat,
  type ChatHistory,
  type CourierState,
  type DeviceState,
  type EventStoreState,
  type KvStoreState,
  type ProjectionState,
  type ChatMessage,
  type StoredEvent,
} from '../../models/index.ts';
import { finalCheck, type FinalCheckResult } from './final-check.ts';
import { unhandledEvents } from './backlog.ts';
import { someSuccess } from './stateful-checks.ts';

export const NOTHING_LOST = 'each message reaches exactly the members at send time';
export const NOTHING_TWICE = 'no message is shown twice';
export const IN_ORDER = 'a reply never appears before its message';
export const STAYS_READ = 'read messages stay read';
export const TICKS_ARE_TRUE = 'read receipts are accurate';

interface Message extends ChatMessage {
  readonly chat: string;
  readonly place: number;
  /** The members of the chat when the message was stored, according to the preceding join and leave events. */
  readonly members: ReadonlySet<string>;
}

/** Returns all messages, keyed by chat and sequence number. */
function messagesIn(events: readonly StoredEvent[]): Map<string, Message> {
  const members = new Map<string, Set<string>>();
  const messages = new Map<string, Message>();
  for (const event of events) {
    const { stream: chat, version: place, type, data } = event;
    const present = members.get(chat) ?? new Set();
    members.set(chat, present);
    CHATS.apply(present, event);
    if (type === 'said')
      messages.set(`${chat}/${place}`, { ...(data as ChatMessage), chat, place, members: new Set(present) });
  }
  return messages;
}

interface Seen {
  readonly user: string;
  readonly device: string;
  /** The keys of the received messages, in order of arrival. */
  readonly places: readonly string[];
}

function seenBy(view: RunView, { devices }: Chat): readonly Seen[] {
  return [...devices].flatMap(([user, own]) =>
    own.flatMap(({ id }) => {
      const heard = view.state<DeviceState>(id)?.heard;
      if (heard === undefined) return [];
      const places = heard.map((copy) => {
        const { chat: name, place } = messagePosition(copy);
        return `${name}/${place}`;
      });
      return [{ user, device: id, places }];
    }),
  );
}

const eventsSeen = (view: RunView, { store }: Chat) => eventsOf(view.state<EventStoreState>(store));

/** Whether the chat is still working off a backlog when the run ends: messages wait for delivery, or messages and receipts are still being stored. */
function hasBacklog(view: RunView, built: Chat): boolean {
  const undelivered = unhandledEvents(view, built.store, 'delivery')?.some(({ type }) => type === 'said') ?? false;
  return undelivered || (eventsSeen(view, built)?.at(-1)?.at ?? -Infinity) > view.end - s(1);
}

/** Applies `evaluate` to each device, with all stored messages, and returns the first violation. */
const onDevices =
  (built: Chat, evaluate: (seen: Seen, messages: ReadonlyMap<string, Message>, view: RunView) => string | undefined) =>
  (view: RunView): FinalCheckResult => {
    const messages = messagesIn(eventsSeen(view, built) ?? []);
    const everybody = seenBy(view, built);
    if (messages.size === 0 || everybody.length === 0) return 'nothing to check';
    for (const seen of everybody) {
      const sentence = evaluate(seen, messages, view);
      if (sentence !== undefined) return { sentence };
    }
    return undefined;
  };

const nothingLost = (built: Chat): Check =>
  finalCheck(NOTHING_LOST, 'each device has every message of its user', (view) => {
    const stored = new Set([...messagesIn(eventsSeen(view, built) ?? []).values()].map(({ text }) => text));
    const lost = view.operations.find(
      ({ f, outcome, input }) => f === 'say' && outcome === 'ok' && !stored.has(String(input)),
    );
    if (lost !== undefined)
      return { sentence: `${String(lost.input)} was acknowledged but is not stored`, operations: [lost.id] };
    const isBusy = hasBacklog(view, built);
    const work = { pending: 0, done: 0 };
    const found = onDevices(built, ({ user, device, places }, messages) => {
      const known = new Set(places);
      const missing = [...messages].flatMap(([place, one]) =>
        one.members.has(user) && !known.has(place) ? [one] : [],
      );
      // A chat's messages arrive in order, so only those after the last one that the device has can be pending.
      const last = new Map(
        places.flatMap((place) => messages.get(place) ?? []).map(({ chat, place }) => [chat, place]),
      );
      const missed = missing.find(({ chat, place }) => !isBusy || place < (last.get(chat) ?? -1));
      if (missed !== undefined) return `${device} never received ${missed.text} in ${missed.chat}`;
      work.pending += missing.length;
      work.done += known.size;
      const strange = places.find((place) => messages.get(place)?.members.has(user) !== true);
      return strange && `${device} received ${messages.get(strange)?.text ?? strange}, but ${user} was not in the chat`;
    })(view);
    return found ?? work;
  });

const nothingTwice = (built: Chat): Check =>
  finalCheck(
    NOTHING_TWICE,
    'no device shows a message twice',
    onDevices(built, ({ device, places }, messages) => {
      const known = new Set<string>();
      for (const place of places) {
        const text = messages.get(place)?.text ?? place;
        if (known.has(text)) return `${device} shows ${text} twice`;
        known.add(text);
      }
      return undefined;
    }),
  );

const inOrder = (built: Chat): Check =>
  finalCheck(IN_ORDER, 'a message sent after another was acknowledged appears after it everywhere', (view) => {
    const history = view.state<ProjectionState<ChatHistory>>(built.history)?.view;
    if (history === undefined) return 'nothing to check';
    const said = new Map(view.operations.flatMap((op) => (op.f === 'say' ? [[String(op.input), op] as const] : [])));
    for (const [name, { messages }] of history.chats) {
      let latest: Operation | undefined;
      for (const { text } of messages) {
        const operation = said.get(text);
        if (operation === undefined) continue;
        if (latest !== undefined && operation.outcome === 'ok' && operation.completedAt < latest.invokedAt) {
          const sentence = `${name}: ${String(latest.input)} appears before ${text}, which had been acknowledged earlier`;
          return { sentence, operations: [operation.id, latest.id] };
        }
        if (latest === undefined || operation.invokedAt > latest.invokedAt) latest = operation;
      }
    }
    return onDevices(built, ({ device, places }) => {
      const last = new Map<string, number>();
      for (const one of places) {
        const { chat: name, place } = messagePosition(one);
        if (place < (last.get(name) ?? -1)) return `${device} received ${one} after ${name}/${last.get(name)}`;
        last.set(name, place);
      }
      return undefined;
    })(view);
  });

const staysRead = (built: Chat): Check =>
  finalCheck(STAYS_READ, 'no read position ever moves backwards', (view) => {
    const marks = new Map<string, number>();
    for (const { type, stream, data } of eventsSeen(view, built) ?? []) {
      if (type !== 'marked') continue;
      const before = marks.get(stream) ?? -1;
      const upTo = Number(data);
      if (upTo < before) return { sentence: `${stream} was at ${before}, and then at ${upTo}` };
      marks.set(stream, upTo);
    }
    return marks.size === 0 ? 'nothing to check' : undefined;
  });

const ticksAreTrue = (built: Chat): Check =>
  finalCheck(TICKS_ARE_TRUE, 'each read receipt matches what the recipients have read', (view) => {
    const history = view.state<ProjectionState<ChatHistory>>(built.history)?.view;
    if (history === undefined || history.marks.size === 0) return 'nothing to check';
    const isBusy = hasBacklog(view, built);
    const work = { pending: 0, done: 0 };
    for (const [name, { messages }] of history.chats)
      for (const message of messages) {
        const tick = deliveryStatus(history, name, message);
        const expected = message.to.every((who) => built.devices.get(who)?.length !== 0) ? 'read' : 'sent';
        if (tick === expected) work.done++;
        else if (isBusy && expected === 'read') work.pending++;
        else return { sentence: `${message.text} in ${name} is ${tick} instead of ${expected}` };
      }
    return work;
  });

/** Checks only the latest message on each device, because every earlier one was checked when it was the latest. */
const hasPicture = (built: Chat): Check =>
  always(
    'a message is never shown without its picture',
    (view) => {
      const store = view.state<EventStoreState>(built.store);
      const pictures = view.state<KvStoreState>(built.pictures)?.values;
      if (store === undefined || pictures === undefined) return true;
      for (const { id } of [...built.devices.values()].flat()) {
        const last = view.state<DeviceState>(id)?.heard.at(-1);
        if (last === undefined) continue;
        const { chat: name, place } = messagePosition(last);
        const text = (store.events.get(store.streams.get(name)?.positions[place] ?? 0)?.data as ChatMessage | undefined)
          ?.text;
        if (text !== undefined && !pictures.has(text)) return `${id} shows ${text} without its picture`;
      }
      return true;
    },
    { roles: [...built.devices.values()].flat().map(({ id }) => id) },
  );

const notifiedByPush = (built: Chat): Check =>
  eachHasOne({
    name: 'an offline user gets one push notification per message',
    cause: 'message',
    effect: 'push',
    causes(view) {
      const events = eventsSeen(view, built);
      return events && [...messagesIn(events)].flatMap(([place, { members }]) => (members.has('dan') ? [place] : []));
    },
    effects(view) {
      const sent = view.state<CourierState>(built.push)?.sent;
      return (
        sent && [...sent.values()].flatMap(({ id, of }) => (of === 'dan' ? [id.slice(0, id.lastIndexOf('/'))] : []))
      );
    },
    pending: (view) =>
      unhandledEvents(view, built.store, 'notices')?.map(({ stream, version }) => `${stream}/${version}`),
  });

export const chatChecks = (built: Chat): readonly Check[] => [
  nothingLost(built),
  nothingTwice(built),
  inOrder(built),
  staysRead(built),
  ticksAreTrue(built),
  hasPicture(built),
  notifiedByPush(built),
  someSuccess('a message is sent', 'say', { roles: ['client'] }),
];
