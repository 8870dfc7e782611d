/** Two users of a dating app like each other at the same moment. */
import { holds, number, s, violates } from '../sim/index.ts';
import {
  BOTH_SEE,
  matchFaults,
  matchChecks,
  matchGroup,
  matchNemesis,
  NOT_TWICE,
  type MatchGroupOptions,
} from './worlds/match-group.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['applications', 'dating app', 'race condition', 'check-then-act', 'event sourcing', 'CQRS'],
  seed: 'ann-and-bob',
  params: { likes: number(0.8, { min: 0, max: 1, doc: 'fraction of profiles that a user likes' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, own: Omit<MatchGroupOptions, 'world' | 'duration' | 'likes'>) =>
    matchGroup({ world, duration, ...params, ...own }),
  faults: matchFaults,
  checks: matchChecks,
  nemesis: matchNemesis,
});

export default [
  // Each swipe looks for the other user's like, finds none and stores its own.
  design({
    name: 'dating-match-race',
    title: 'Match missed by a check-then-act race',
    question: "Do both users see a match when each swipe checks for the other's like before it is stored?",
    with: { decides: 'look-first' },
    expect: violates(BOTH_SEE),
  }),
  // The notifier records the match as announced, and crashes before it notifies either user.
  design({
    name: 'dating-match-lost-notification',
    title: 'Match marked as announced too early',
    question: 'Do both users see a match when it is marked as announced before the notifications are sent?',
    with: { remembers: 'first' },
    expect: violates(BOTH_SEE),
  }),
  // The read model does not yet include the latest swipes.
  design({
    name: 'dating-match-stale-read-model',
    title: 'Profiles served from a stale read model',
    question: 'Is a user shown a profile twice when phones fetch profiles from any read model, however stale?',
    with: { asks: 'any-view' },
    expect: violates(NOT_TWICE),
  }),
  // All swipes between two users are in one ordered stream, so the second like creates the match.
  design({
    name: 'dating-match-ordered-stream',
    title: 'Matching with one ordered stream per pair',
    question:
      'Do both users see each match once, and each profile once, when the swipes of a pair are totally ordered?',
    expect: holds(),
  }),
];
