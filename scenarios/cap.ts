/**
 * The CAP theorem: during a network partition, each side can either respond from its local state or reject requests.
 */
import { holds, s, violates } from '../sim/index.ts';
import { capChecks, capGroup, capParams, capSplit } from './worlds/cap-group.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'CAP theorem',
    'network partition',
    'linearizability',
    'quorum',
    'eventual consistency',
    'CP',
    'AP',
  ],
  seed: 'cap',
  params: capParams,
  duration: s(10),
  recovery: s(1),
  build: ({ world, duration }, own: { mode: 'available' | 'consistent' }) => capGroup({ world, duration, ...own }),
  faults: (group) => capSplit(group, { at: s(2), for: group.params.faultFor }),
  checks: capChecks,
  nemesis: { profiles: HEALING_PROFILES },
});

export default linkFixes([
  design({
    name: 'cap-available',
    title: 'CAP: choosing availability',
    question: 'Is a store linearizable when both sides of a network partition keep serving requests?',
    explanation:
      'Each node responds without consulting the others, so every request succeeds immediately on both sides. The sides read and overwrite different values, which is not linearizable, and converge after the partition heals.',
    fixedBy: ['cap-consistent'],
    with: { mode: 'available' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'cap-consistent',
    title: 'CAP: choosing consistency',
    question: 'Does a store stay linearizable when the minority side of a network partition rejects requests?',
    explanation:
      'Every operation needs a majority. The minority side rejects requests with a definite failure, so its clients know that nothing happened. Successful operations are linearizable, and the majority side is unaffected.',
    with: { mode: 'consistent' },
    expect: holds(),
  }),
]);
