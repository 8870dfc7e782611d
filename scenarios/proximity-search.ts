/** A dating app shows each user the profiles within 10 km, and some users block others. */
import { holds, instantText, linkDelay, ms, number, s, uniform, violates } from '../sim/index.ts';
import type { Check, Operation, RunView } from '../sim/index.ts';
import { matching, type Geography, type MatchingOptions } from '../models/index.ts';
import { finalCheck } from './worlds/final-check.ts';
import { LIMIT, matchChecks, matchNemesis, NOT_TWICE } from './worlds/match-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someSuccess } from './worlds/stateful-checks.ts';

const IN_RANGE = 'each user is offered exactly the profiles in range';
const BLOCKED = 'no profile is shown after a block';

const RADIUS = 10;
/** Eight users live near the corner at which four cells meet, and one lives far away. */
const POSITIONS: Geography['positions'] = {
  ann: [8, 8],
  bob: [9, 6],
  cy: [12, 9],
  dan: [11, 13],
  eve: [5, 9],
  flo: [40, 40],
  gus: [8, 12],
  hal: [12, 7],
  ida: [10, 11],
};
const PEOPLE = Object.keys(POSITIONS);

/** Names a user with their position and their cell of the search grid. */
function placed(user: string): string {
  const position = POSITIONS[user] ?? [];
  return `${user} (at ${position.join(', ')} in grid cell ${position.map((x) => Math.floor(x / RADIUS)).join(', ')})`;
}

function isInRange(one: string, other: string): boolean {
  const [x, y] = POSITIONS[one] ?? [0, 0];
  const [u, v] = POSITIONS[other] ?? [0, 0];
  return one !== other && (x - u) * (x - u) + (y - v) * (y - v) <= RADIUS * RADIUS;
}

/** The input of a phone's operation starts with the name of its user. */
const userOf = ({ input }: Operation): string => String(input).split(' ')[0] as string;
const operationsOf = (view: RunView, kind: string): readonly Operation[] =>
  view.operations.filter(({ f }) => f === kind);
const isBetween = (operation: Operation, one: string, other: string): boolean =>
  [userOf(operation), operation.key].sort().join() === [one, other].sort().join();

const offersAllInRange: Check = finalCheck(
  IN_RANGE,
  'a deck has only users in range, and is empty only after all of them',
  (view) => {
    const decks = operationsOf(view, 'browse').filter(({ outcome }) => outcome === 'ok');
    const swipes = operationsOf(view, 'swipe');
    const blocks = operationsOf(view, 'block');
    for (const browse of decks) {
      const user = userOf(browse);
      const deck = browse.output as readonly string[];
      const operations = [browse.id];
      const far = deck.find((other) => !isInRange(user, other));
      if (far !== undefined) return { sentence: `${user} was offered ${far}, who is out of range`, operations };
      const isEarlier = ({ invoked }: Operation): boolean => invoked < browse.completed;
      const isDone = (other: string): boolean =>
        swipes.some((one) => isEarlier(one) && userOf(one) === user && one.key === other) ||
        blocks.some((one) => isEarlier(one) && isBetween(one, user, other));
      const missed = deck.length > 0 ? undefined : PEOPLE.find((other) => isInRange(user, other) && !isDone(other));
      if (missed === undefined) continue;
      const sentence = `${placed(user)} ran out of profiles without seeing ${placed(missed)}, who is in range`;
      return { sentence, operations, at: browse.completedAt };
    }
    return decks.length === 0 ? 'nothing to check' : undefined;
  },
);

const respectsBlocks: Check = finalCheck(
  BLOCKED,
  'two users do not see each other once a block is acknowledged',
  (view) => {
    const shown = operationsOf(view, 'show').filter(({ outcome }) => outcome === 'ok');
    const blocks = operationsOf(view, 'block').filter(({ outcome }) => outcome === 'ok');
    for (const block of blocks) {
      const late = shown.find((one) => one.invoked > block.completed && isBetween(one, userOf(block), block.key));
      if (late === undefined) continue;
      const deck = operationsOf(view, 'browse').findLast(
        (one) => one.invoked < late.invoked && userOf(one) === userOf(late),
      ) as Operation;
      const sentence = `${userOf(late)} was shown ${late.key} after ${userOf(block)} had blocked ${block.key}, from a deck fetched at ${instantText(deck.completedAt)}`;
      return { sentence, operations: [deck.id, block.id, late.id], at: late.completedAt };
    }
    return shown.length === 0 || blocks.length === 0 ? 'nothing to check' : undefined;
  },
);

const design = defineVariants({
  tags: ['applications', 'dating app', 'geospatial index', 'geohash', 'blocking', 'stale read', 'CQRS'],
  seed: 'nearby-profile',
  params: { blocks: number(0.6, { min: 0, max: 1, doc: 'fraction of profiles that a user blocks' }) },
  duration: s(14),
  recovery: false,
  build({ world, params, duration }, own: Pick<Geography, 'cells'> & Pick<MatchingOptions, 'blockCheck'>) {
    const { cells = 'neighbours', blockCheck = 'before-showing' } = own;
    const look = uniform(ms(50), ms(150));
    const phone = { look, likes: 0.8, blocks: params.blocks, recordsViews: true, from: s(2), until: duration - s(5) };
    const geography = { positions: POSITIONS, radius: RADIUS, cells };
    return matching(world, { people: PEOPLE, phone, limit: LIMIT, geography, blockCheck });
  },
  faults: ({ pairs }) => [linkDelay({ from: pairs, to: 'profiles', at: s(2), for: s(3), extra: ms(200) })],
  checks: (built) => [
    offersAllInRange,
    respectsBlocks,
    ...matchChecks(built).filter(({ name }) => name === NOT_TWICE),
    someSuccess('a user is blocked', 'block', { roles: ['phone'] }),
  ],
  nemesis: matchNemesis,
});

export default linkFixes([
  design({
    name: 'proximity-search-one-cell',
    title: 'Proximity search in one grid cell',
    question: "Is every nearby user offered when the search reads only the user's own grid cell?",
    explanation:
      "The search reads only the grid cell that the user is in. Ann and Cy live 4 km apart but on different sides of a cell's border, so they are never offered to each other.",
    fixedBy: ['proximity-search-neighbour-cells'],
    with: { cells: 'own' },
    expect: violates(IN_RANGE),
  }),
  design({
    name: 'proximity-search-stale-blocks',
    title: 'Blocks applied only to recommendations',
    question: 'Does a blocked user still see the profile when blocks only filter the prefetched recommendations?',
    explanation:
      'Blocks only filter the list of recommendations when it is fetched. A phone that fetched its list before the block still shows the profile afterwards.',
    fixedBy: ['proximity-search-neighbour-cells'],
    with: { blockCheck: 'in-recommendations' },
    expect: violates(BLOCKED),
  }),
  design({
    name: 'proximity-search-neighbour-cells',
    title: 'Proximity search with a block check before each profile',
    question:
      'Are distance and blocks respected when neighbouring cells are searched and each profile is checked first?',
    explanation:
      'The search reads the neighbouring cells too, and filters the profiles by their real distance. The phone checks for a block just before it shows each profile.',
    expect: holds(),
  }),
]);
