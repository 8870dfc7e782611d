/** The primary crashes while the first replica in the failover order lags by one second. */
import { choice, holds, s, span, violates } from '../sim/index.ts';
import {
  cutThenCrash,
  promotedGroup,
  promotedGroupChecks,
  promotedNemesis,
  type PromotedGroupOptions,
} from './worlds/promoted-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'failover',
    'replication lag',
    'asynchronous replication',
    'semi-synchronous replication',
    'RPO',
    'primary-replica replication',
    'read replica',
    'replica promotion',
  ],
  seed: 'failover-behind',
  params: { faultFor: span('3s', 'how long the primary is down') },
  duration: s(10),
  recovery: false,
  build: ({ world, duration }, own: Omit<PromotedGroupOptions, 'world' | 'duration'>) =>
    promotedGroup({ world, duration, ...own }),
  faults: (group) => cutThenCrash(group, { at: s(3), for: group.params.faultFor }),
  checks: promotedGroupChecks,
  nemesis: promotedNemesis,
});

export default linkFixes([
  design({
    name: 'failover-lagging-replica',
    title: 'Failover to a lagging replica',
    question: 'Do acknowledged writes survive failover to a lagging replica when replication is asynchronous?',
    explanation:
      'The primary acknowledges writes that are only on its own disk. The operator promotes the first replica in the failover order, and the writes that it had not received are truncated when the old primary rejoins.',
    fixedBy: ['failover-semi-sync'],
    params: {
      lostTail: choice<'cut' | 'fetch'>(
        'cut',
        ['cut', 'fetch'],
        "whether the old primary's unreplicated writes are truncated or fetched when it rejoins",
      ),
    },
    with: ({ lostTail }) => ({ replication: 'async', choose: 'rank', minResponses: 1, lostTail }),
    // Fetched writes are not lost, but they are unreadable until the old primary rejoins.
    expect: ({ lostTail }) =>
      violates([
        ...(lostTail === 'cut' ? ['no acknowledged write is lost'] : []),
        'a new primary has every acknowledged entry',
      ]),
  }),
  design({
    name: 'failover-semi-sync',
    title: 'Failover with semi-synchronous replication',
    question:
      'Do acknowledged writes survive failover to the most up-to-date replica when replication is semi-synchronous?',
    explanation:
      'A write is acknowledged once a replica also has it on disk. The operator fences two of the three nodes and promotes the one with the longer log, which has every acknowledged write. Reads are not guaranteed to be linearizable: an isolated primary serves reads until it learns of its successor.',
    with: { replication: 'semi-sync' },
    expect: holds(),
  }),
]);
