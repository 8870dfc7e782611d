/**
 * A Raft leader with a slow clock serves reads under a lease. It responds locally if, by its own clock, a quorum has
 * responded within the lease period. It is then isolated, and the others elect a new leader. A lease that allows for
 * the drift has expired by then. A lease that trusts the clock (`driftBoundPpm` 0) has not, and the old leader returns
 * overwritten values. One slow clock and a partition are enough: all other clocks are correct.
 */
import { holds, number, s, violates } from '../sim/index.ts';
import { raftGroupChecks } from './worlds/raft-group.ts';
import { raftLease, raftLeaseFaults, raftLeaseNemesis } from './worlds/raft-lease.ts';
import { bundledScenario } from './worlds/variants.ts';

export default bundledScenario({
  name: 'raft-lease-clock',
  title: 'Raft lease reads with clock drift',
  question: "Are lease reads linearizable when the leader's clock runs slow?",
  explanation:
    'The leader serves reads locally while its lease lasts, and it is isolated while its clock runs slow. The lease is shortened by the largest expected drift, so it expires before the others elect a new leader. With `--param driftBoundPpm=0` it does not, and the old leader returns overwritten values.',
  tags: ['consensus and coordination', 'Raft', 'leader lease', 'clock skew', 'clock drift', 'linearizability'],
  params: {
    driftPpm: number(-700_000, {
      min: -900_000,
      max: 0,
      doc: 'clock drift of the leader in parts per million; negative is slower',
    }),
    driftBoundPpm: number(700_000, {
      min: 0,
      max: 999_999,
      doc: 'drift that the lease allows for, in parts per million',
    }),
  },
  duration: s(13),
  recovery: s(2),
  build: ({ world, params: { driftBoundPpm }, duration }) => raftLease({ world, driftBoundPpm, duration }),
  faults: (group) => raftLeaseFaults(group, group.params.driftPpm),
  checks: raftGroupChecks,
  expect: ({ driftPpm, driftBoundPpm }) => (-driftPpm <= driftBoundPpm ? holds() : violates('linearizable register')),
  nemesis: raftLeaseNemesis,
});
