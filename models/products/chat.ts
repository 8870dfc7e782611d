/**
 * A one-to-one and group chat, built from existing models.
 *
 * ```text
 * uploads ─► pictures                 ┌─► history: messages with their status
 *    └─────► chats ─► event store ────┼─► delivery ─► inboxes ─► gateways ─► devices
 *                         ▲           └─► notices ──► push                      │
 *                         └──────────────────────── marks ◄─────────────────────┘
 * ```
 *
 * - The sender gives each message an idempotency key. The store assigns its position, so all members see one order that
 *   does not depend on clocks.
 * - A picture is stored before the message that refers to it.
 * - `delivery` copies a message to the inbox of each member at the time of sending, and all of a user's devices
 *   subscribe to that inbox (fan-out on write). For a large group in `followed`, devices subscribe to the chat itself
 *   (fan-out on read).
 * - A device resumes from its last position on any gateway. A user who has not received a message in time gets a push
 *   notification.
 * - A receipt (mark) records the position up to which a user has received or read a chat. The first of the user's
 *   devices advances it.
 * - A message's status (ticks) is sent, delivered to all, or read by all.
 *
 * Not modelled: presence, typing indicators, and subscribing to a chat while a device is running.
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
import { deliveryHandler, pushHandler, receiptOf } from './chat-delivery.ts';
import { CHATS, receiptCommands, type ChatCommand } from './chat-events.ts';
import { historyOf } from './chat-history.ts';
import { courier, type CourierProtocol } from '../applications/courier.ts';

export interface ChatOptions {
  /** The number of devices of each user. Use 0 for a user who is offline. */
  readonly users: Readonly<Record<string, number>>;
  /**
   * The chats that use fan-out on read, each with the users whose devices subscribe to it.
   * @defaultValue All chats use fan-out on write.
   */
  readonly followed?: Readonly<Record<string, readonly string[]>>;
  /**
   * The time from delivery to a device until the user reads the message.
   * @defaultValue Exponential with a mean of 500 ms.
   */
  readonly reading?: Distribution;
  /**
   * The time after which an undelivered message triggers a push notification. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly pushAfter?: Duration;
  /**
   * Whether a retried message is deduplicated (`known`) or stored again (`new`).
   * @defaultValue `'known'`
   */
  readonly repeats?: 'known' | 'new';
  /**
   * Whether the recipients are the members when the message is sent or when it is delivered.
   * @defaultValue `'when-said'`
   */
  readonly members?: 'when-said' | 'when-delivered';
  /**
   * Whether a receipt from a lagging device is ignored (`nothing`) or moves the user's position back (`go-back`).
   * @defaultValue `'nothing'`
   */
  readonly lateMarks?: 'nothing' | 'go-back';
  /**
   * Whether the history sorts messages by stream position (`place`) or by timestamp (`time`).
   * @defaultValue `'place'`
   */
  readonly sorts?: 'place' | 'time';
}

const OPTIONS: OptionFields<ChatOptions> = {
  users: 'the number of devices of each user, by name',
  followed: true,
  reading: true,
  pushAfter: true,
  repeats: true,
  members: true,
  lateMarks: true,
  sorts: true,
};

export interface Chat {
  /** The servers that accept the commands `open`, `join`, `leave` and `say`. */
  readonly chats: readonly NodeRef<CommandProtocol<ChatCommand>>[];
  /**
   * Accepts messages with pictures, as `do` requests with the chat as the key, the sender as the value and the text as
   * the idempotency key.
   */
  readonly uploads: NodeRef<ComponentProtocol>;
  readonly store: NodeRef;
  readonly pictures: NodeRef;
  readonly history: NodeRef<ProjectionProtocol>;
  readonly push: NodeRef<CourierProtocol>;
  /** The devices of each user. */
  readonly devices: ReadonlyMap<string, readonly NodeRef<DeviceProtocol>[]>;
}

/** The number of messages that inboxes and gateways retain for redelivery. */
const REMEMBERS = 100_000;
/** Short heartbeat and reconnection timeouts, so that runs can be short. */
const PINGS = { pingInterval: ms(500), pingTimeout: ms(500) };
const CONNECTS = { connectTimeout: s(1), idleTimeout: s(2), reconnect: { first: ms(200), max: s(1) } };

