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
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['applications', 'dating app', 'race condition', 'check-then-act', 'event sourcing'],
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

export default linkFixes([
  design({
    name: 'dating-match-race',
    title: 'Match missed by a check-then-act race',
    question: "Do both users see a match when each swipe checks for the other's like before it is stored?",
    explanation:
      "Two users like each other at the same moment. Each swipe looks for the other's like before it stores its own, so both find none and no match is created.",
    fixedBy: ['dating-match-ordered-stream'],
    with: { decides: 'look-first' },
    expect: violates(BOTH_SEE),
  }),
  design({
    name: 'dating-match-lost-notification',
    title: 'Match marked as announced too early',
    question: 'Do both users see a match when it is marked as announced before the notifications are sent?',
    explanation:
      'The notifier records the match as announced, and crashes before it notifies the users. After the restart it skips that match, so they never see it.',
    fixedBy: ['dating-match-ordered-stream'],
    with: { remembers: 'first' },
    expect: violates(BOTH_SEE),
  }),
  design({
    name: 'dating-match-stale-read-model',
    title: 'Profiles served from a stale read model',
    question: 'Is a user shown a profile twice when phones fetch profiles from any read model, however stale?',
    explanation:
      "Profiles come from a read model that is updated asynchronously. It does not yet include the user's latest swipes, so it offers a profile that the user has already seen.",
    fixedBy: ['dating-match-ordered-stream'],
    with: { asks: 'any-view' },
    expect: violates(NOT_TWICE),
  }),
  design({
    name: 'dating-match-ordered-stream',
    title: 'Matching with one ordered stream per pair',
    question:
      'Do both users see each match once, and each profile once, when the swipes of a pair are totally ordered?',
    explanation:
      'All swipes between two users are in one ordered stream, so the second like always sees the first and creates the match. The match is marked as announced only after the notifications, and phones read only from a model that includes their own swipes.',
    expect: holds(),
  }),
]);
