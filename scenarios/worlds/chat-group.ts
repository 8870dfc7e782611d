/**
 * Four users in three chats: a private chat, a group in which one member leaves and rejoins and one is offline, and a
 * club that its members follow as a channel.
 */
import { clockStep, crash, exponential, fullJitter, linkDelay, ms, s, type Fault } from '../../sim/index.ts';
import {
  chat,
  client,
  openLoop,
  type ComponentProtocol,
  type Chat,
  type ChatCommand,
  type ChatOptions,
  type CommandProtocol,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';
import { recoverable } from './tolerated-faults.ts';

const MEMBERS = {
  'ann+bob': ['ann', 'bob'],
  friends: ['ann', 'bob', 'cy', 'dan'],
  club: ['ann', 'bob', 'cy'],
} as const;
/** The number of devices of each user. Dan's phone is switched off. */
const USERS = { ann: 2, bob: 2, cy: 1, dan: 0 };
const DEVICES = ['ann1', 'ann2', 'bob1', 'bob2', 'cy1'];

export interface ChatGroupOptions extends Omit<ChatOptions, 'users' | 'followed'>, BuildContext {
  /** The number of messages per second. */
  readonly rate: number;
}

/** Messages stop this long before the end of the run, so that every message can be read. */
const LAST_MESSAGE = s(8);
const RETRY = fullJitter({ attempts: 8, base: ms(50), cap: ms(500) });

export function chatGroup({ world, duration, rate, ...own }: ChatGroupOptions): Chat {
  const built = chat(world, { users: USERS, followed: { club: MEMBERS.club }, ...own });
  const names = Object.keys(MEMBERS) as (keyof typeof MEMBERS)[];
  const commands = { target: built.chats, timeout: ms(300), retry: RETRY };
  world.node('founder', {
    actor: client<CommandProtocol<ChatCommand>>({
      ...commands,
      workload: openLoop({ rate: 20, operations: 9 }),
      operation(_ctx, n) {
        const stream = names[n % names.length] as keyof typeof MEMBERS;
        const command: ChatCommand = { does: 'open', members: MEMBERS[stream] };
        return { message: 'command', payload: { stream, operation: `open ${stream}`, command }, f: 'open' };
      },
    }),
  });
  world.node('cy-moves', {
    actor: client<CommandProtocol<ChatCommand>>({
      ...commands,
      workload: openLoop({ gap: exponential({ mean: ms(400) }), from: s(2), until: duration - LAST_MESSAGE }),
      operation(_ctx, n) {
        const command: ChatCommand = { does: n % 2 === 0 ? 'leave' : 'join', who: 'cy' };
        return { message: 'command', payload: { stream: 'friends', operation: `cy-${n}`, command }, f: command.does };
      },
    }),
  });
  for (const who of ['ann', 'bob'])
    world.node(`${who}-writes`, {
      actor: client<ComponentProtocol>({
        target: built.uploads,
        timeout: ms(300),
        retry: RETRY,
        workload: openLoop({ rate: rate / 2, from: s(1), until: duration - LAST_MESSAGE }),
        operation(_ctx, n, draws) {
          const operation = `${who}-${n}`;
          const key = names[Math.floor(draws.next() * names.length)] as string;
          return { message: 'ask', payload: { op: 'do', key, value: who, operation }, f: 'say', key, input: operation };
        },
      }),
    });
  return built;
}

/**
 * Crashes servers with messages in progress, delays delivery while membership changes, steps a clock back, and restarts
 * a gateway and a phone.
 */
export const chatFaults = ({ chats, store, devices }: Chat): readonly Fault[] => [
  ...chats.map((to) => linkDelay({ from: store, to, at: s(2), for: s(5), extra: { kind: 'constant', value: ms(20) } })),
  ...chats.flatMap((node, i) =>
    Array.from({ length: 10 }, (_, n) => crash({ node, at: s(2) + i * ms(250) + n * ms(500), for: ms(50) })),
  ),
  crash({ node: 'delivery', at: s(5), for: s(3) }),
  crash({ node: 'gateway1', at: s(4.5), for: ms(500) }),
  clockStep({ node: store, at: s(3.5), for: s(1), by: -s(1) }),
  ...(devices.get('bob') ?? []).slice(0, 1).map((node) => crash({ node, at: s(6), for: ms(500) })),
];

/** These roles use their clocks only for timers, so they get no clock faults. */
const WAITS = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');

/** No service is replicated, so each must restart with its disk. */
export const chatGroupNemesis = healingNemesis({
  roles: {
    ...recoverable('store', 'chats', 'projection'),
    pictures: WAITS,
    uploads: WAITS,
    inboxes: WAITS,
    delivery: WAITS,
    push: WAITS,
    notices: WAITS,
    marks: WAITS,
    gateway: WAITS,
    ...Object.fromEntries(DEVICES.map((device) => [device, WAITS])),
    client: CLIENT_FAULTS,
  },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(9),
});