/**
 * Creates a chat service from event streams, inboxes, gateways, devices and push notifications. Every member receives
 * each message once and in the same order, and a read message stays read. See the `chat*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function chat(world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>, options: ChatOptions): Chat {
  checkChat(options);
  const { users, followed = {}, repeats = 'known', members = 'when-said', sorts = 'place' } = options;

  // Store all messages in one total order.
  const store = world.node('store', { actor: eventStore({ numbered: 'at-commit' }) });
  const chats = world.refs<CommandProtocol<ChatCommand>>('chats', 2);
  const takesMessages = commandServer({ ...CHATS, store, repeats, role: 'chats' });
  for (const ref of chats) world.node(ref, { actor: takesMessages });
  const history = world.node('history', { actor: projection({ ...historyOf(sorts), store }) });

  // Store the picture before the message that refers to it.
  const pictures = world.node('pictures', { actor: kvStore({ role: 'pictures' }) });
  const calls = [{ target: pictures, payload: pictureOf }, { target: chats }];
  const uploads = world.node('uploads', serverNode({ calls, role: 'uploads' }));

  // Fan messages out to the members' inboxes.
  const inboxes = world.node('inboxes', { actor: messageFeed({ historySize: REMEMBERS, role: 'inboxes' }) });
  const isFollowed = (name: string): boolean => Object.hasOwn(followed, name);
  const said = deliveryHandler({ inboxes, isFollowed, ...(members === 'when-said' ? {} : { members: history }) });
  world.node('delivery', { actor: reactor({ store, inOrder: true, reactions: { said }, role: 'delivery' }) });

  // Send push notifications to offline users.
  const push = world.node('push', { actor: courier({ role: 'push' }) });
  const tells = pushHandler({ push, history, after: parsePeriod(options.pushAfter ?? s(1), 'chat.pushAfter') });
  world.node('notices', { actor: reactor({ store, concurrency: 1_000, reactions: { said: tells }, role: 'notices' }) });

  // Devices subscribe through gateways and send receipts.
  const marks = world.node('marks', {
    actor: commandServer({ ...receiptCommands(options.lateMarks === 'go-back'), store, role: 'marks' }),
  });
  const gateways = world.refs<PushGatewayProtocol>('gateway', 2);
  for (const ref of gateways)
    world.node(ref, { actor: pushGateway({ feed: inboxes, historySize: REMEMBERS, ...PINGS }) });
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

/** Creates a user's devices. Each has its own role, because no device can replace another. */
function devicesOf(
  world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>,
  { user, count, ...options }: Owned,
): readonly NodeRef<DeviceProtocol>[] {
  if (count === 0) return [];
  const devices = world.refs<DeviceProtocol>(user, count);
  for (const ref of devices) {
    const own = { begins: 'first', durable: true, role: ref.id } as const;
    world.node(ref, { actor: device({ ...options, ...CONNECTS, ...own }) });
    const pairs = options.gateways.flatMap((gateway) => [
      { from: ref, to: gateway, transport: 'stream' } as const,
      { from: gateway, to: ref, transport: 'stream' } as const,
    ]);
    world.links({ pairs });
  }
  return devices;
}

/** Builds the write of a picture, keyed by the id of its message. */
const pictureOf = ({ operation = '' }: ComponentRequest): Partial<ComponentRequest> => ({
  op: 'write',
  key: operation,
  value: operation,
});

function checkChat(options: ChatOptions): void {
  checkOptions(options, OPTIONS, 'chat');
  const { users, followed = {}, repeats, members, lateMarks, sorts } = options;
  for (const [user, count] of Object.entries(users)) wholeNumber(count, `chat.users.${user}`, { min: 0 });
  for (const [name, listeners] of Object.entries(followed))
    for (const user of listeners) oneOf(user, Object.keys(users), `chat.followed.${name}`);
  if (repeats !== undefined) oneOf(repeats, ['known', 'new'], 'chat.repeats');
  if (members !== undefined) oneOf(members, ['when-said', 'when-delivered'], 'chat.members');
  if (lateMarks !== undefined) oneOf(lateMarks, ['nothing', 'go-back'], 'chat.lateMarks');
  if (sorts !== undefined) oneOf(sorts, ['place', 'time'], 'chat.sorts');
}
