/**
 * A chat for two or for many, built from parts that exist.
 *
 *     uploads ─► pictures                 ┌─► history: what was said, with its ticks
 *        └─────► chats ─► store of events ┼─► delivery ─► inboxes ─► gateways ─► devices
 *                               ▲         └─► notices ──► push                      │
 *                               └────────────────────── marks ◄─────────────────────┘
 *
 * - Its sender names a message, so that one which is sent again is the same. The store gives it its place: there is one order for all, and no clock matters.
 * - A message names its picture, which is stored before it.
 * - `delivery` puts a copy into the inbox of everybody who was in the chat then; all devices of a user listen to his inbox (fan-out on write). Of a chat that is `followed`
 *   there is one copy for all, and devices listen to the chat itself (fan-out on read): that is for large groups.
 * - A device goes on where it was, on any gateway. Whoever has not got a message after a while is told by push.
 * - A mark says up to which message a user has got a chat (delivered) or seen it (read); it moves on with whichever device is first.
 * - A message's ticks say what is true of everybody in the chat: sent, delivered to all, read by all.
 *
 * Left out: presence and typing; devices do not begin to follow a chat while they run.
 */
import { checkOptions, exponential, ms, oneOf, parsePeriod, s, wholeNumber } from '../../sim/index.ts';
import type { Distribution, Duration, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { commandServer, type CommandProtocol } from '../event-sourcing/command-server.ts';
import { eventStore } from '../event-sourcing/event-store.ts';
import { projection, type ProjectionProtocol } from '../event-sourcing/projection.ts';
import { reactor } from '../event-sourcing/reactor.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { device, type DeviceOptions } from '../realtime/device.ts';
import { messageFeed } from '../realtime/message-feed.ts';
import { pushGateway, type DeviceProtocol, type PushGatewayProtocol } from '../realtime/push-gateway.ts';
import { serverNode } from '../server/server.ts';
import { kvStore } from '../storage/kv-store.ts';
import { delivers, notifies, receiptOf } from './chat-delivery.ts';
import { CHATS, marking, type ChatCommand } from './chat-events.ts';
import { historyOf } from './chat-history.ts';
import { courier, type CourierProtocol } from '../applications/courier.ts';

export interface ChatOptions {
  /** How many devices each user has; 0 for somebody who is away. */
  readonly users: Readonly<Record<string, number>>;
  /** Chats that devices listen to themselves, and whose devices do. Default: every message goes to inboxes. */
  readonly followed?: Readonly<Record<string, readonly string[]>>;
  /** From when a device has a message until somebody reads it. Default exponential with mean 500 ms. */
  readonly reading?: Distribution;
  /** Whoever has not got a message after that is told by push; above 0. Default 1 s. */
  readonly pushAfter?: Duration;
  /** What a message is that comes again, since its sender had no answer. Default `known`. */
  readonly repeats?: 'known' | 'new';
  /** Who gets a message: whoever is in the chat when it is said, or when it is delivered. Default `when-said`. */
  readonly members?: 'when-said' | 'when-delivered';
  /** What a device that lags behind does to the marks of its user. Default `nothing`. */
  readonly lateMarks?: 'nothing' | 'go-back';
  /** How messages are sorted when somebody looks at a chat. Default `place`. */
  readonly sorts?: 'place' | 'time';
}

const OPTIONS: OptionFields<ChatOptions> = {
  users: 'how many devices each user has, by name',
  followed: true,
  reading: true,
  pushAfter: true,
  repeats: true,
  members: true,
  lateMarks: true,
  sorts: true,
};

export interface Chat {
  /** Take commands: `open`, `join`, `leave`, `say`. */
  readonly chats: readonly NodeRef<CommandProtocol<ChatCommand>>[];
  /** Takes messages with pictures: asked to `do`, with the chat as key, the sender as value, and the text as the name of the operation. */
  readonly uploads: NodeRef<ComponentProtocol>;
  readonly store: NodeRef;
  readonly pictures: NodeRef;
  readonly history: NodeRef<ProjectionProtocol>;
  readonly push: NodeRef<CourierProtocol>;
  /** By user. */
  readonly devices: ReadonlyMap<string, readonly NodeRef<DeviceProtocol>[]>;
}

/** Copies that inboxes and gateways can tell again. */
const REMEMBERS = 100_000;
/** A connection is given up soon, and tried again soon, so that runs can be short. */
const PINGS = { pingInterval: ms(500), pingTimeout: ms(500) };
const CONNECTS = { connectTimeout: s(1), silence: s(2), reconnect: { first: ms(200), most: s(1) } };

/** Places all nodes. Throws ConfigError. */
export function chat(world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>, options: ChatOptions): Chat {
  checkChat(options);
  const { users, followed = {}, repeats = 'known', members = 'when-said', sorts = 'place' } = options;

  // What is said, in one order.
  const store = world.node('store', { actor: eventStore({ numbered: 'at-commit' }) });
  const chats = world.refs<CommandProtocol<ChatCommand>>('chats', 2);
  const takesMessages = commandServer({ ...CHATS, store, repeats, role: 'chats' });
  for (const ref of chats) world.node(ref, { actor: takesMessages });
  const history = world.node('history', { actor: projection({ ...historyOf(sorts), store }) });

  // A picture first, then the message that names it.
  const pictures = world.node('pictures', { actor: kvStore({ role: 'pictures' }) });
  const calls = [{ target: pictures, payload: pictureOf }, { target: chats }];
  const uploads = world.node('uploads', serverNode({ calls, role: 'uploads' }));

  // A copy for each member.
  const inboxes = world.node('inboxes', { actor: messageFeed({ remembers: REMEMBERS, role: 'inboxes' }) });
  const isFollowed = (name: string): boolean => Object.hasOwn(followed, name);
  const said = delivers({ inboxes, isFollowed, ...(members === 'when-said' ? {} : { members: history }) });
  world.node('delivery', { actor: reactor({ store, inOrder: true, reactions: { said }, role: 'delivery' }) });

  // For those who are away.
  const push = world.node('push', { actor: courier({ role: 'push' }) });
  const tells = notifies({ push, history, after: parsePeriod(options.pushAfter ?? s(1), 'chat.pushAfter') });
  world.node('notices', { actor: reactor({ store, atOnce: 1_000, reactions: { said: tells }, role: 'notices' }) });

  // Devices listen at gateways, and say how far they have come.
  const marks = world.node('marks', {
    actor: commandServer({ ...marking(options.lateMarks === 'go-back'), store, role: 'marks' }),
  });
  const gateways = world.refs<PushGatewayProtocol>('gateway', 2);
  for (const ref of gateways)
    world.node(ref, { actor: pushGateway({ feed: inboxes, remembers: REMEMBERS, ...PINGS }) });
  const after = options.reading ?? exponential({ mean: ms(500) });
  const devices = new Map<string, readonly NodeRef<DeviceProtocol>[]>();
  for (const [user, count] of Object.entries(users)) {
    const channel = [user, ...Object.keys(followed).filter((name) => followed[name]?.includes(user))];
    const receipts = [
      { to: marks, of: receiptOf('delivered', user) },
      { to: marks, of: receiptOf('read', user), after },
    ];
    devices.set(user, devicesOf(world, { user, count, gateways, channel, receipts }));
  }
  return { chats, uploads, store, pictures, history, push, devices };
}

interface Owned extends Pick<DeviceOptions, 'gateways' | 'channel' | 'receipts'> {
  readonly user: string;
  readonly count: number;
}

/** Each goes its own way: none can stand in for another, so it has a role of its own. */
function devicesOf(
  world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>,
  { user, count, ...options }: Owned,
): readonly NodeRef<DeviceProtocol>[] {
  if (count === 0) return [];
  const devices = world.refs<DeviceProtocol>(user, count);
  for (const ref of devices) {
    const own = { begins: 'first', keeps: true, role: ref.id } as const;
    world.node(ref, { actor: device({ ...options, ...CONNECTS, ...own }) });
    const pairs = options.gateways.flatMap((gateway) => [
      { from: ref, to: gateway, transport: 'stream' } as const,
      { from: gateway, to: ref, transport: 'stream' } as const,
    ]);
    world.links({ pairs });
  }
  return devices;
}

/** Under the name of its message. */
const pictureOf = ({ operation = '' }: ComponentRequest): Partial<ComponentRequest> => ({
  op: 'write',
  key: operation,
  value: operation,
});

function checkChat(options: ChatOptions): void {
  checkOptions(options, OPTIONS, 'chat');
  const { users, followed = {}, repeats, members, lateMarks, sorts } = options;
  for (const [user, count] of Object.entries(users)) wholeNumber(count, `chat.users.${user}`, { least: 0 });
  for (const [name, listeners] of Object.entries(followed))
    for (const user of listeners) oneOf(user, Object.keys(users), `chat.followed.${name}`);
  if (repeats !== undefined) oneOf(repeats, ['known', 'new'], 'chat.repeats');
  if (members !== undefined) oneOf(members, ['when-said', 'when-delivered'], 'chat.members');
  if (lateMarks !== undefined) oneOf(lateMarks, ['nothing', 'go-back'], 'chat.lateMarks');
  if (sorts !== undefined) oneOf(sorts, ['place', 'time'], 'chat.sorts');
}
