import { describe, expect, test } from '@jest/globals';
import {
  crash,
  defineScenario,
  fullJitter,
  holds,
  lastWritesKept,
  ms,
  partition,
  run,
  s,
  type RunView,
} from '../../../sim/index.ts';
import {
  requestMix,
  client,
  failoverOperator,
  nextAddress,
  openLoop,
  primaryReplica,
  type Policy,
  type ReplicaProtocol,
  type ReplicaState,
} from '../../../models/index.ts';
import failover from '../../../scenarios/failover.ts';
import { designOf } from '../../support/design.ts';

/** Checks that the final primary has each key's last acknowledged write. */
const lastWrites = lastWritesKept({
  values(view: RunView) {
    const states = view.nodes.flatMap(({ role, state }) => (role === 'replica' ? [state as ReplicaState] : []));
    const primary = states.find((state) => state?.role === 'primary');
    return primary && new Map(Object.entries(primary.store.values));
  },
});

const behind = designOf(failover, 'failover-lagging-replica');
const watched = {
  ...behind,
  checks: (built: Parameters<typeof behind.checks>[0]) => [...behind.checks(built), lastWrites],
};

/** A scenario whose writes carry idempotency keys, like all component requests. */
const named = defineScenario({
  name: 'named-writes',
  question: 'Can a recovered update overwrite a later write?',
  duration: s(9),
  recovery: false,
  build({ world }) {
    const nodes = world.refs<ReplicaProtocol>('n', 3);
    const actor = primaryReplica({ nodes, failover: 'operator', replication: 'async', lostTail: 'fetch' });
    for (const node of nodes) world.node(node, { actor });
    world.node('operator', { actor: failoverOperator({ nodes, choose: 'rank', minResponses: 1 }) });
    const writer = client({
      ...requestMix({ keys: 3, reads: 0 }),
      target: nodes,
      routing: 'sticky',
      policies: [nextAddress({ addresses: 3 }) as Policy],
      retry: fullJitter({ attempts: 5, base: ms(50) }),
      timeout: ms(200),
      workload: openLoop({ rate: 20, from: s(1), until: s(5) }),
    });
    world.node('ann', { actor: writer });
    return {};
  },
  // Ann and n1 are partitioned from the rest for a second. The partition heals after her last write.
  faults: () => [
    partition({ at: s(2), for: s(1), groups: [['n1', 'ann'], ['*']] }),
    crash({ at: s(3), for: s(3), node: 'n1' }),
  ],
  checks: () => [lastWrites],
  expect: holds(),
});

describe('updates that only a former primary has', () => {
  test.each(['1', '2', '3'])(
    'are recovered with lostTail: fetch, without overwriting later writes (seed %s)',
    (seed) => {
      const { verdicts, metrics } = run(watched, { seed, params: { lostTail: 'fetch' } });
      const status = new Map(verdicts.map((verdict) => [verdict.check, verdict.status]));
      expect(status.get('no acknowledged write is lost')).toBe('held');
      expect(status.get('the last acknowledged write is kept')).toBe('held');
      expect(JSON.stringify(metrics)).toContain('returned');
    },
  );

  test('do not overwrite later writes that have idempotency keys', () => {
    const { verdicts, metrics } = run(named, { seed: '1' });
    expect(verdicts.map(({ status, message }) => [status, message])).toEqual([['held', expect.any(String)]]);
    expect(metrics.counters.find(({ name }) => name === 'returned')?.value).toBeGreaterThan(5);
  });

  test('are truncated by default', () => {
    const { verdicts } = run(behind, { seed: '1' });
    expect(verdicts.find(({ check }) => check === 'no acknowledged write is lost')?.status).toBe('violated');
  });
});
