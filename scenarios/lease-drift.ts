/**
 * A lease holder with a slow clock keeps using a lease that has expired. h1 continues to work after the service has
 * granted the lease to another holder. Later, a write from h2 is delayed in the network until long after its lease has
 * expired. A safety margin protects against bounded clock drift, but only a check at the resource protects against
 * delay.
 */
import { holds, number, s, span, violates } from '../sim/index.ts';
import {
  leaseGroup,
  leaseGroupChecks,
  leaseGroupFaults,
  leaseGroupNemesis,
  staleTokenRefused,
} from './worlds/lease-group.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['consensus and coordination', 'distributed lock', 'lease', 'fencing token', 'clock skew', 'clock drift'],
  seed: 'lease-drift',
  params: {
    driftPpm: number(-300_000, {
      min: -900_000,
      max: 0,
      doc: 'clock drift of h1 in parts per million; negative is slower',
    }),
    term: span('1s', 'lease duration'),
    margin: span('5ms', 'how long before expiry a holder stops using its lease'),
  },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params: { term, margin }, duration }, own: { fencing: boolean }) =>
    leaseGroup({ world, ...own, term, margin, duration }),
  faults: (group) => leaseGroupFaults(group, group.params.driftPpm),
  checks: leaseGroupChecks,
  nemesis: leaseGroupNemesis,
});

export default [
  // Each holder overwrites changes that it has not seen.
  design({
    name: 'lease-drift',
    title: 'Distributed lock with clock drift',
    question: "Does a lease give exclusive access to a shared document when the holder's clock runs slow?",
    with: { fencing: false },
    expect: violates(['at most one holder acts', 'no work is overwritten']),
  }),
  // Two holders still believe that they hold the lease at the same time, but the document rejects the lower token, so
  // only one can write.
  design({
    name: 'lease-drift-fenced',
    title: 'Distributed lock with fencing tokens',
    question:
      'Do fencing tokens protect a shared document from a holder that does not know that its lease has expired?',
    with: { fencing: true },
    checks: (group) => [...leaseGroupChecks(group), staleTokenRefused(group)],
    expect: holds(),
  }),
];
