/**
 * Correct systems, written as async nodes or actors without any opt-out. A default search must pass each of them.
 * With the parameters in `twin`, the system has one bug, and the same search must violate the check `violates`.
 */
export const CODE_SYSTEMS = [
  { file: 'async/cache.ts', twin: { bug: true }, violates: 'staleness within 1s' },
  { file: 'async/durable-queue.ts', twin: { bug: true }, violates: 'no acknowledged message is lost' },
  { file: 'async/election.ts', twin: { bug: true }, violates: 'one leader per term' },
  { file: 'async/health-monitor.ts', twin: { bug: true }, violates: 'the server is reported healthy' },
  { file: 'async/lease.ts', twin: { bug: true }, violates: 'linearizable register' },
  { file: 'async/payments.ts', twin: { bug: true }, violates: 'each operation takes effect once' },
  { file: 'async/quorum-register.ts', twin: { bug: true }, violates: 'linearizable register' },
  { file: 'async/raft.ts', twin: { bug: true }, violates: 'committed entries agree' },
  { file: 'async/rate-limiter.ts', twin: { bug: true }, violates: 'the limit is respected' },
  { file: 'actors/fenced-lock.ts', twin: { bug: true }, violates: 'linearizable fenced lock' },
  { file: 'actors/load-balancer.ts', twin: { bug: true }, violates: 'every running backend is in rotation' },
  { file: 'actors/majority-log.ts', twin: { bug: true }, violates: 'the majority keeps committing' },
  { file: 'actors/membership.ts', twin: { bug: true }, violates: 'only live members are listed' },
  { file: 'actors/retry-storm.ts', twin: { bug: true }, violates: 'goodput recovers' },
  { file: 'actors/two-phase-commit.ts', twin: { bug: true }, violates: 'the decisions agree' },
];
