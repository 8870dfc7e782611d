/**
 * Matching for a dating app, built from existing models and a chat (chat.ts).
 *
 * ```text
 * phones ─► limiter ─► swipes ─► pairs (event store) ─┬─► profiles: unseen candidates ─► phones
 *                                                     └─► introductions ─► a chat for the pair
 * ```
 *
 * - Each pair of users has one event stream. The second like sees the first and creates the match in the same append,
 *   so a match is neither duplicated nor missed. A like is either undone before the match, or cannot be undone.
 * - A phone prefetches a few profiles. It sends the position of its last swipe when it requests more (read your
 *   writes), so no profile is shown twice.
 * - A match opens a chat, whose first message notifies both users on all their devices and by push.
 * - Swipes are rate-limited per user. After a crash, the limiter rejects all swipes until the lost counts would have
 *   expired.
 * - With `geography`, a user is offered the profiles within a radius, which a grid index finds (nearby-people.ts).
 * - A block is an event of the pair. It prevents a match and hides both profiles. A prefetched deck can be older than the
 *   block, so the phone checks each profile against the pair's stream before it shows it.
 *
 * Not modelled: users who move, the closing of a chat by a block, and the content of profiles.
 */
import { checkOptions, ConfigError, ms, oneOf, s, wholeNumber } from '../../sim/index.ts';
import type { Flow, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { commandServer, type CommandProtocol } from '../event-sourcing/command-server.ts';
import { eventStore } from '../event-sourcing/event-store.ts';
import { projection, type ProjectionOptions } from '../event-sourcing/projection.ts';
import type { Reaction } from '../event-sourcing/reaction.ts';
import { reactor } from '../event-sourcing/reactor.ts';
import { limiter } from '../limiter/limiter.ts';
import { slidingWindowLog } from '../limiter/sliding-window-log.ts';
import { chat, type Chat } from './chat.ts';
import type { ChatCommand } from './chat-events.ts';
import { nearbyPeople, type Geography } from './nearby-people.ts';
import { PAIRS, type SwipeCommand } from './pair-events.ts';
import { swiper, type SwiperOptions } from './swiper.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';

export interface MatchingOptions {
  /** The names of the users, at least two. */
  readonly people: readonly string[];
  /**
   * The users' behaviour on their phones.
   * @defaultValue The defaults of `swiper`.
   */
  readonly phone?: Omit<SwiperOptions, 'name' | 'swipes' | 'profiles' | 'pairs'>;
  /**
   * The users' positions, and the distance within which they are offered to each other.
   * @defaultValue Every user is offered to every other.
   */
  readonly geography?: Geography;
  /**
   * Whether phones check for a block `before-showing` each profile, or blocks apply only `in-recommendations`, which may
   * be stale.
   * @defaultValue `'before-showing'` if `phone.blocks` is above 0.
   */
  readonly blockCheck?: 'before-showing' | 'in-recommendations';
  /**
   * The maximum number of swipes per user per second, at least 1.
   * @defaultValue `5`
   */
  readonly limit?: number;
  /**
   * Whether a match is decided by the order of the pair's stream (`in-order`), or from an earlier read that may be
   * stale (`look-first`).
   * @defaultValue `'in-order'`
   */
  readonly decides?: 'in-order' | 'look-first';
  /**
   * Whether the handler that announces a match saves its checkpoint `afterwards` or `first`.
   * @defaultValue `'afterwards'`
   */
  readonly remembers?: 'afterwards' | 'first';
}

const OPTIONS: OptionFields<MatchingOptions> = {
  people: 'a list of names',
  phone: true,
  geography: true,
  blockCheck: true,
  limit: true,
  decides: true,
  remembers: true,
};

const GEOGRAPHY: OptionFields<Geography> = {
  positions: 'the position of each user',
  radius: 'a distance',
  cells: true,
};

export interface Matching {
  /** The chat service for matched users. */
  readonly talks: Chat;
  /** The event store with one stream per pair of users. */
  readonly pairs: NodeRef;
  readonly limiter: NodeRef<CommandProtocol<SwipeCommand>>;
  /** The phone of each user. */
  readonly phones: ReadonlyMap<string, NodeRef>;
}

/**
 * Creates a dating-app matching service, including a chat. Both users see each match once, and no user sees a profile
 * twice. See the `dating-match*` and `proximity-search*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function matching(world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>, options: MatchingOptions): Matching {
  checkOptions(options, OPTIONS, 'matching');
  const { people, phone = {}, remembers = 'afterwards' } = options;
  if (people.length < 2) throw new ConfigError('matching.people', people, 'at least two names');
  const decides = oneOf(options.decides ?? 'in-order', ['in-order', 'look-first'], 'matching.decides');
  const { geography, blockCheck = (phone.blocks ?? 0) > 0 ? 'before-showing' : 'in-recommendations' } = options;
  oneOf(blockCheck, ['before-showing', 'in-recommendations'], 'matching.blockCheck');
  const where = 'matching.geography';
  const nearby = geography && nearbyPeople(people, checkOptions(geography, GEOGRAPHY, where), where);

  const talks = chat(world, { users: Object.fromEntries(people.map((name) => [name, 1])) });
  const pairs = world.node('pairs', { actor: eventStore({ numbered: 'at-commit', role: 'pairs' }) });
  const conflicts = decides === 'in-order' ? 'decide-again' : 'append-again';
  const target = world.refs<CommandProtocol<SwipeCommand>>('swipes', 2);
  for (const ref of target)
    world.node(ref, { actor: commandServer({ ...PAIRS, store: pairs, conflicts, role: 'swipes' }) });

  const policy = slidingWindowLog({ limit: wholeNumber(options.limit ?? 5, 'matching.limit'), window: s(1) });
  const swipes = world.node('limiter', { actor: limiter({ target, policy, keyOf: whoSwipes, afterCrash: 'wait' }) });
  const profiles = world.node('profiles', { actor: projection({ ...unseenOf(people, nearby), store: pairs }) });
  const matched = introduces(talks.chats[0] as NodeRef<CommandProtocol<ChatCommand>>);
  world.node('introductions', {
    actor: reactor({ store: pairs, reactions: { matched }, checkpoint: remembers, role: 'introductions' }),
  });

  const phones = people.map((name) => {
    const actor = swiper({ ...phone, name, swipes, profiles, ...(blockCheck === 'before-showing' ? { pairs } : {}) });
    return [name, world.node(`${name}-swipes`, { actor })] as const;
  });
  return { talks, pairs, limiter: swipes, phones: new Map(phones) };
}

const whoSwipes = (_message: string, payload: unknown): string =>
  (payload as { readonly command: SwipeCommand }).command.by;

/** The number of profiles that a phone fetches at a time. */
const DECK = 4;

/**
 * Creates the projection of the profiles that each user has not seen. The order shows two users to each other at about
 * the same time.
 */
const unseenOf = (
  people: readonly string[],
  nearby: ReadonlyMap<string, ReadonlySet<string>> | undefined,
): Pick<ProjectionOptions<Map<string, Set<string>>>, 'initial' | 'apply' | 'query'> => ({
  initial: () => new Map(people.map((name) => [name, new Set([name])])),
  apply(seen, { type, data }) {
    const { by, of } = data as SwipeCommand;
    seen.get(by)?.add(of);
    if (type === 'blocked') seen.get(of)?.add(by);
  },
  query(seen, name) {
    const first = people.length - people.indexOf(name);
    return [...people.slice(first), ...people.slice(0, first)]
      .filter((one) => !seen.get(name)?.has(one) && (nearby?.get(name)?.has(one) ?? true))
      .slice(0, DECK);
  },
});

const introduces = (chats: NodeRef<CommandProtocol<ChatCommand>>): Reaction =>
  function* ({ stream: pair, data }, ctx): Flow<readonly []> {
    const { by, of } = data as SwipeCommand;
    const command: ChatCommand = { does: 'open', members: [by, of], says: `${by} and ${of} like each other` };
    yield* retryUntilResponse(ctx, chats, 'command', { stream: pair, operation: `match ${pair}`, command }, ms(300));
    return [];
  };
