/**
 * A sales report is a projection of a shop's events. Some events commit out of order, and the projection occasionally
 * crashes.
 */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  EVERY_SALE,
  eventShop,
  eventShopChecks,
  eventShopNemesis,
  reportCrashes,
  type EventShopOptions,
} from './worlds/event-shop.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['event-driven systems', 'CQRS', 'projection', 'read model', 'event sourcing', 'checkpoint', 'exactly-once'],
  seed: 'missed-sale',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'sales per second' }) },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<EventShopOptions, 'gaps' | 'checkpoint'>) =>
    eventShop({ world, duration, ...params, ...own }),
  faults: reportCrashes,
  checks: eventShopChecks,
  nemesis: eventShopNemesis,
});

export default linkFixes([
  design({
    name: 'cqrs-projection-skipped-gap',
    title: 'Projection skips gaps in the event log',
    question:
      'Does a CQRS projection count every sale when it polls for events after the highest sequence number seen?',
    explanation:
      'Of two concurrent sales, the one with the higher sequence number commits first. The projection advances to that number and never asks for the lower one, so the read model misses a sale.',
    fixedBy: ['cqrs-projection-gap-tracking'],
    with: { gaps: 'skipped' },
    expect: violates(EVERY_SALE),
  }),
  design({
    name: 'cqrs-projection-separate-checkpoint',
    title: 'Projection with a separate checkpoint',
    question: 'Does a projection count each sale once when it stores its log position separately from its data?',
    explanation:
      'The projection saves the report first, and its position in the event log later. After a crash between the two, it resumes from the old position and counts some sales twice.',
    fixedBy: ['cqrs-projection-gap-tracking'],
    with: { checkpoint: 'apart' },
    expect: violates(EVERY_SALE),
  }),
  design({
    name: 'cqrs-projection-gap-tracking',
    title: 'Projection that tracks gaps',
    question:
      'Does a projection count each sale once when it tracks gaps and stores its position atomically with its data?',
    explanation:
      'The projection remembers the sequence numbers that it has skipped, and keeps asking for them. It saves its position in the same write as the report, so a crash cannot separate the two.',
    expect: holds(),
  }),
]);
