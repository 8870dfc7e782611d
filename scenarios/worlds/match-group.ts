/**
 * Ten users of a dating app swipe through each other's profiles. Variants differ in how a match is detected, and in
 * which read model phones trust.
 */
import { crash, eachHasOne, linkDelay, ms, partition, s, uniform } from '../../sim/index.ts';
import type { Check, Fault, Operation, RunView } from '../../sim/index.ts';
import {
  eventsOf,
  matching,
  messagePosition,
  type DeviceState,
  type EventStoreState,
  type Matching,
  type MatchingOptions,
  type ChatMessage,
  type SwipeCommand,
  type SwiperOptions,
} from '../../models/index.ts';
import { finalCheck } from './final-check.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

const PEOPLE = ['ann', 'bob', 'cy', 'dan', 'eve', 'flo', 'gus', 'hal', 'ida', 'jo'];
/** The number of swipes that a user may make in a second. */
export const LIMIT = 2;

export interface MatchGroupOptions
  extends Pick<MatchingOptions, 'decides' | 'remembers'>, Pick<SwiperOptions, 'asks'>, BuildContext {
  /** The fraction of profiles that a user likes. */
  readonly likes: number;
}

/** Swipes stop this long before the end of the run, so that both users can be notified of every match. */
const LAST_SWIPE = s(5);

export function matchGroup({ world, duration, likes, asks = 'own-swipes', ...own }: MatchGroupOptions): Matching {
  const look = uniform(ms(50), ms(150));
  const phone = { asks, look, likes, regrets: 0.1, from: s(2), until: duration - LAST_SWIPE };
  return matching(world, { people: PEOPLE, phone, limit: LIMIT, ...own });
}

export const BOTH_SEE = 'both users see a match exactly once';
export const NOT_TWICE = 'no user is shown a profile twice';

/** Returns the pairs of users who liked each other at the same time, whether or not the system noticed. */
function mutual(view: RunView, { pairs }: Matching): readonly string[] | undefined {
  const likes = new Map<string, Set<string>>();
  const found = new Set<string>();
  for (const { stream, type, data } of eventsOf(view.state<EventStoreState>(pairs)) ?? []) {
    const own = likes.get(stream) ?? new Set();
    likes.set(stream, own);
    const { by } = data as SwipeCommand;
    if (type === 'liked') own.add(by);
    if (type === 'undone') own.delete(by);
    if (own.size === 2) found.add(stream);
  }
  return view.state(pairs) === undefined ? undefined : [...found];
}

/** Returns the match announcements (the first message of each chat) on all phones. */
function announced(view: RunView, { talks }: Matching): readonly string[] | undefined {
  const store = view.state<EventStoreState>(talks.store);
  return (
    store &&
    [...talks.devices].flatMap(([user, devices]) =>
      devices.flatMap(({ id }) =>
        (view.state<DeviceState>(id)?.heard ?? []).flatMap((copy) => {
          const { chat, place } = messagePosition(copy);
          const event = store.events.get(store.streams.get(chat)?.positions[place] ?? 0);
          return (event?.data as ChatMessage | undefined)?.by === '' ? [`${chat} for ${user}`] : [];
        }),
      ),
    )
  );
}

const swipesOf = (view: RunView): readonly (readonly [string, readonly Operation[]])[] =>
  PEOPLE.map((user) => [
    user,
    view.operations.filter(({ f, input }) => f === 'swipe' && String(input).startsWith(`${user} `)),
  ]);

export const matchChecks = (built: Matching): readonly Check[] => [
  eachHasOne({
    name: BOTH_SEE,
    cause: 'match',
    effect: 'first message',
    causes: (view) => mutual(view, built)?.flatMap((pair) => pair.split('+').map((user) => `${pair} for ${user}`)),
    effects: (view) => announced(view, built),
  }),
  finalCheck(NOT_TWICE, 'each user is shown each profile at most once', (view) => {
    for (const [user, swipes] of swipesOf(view)) {
      const seen = new Map<string, number>();
      for (const { id, key = '' } of swipes) {
        const before = seen.get(key);
        if (before !== undefined) return { sentence: `${user} was shown ${key} twice`, operations: [before, id] };
        seen.set(key, id);
      }
    }
    return view.operations.length === 0 ? 'nothing to check' : undefined;
  }),
  finalCheck('no user exceeds the swipe limit', `no user makes more than ${LIMIT} swipes in a second`, (view) => {
    for (const [user, swipes] of swipesOf(view)) {
      const done = swipes.filter(({ outcome }) => outcome === 'ok');
      const late = done.find((last, i) => last.completedAt - (done[i - LIMIT]?.invokedAt ?? -Infinity) < s(1));
      if (late !== undefined) return { sentence: `${user} exceeded the swipe limit`, operations: [late.id] };
    }
    return view.operations.length === 0 ? 'nothing to check' : undefined;
  }),
  someOperation('a swipe succeeds', ({ outcome }) => outcome === 'ok', {
    roles: ['phone'],
  }),
];

/** Delays match decisions, and crashes the announcing service while it is partitioned from the chats. */
export const matchFaults = ({ pairs }: Matching): readonly Fault[] => [
  ...['swipes1', 'swipes2'].map((from) =>
    linkDelay({ from, to: pairs, at: s(2), for: s(5), extra: { kind: 'constant', value: ms(180) } }),
  ),
  linkDelay({ from: pairs, to: 'profiles', at: s(2), for: s(5), extra: { kind: 'constant', value: ms(300) } }),
  partition({ groups: [['introductions'], ['chats1']], at: s(7), for: s(2) }),
  crash({ node: 'introductions', at: s(8.5), for: ms(100) }),
];

const ALONE = [
  ...'store chats projection pictures uploads inboxes delivery push notices marks'.split(' '),
  ...'gateway pairs swipes introductions'.split(' '),
  ...PEOPLE.map((name) => `${name}1`),
];

/**
 * No service is replicated, so each must restart with its disk. The limiter gets no clock faults, because a fast clock
 * admits more.
 */
export const matchNemesis = healingNemesis({
  roles: {
    ...Object.fromEntries(ALONE.map((role) => [role, RECOVERABLE_FAULTS])),
    limiter: RECOVERABLE_FAULTS.filter((family) => family !== 'clock'),
    phone: CLIENT_FAULTS,
  },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(9),
});
