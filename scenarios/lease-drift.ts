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
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'consensus and coordination',
    'distributed lock',
    'lease',
    'fencing token',
    'clock skew',
    'clock drift',
    'leader lease',
  ],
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

export default linkFixes([
  design({
    name: 'lease-drift',
    title: 'Distributed lock with clock drift',
    question: "Does a lease give exclusive access to a shared document when the holder's clock runs slow?",
    explanation:
      'A holder with a slow clock keeps working after its lease has expired and been granted to another. The document accepts writes from both, so each overwrites changes that it has not seen.',
    fixedBy: ['lease-drift-fenced'],
    with: { fencing: false },
    expect: violates(['at most one holder acts', 'no work is overwritten']),
  }),
  design({
    name: 'lease-drift-fenced',
    title: 'Distributed lock with fencing tokens',
    question:
      'Do fencing tokens protect a shared document from a holder that does not know that its lease has expired?',
    explanation:
      'Each lease comes with a higher fencing token, and the document rejects a token that is lower than one it has seen. Two holders can still believe that they hold the lease, but only the newer one can write.',
    with: { fencing: true },
    checks: (group) => [...leaseGroupChecks(group), staleTokenRefused(group)],
    expect: holds(),
  }),
]);
