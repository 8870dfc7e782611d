/** Both sides of a partition edit the same values, and one node's clock is behind. */
import { holds, ms, s, violates } from '../sim/index.ts';
import { lwwValues, mergedCounter, mergedSet, siblings } from '../models/index.ts';
import {
  BASKET_EDITS_SURVIVE,
  cutOffAndBehind,
  multiPrimaryGroup,
  multiPrimaryGroupChecks,
  multiPrimaryNemesis,
  multiPrimaryParams,
  VISITORS_COUNTED,
  type MultiPrimaryGroupOptions,
} from './worlds/multi-primary-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'multi-primary',
    'conflict resolution',
    'last write wins',
    'LWW',
    'CRDT',
    'clock skew',
    'OR-set',
    'PN-counter',
  ],
  seed: 'concurrent-edits-lww',
  params: multiPrimaryParams,
  duration: s(9),
  recovery: s(1),
  build: ({ world, params, duration }, own: Pick<MultiPrimaryGroupOptions, 'baskets' | 'visitors'>) =>
    multiPrimaryGroup({ ...params, ...own, world, duration }),
  faults: (group) => cutOffAndBehind(group, { at: ms(1_500), for: group.params.faultFor }, group.params.behind),
  checks: multiPrimaryGroupChecks,
  nemesis: multiPrimaryNemesis,
});

export default linkFixes([
  design({
    name: 'concurrent-edits-lww',
    title: 'Concurrent edits with last write wins',
    question: 'Do edits on both sides of a partition survive when the last write wins?',
    explanation:
      "The last write wins according to the clock of the node that accepted it, and a basket or counter is a single value. Each side's changes overwrite the other's, and a node whose clock is behind loses even edits that had no conflict.",
    fixedBy: ['concurrent-edits-crdt'],
    with: { baskets: lwwValues(), visitors: lwwValues() },
    expect: violates([BASKET_EDITS_SURVIVE, VISITORS_COUNTED]),
  }),
  design({
    name: 'concurrent-edits-siblings',
    title: 'Concurrent edits merged by union',
    question: 'Do edits on both sides of a partition survive when the application merges siblings by union?',
    explanation:
      'Concurrent values are kept as siblings, and the application takes the union of the baskets. No added item is lost, but an item removed on one side reappears from the other (Dynamo, SOSP 2007, §4.4: "deleted items can resurface"). Counters lose increments, because the maximum of two counts is not their sum.',
    fixedBy: ['concurrent-edits-crdt'],
    with: { baskets: siblings(), visitors: siblings() },
    expect: violates(VISITORS_COUNTED, { also: [BASKET_EDITS_SURVIVE] }),
  }),
  design({
    name: 'concurrent-edits-crdt',
    title: 'Concurrent edits with CRDTs',
    question: 'Do edits on both sides of a partition survive when the values are CRDTs?',
    explanation:
      'The basket is an OR-set and the counter a PN-counter, so concurrent edits merge regardless of clocks. An acknowledged edit is not guaranteed to survive if its node is permanently lost before replicating it.',
    with: { baskets: mergedSet(), visitors: mergedCounter() },
    expect: holds(),
  }),
]);
