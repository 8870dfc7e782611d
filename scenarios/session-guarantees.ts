/**
 * Replicas are partitioned from each other, and a session that moves between them reads older data than it has already
 * seen.
 */
import { holds, ms, s, span, violates } from '../sim/index.ts';
import { SESSION_GUARANTEES, type SessionGuarantee } from '../models/index.ts';
import { serversApart, sessionGroup, sessionGroupChecks, sessionNemesis } from './worlds/session-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'session guarantees',
    'read your writes',
    'monotonic reads',
    'causal consistency',
    'replication lag',
    'monotonic writes',
    'writes follow reads',
    'consistency models',
  ],
  seed: 'session-goes-back',
  params: { faultFor: span('2s', 'how long the servers cannot reach each other') },
  duration: s(8),
  recovery: s(1),
  build: ({ world, duration }, own: { promises: readonly SessionGuarantee[] }) =>
    sessionGroup({ world, duration, ...own }),
  faults: (group) => serversApart(group, { at: ms(1_500), for: group.params.faultFor }),
  checks: sessionGroupChecks,
  nemesis: sessionNemesis,
});

export default linkFixes([
  design({
    name: 'session-guarantees-none',
    title: 'Eventual consistency without session guarantees',
    question: 'Does a session that moves between replicas get read-your-writes and monotonic reads?',
    explanation:
      'Sessions use any server and keep no state. A client misses its own recent write, and data that it has read disappears at the next server.',
    fixedBy: ['session-guarantees-version-vectors'],
    with: { promises: [] },
    expect: violates(['read your writes', 'monotonic reads', 'causally consistent'], {
      also: ['monotonic writes', 'writes follow reads'],
    }),
  }),
  design({
    name: 'session-guarantees-version-vectors',
    title: 'Session guarantees with version vectors',
    question: 'Do version vectors carried by the session preserve its guarantees on every replica?',
    explanation:
      'A session carries version vectors of its reads and writes, and a server that is behind them sends the session elsewhere (Terry et al., 1994). That gives all four session guarantees, and so causal consistency. Availability is not guaranteed while the only sufficiently recent server is unreachable.',
    with: { promises: SESSION_GUARANTEES },
    expect: holds(),
  }),
]);
