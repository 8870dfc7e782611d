/**
 * People who look for somebody, built from parts that exist and a chat (chat.ts).
 *
 *     phones ─► limiter ─► swipes ─► pairs, a store of events ─┬─► profiles: whom somebody has not seen yet ─► phones
 *                                                              └─► introductions ─► a chat of the two
 *
 * - What happens between two people is one stream. The second like finds the first, and is the match in the same step: no other swipe can find it too, and none can miss
 *   it. A like that is taken back is gone before the match, or it is too late.
 * - A phone keeps a few profiles to show. For more it names its last swipe, and the view that answers has it: nobody is shown twice.
 * - A match opens a chat, whose first message tells both, on all their devices and by push.
 * - Everybody has so many swipes a second. A limiter that has crashed admits nobody until nothing counts any more.
 *
 * Left out: where people are, whom they have blocked, and the profiles themselves.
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
import { PAIRS, type SwipeCommand } from './pair-events.ts';
import { swiper, type SwiperOptions } from './swiper.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';

export interface MatchingOptions {
  /** Names of at least two. */
  readonly people: readonly string[];
  /** What they do on their phones. */
  readonly phone?: Omit<SwiperOptions, 'name' | 'swipes' | 'profiles'>;
  /** Swipes of one person in a second, at least 1. Default 5. */
  readonly limit?: number;
  /** Whether a like is a match: by the order of what happens between the two, or by what was there when somebody looked. Default `in-order`. */
  readonly decides?: 'in-order' | 'look-first';
  /** When it is noted that a match was announced. Default `afterwards`. */
  readonly remembers?: 'afterwards' | 'first';
}

const OPTIONS: OptionFields<MatchingOptions> = {
  people: 'a list of names',
  phone: true,
  limit: true,
  decides: true,
  remembers: true,
};

export interface Matching {
  /** Where matches talk. */
  readonly talks: Chat;
  /** What has happened between people. */
  readonly pairs: NodeRef;
  readonly limiter: NodeRef<CommandProtocol<SwipeCommand>>;
  /** By person. */
  readonly phones: ReadonlyMap<string, NodeRef>;
}

/** Places all nodes, those of a chat among them. Throws ConfigError. */
export function matching(world: Pick<WorldBuilder, 'links' | 'node' | 'refs'>, options: MatchingOptions): Matching {
  checkOptions(options, OPTIONS, 'matching');
  const { people, phone = {}, remembers = 'afterwards' } = options;
  if (people.length < 2) throw new ConfigError('matching.people', people, 'at least two names');
  const decides = oneOf(options.decides ?? 'in-order', ['in-order', 'look-first'], 'matching.decides');

  const talks = chat(world, { users: Object.fromEntries(people.map((name) => [name, 1])) });
  const pairs = world.node('pairs', { actor: eventStore({ numbered: 'at-commit', role: 'pairs' }) });
  const conflicts = decides === 'in-order' ? 'decide-again' : 'append-again';
  const target = world.refs<CommandProtocol<SwipeCommand>>('swipes', 2);
  for (const ref of target)
    world.node(ref, { actor: commandServer({ ...PAIRS, store: pairs, conflicts, role: 'swipes' }) });

  const policy = slidingWindowLog({ limit: wholeNumber(options.limit ?? 5, 'matching.limit'), window: s(1) });
  const swipes = world.node('limiter', { actor: limiter({ target, policy, keyOf: whoSwipes, afterCrash: 'wait' }) });
  const profiles = world.node('profiles', { actor: projection({ ...unseenOf(people), store: pairs }) });
  const matched = introduces(talks.chats[0] as NodeRef<CommandProtocol<ChatCommand>>);
  world.node('introductions', {
    actor: reactor({ store: pairs, reactions: { matched }, remembers, role: 'introductions' }),
  });

  const phones = people.map((name) => {
    const actor = swiper({ ...phone, name, swipes, profiles });
    return [name, world.node(`${name}-swipes`, { actor })] as const;
  });
  return { talks, pairs, limiter: swipes, phones: new Map(phones) };
}

const whoSwipes = (_message: string, payload: unknown): string =>
  (payload as { readonly command: SwipeCommand }).command.by;

/** Profiles that a phone is given at once. */
const DECK = 4;

/** Looked at by a name: whom that person has not seen yet. Two are shown to each other at about the same time, while both are there. */
const unseenOf = (
  people: readonly string[],
): Pick<ProjectionOptions<Map<string, Set<string>>>, 'initial' | 'apply' | 'look'> => ({
  initial: () => new Map(people.map((name) => [name, new Set([name])])),
  apply(seen, { data }) {
    const { by, of } = data as SwipeCommand;
    seen.get(by)?.add(of);
  },
  look(seen, name) {
    const first = people.length - people.indexOf(name);
    return [...people.slice(first), ...people.slice(0, first)]
      .filter((one) => !seen.get(name)?.has(one))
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
