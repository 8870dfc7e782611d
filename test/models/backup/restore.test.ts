/** The data loss and downtime caused by losing a store, and the ways to restore it. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  crash,
  destroy,
  linearizable,
  ms,
  register,
  run,
  s,
  type Check,
  type Operation,
  type RunResult,
  type RunView,
} from '../../../sim/index.ts';
import { meetsRpo, meetsRto, type ProtectedStoreState, type ProxyState } from '../../../models/index.ts';
import { service, type Service, type ServiceOptions } from './service.ts';

/** A check that passes the final view of a run to a test. */
const atTheEnd = (look: (view: RunView) => void): Check => ({
  name: 'the end',
  kind: 'history',
  promise: 'the end is seen',
  begin: (view) => ({
    finish() {
      look(view);
      return { check: 'the end', kind: 'history', status: 'held', message: 'seen' };
    },
  }),
});

interface End {
  readonly result: RunResult;
  readonly proxy: ProxyState;
  /** The active store. */
  readonly store: ProtectedStoreState;
}

function endOf(options: ServiceOptions, seed = 'restore'): End {
  let end: Omit<End, 'result'> | undefined;
  const look = (view: RunView, { proxy: ref, stores }: Service): void => {
    const proxy = view.state<ProxyState>(ref) as ProxyState;
    const store = view.state<ProtectedStoreState>(stores[proxy.serving] as never) as ProtectedStoreState;
    end = { proxy: structuredClone(proxy), store: structuredClone(store) };
  };
  const checks = (built: Service): Check[] => [
    atTheEnd((view) => look(view, built)),
    ...(options.checks?.(built) ?? []),
  ];
  const result = run(service({ ...options, checks }), { seed });
  return { result, ...(end as Omit<End, 'result'>) };
}

/** Returns the acknowledged writes that the active store lacks. Each key must be written only once. */
const missingIn = ({ store, result }: End): readonly Operation[] =>
  result.operations.filter(
    ({ f, outcome, key, input }) => f === 'write' && outcome === 'ok' && store.rows.get(key) !== input,
  );

const verdictsOf = ({ result }: End): string[] =>
  result.verdicts.slice(1).map(({ status, message }) => `${status}: ${message}`);

const burnt = [destroy({ node: 's1', at: s(5) })];

test('a lost store is restored from its backup and the log, and the checks report RPO and RTO', () => {
  const checks = ({ proxy }: Service): Check[] => [
    meetsRpo({ proxy, objective: ms(250) }),
    meetsRto({ proxy, objective: s(2) }),
  ];
  expect(verdictsOf(endOf({ faults: burnt, checks }))).toEqual([
    'held: 7 acknowledged writes spanning 168ms were lost in the failover at 6.5117 s',
    'held: the service was down for 1.527s at most',
  ]);
});

test('a missed RPO or RTO is a violation', () => {
  const checks = ({ proxy }: Service): Check[] => [
    meetsRpo({ proxy, objective: ms(50) }),
    meetsRto({ proxy, objective: s(1) }),
  ];
  const verdicts = verdictsOf(endOf({ faults: burnt, checks }));
  expect(verdicts.map((text) => text.split(':')[0])).toEqual(['violated', 'violated']);
});

test('the RPO check is undecided if no store was replaced', () => {
  const end = endOf({ checks: ({ proxy }) => [meetsRpo({ proxy, objective: ms(50) })] });
  expect(verdictsOf(end)).toEqual(['undecided: not evaluated: no store was replaced']);
});

test('the loss metric counts the acknowledged writes that the restored store lacks @slow', async () => {
  const arbitrary = fc.record({
    seed: fc.string({ minLength: 1, maxLength: 4 }),
    at: fc.integer({ min: ms(500), max: s(7) }),
    standby: fc.constantFrom('hot' as const, 'warm' as const, 'cold' as const),
    log: fc.constantFrom('off' as const, ms(100), s(1)),
    incremental: fc.constantFrom('off' as const, ms(700)),
  });
  await fc.assert(
    fc.property(arbitrary, ({ seed, at, standby, ...backup }) => {
      const faults = [destroy({ node: 's1', at })];
      const end = endOf({ once: true, store: { standby }, backup: { full: s(3), ...backup }, faults }, seed);
      expect(end.proxy.losses.map(({ operations }) => operations)).toEqual([missingIn(end).length]);
    }),
    { numRuns: 30 },
  );
});

describe('a standby', () => {
  const withStandby = (standby: 'hot' | 'warm' | 'cold'): { away: number; lost: number } => {
    const { proxy } = endOf({ store: { standby, rowTime: ms(1) }, backup: { log: ms(400) }, rate: 400, faults: burnt });
    return {
      away: Math.max(...proxy.outages.map(({ from, to }) => to - from)),
      lost: proxy.losses[0]?.operations ?? NaN,
    };
  };

  test('recovers faster the hotter it is @slow', () => {
    const hot = withStandby('hot');
    const warm = withStandby('warm');
    const cold = withStandby('cold');
    expect(hot.away).toBeLessThan(warm.away);
    expect(warm.away).toBeLessThan(cold.away);
  });

  test('loses fewer writes when hot than a restore from the backup server does', () => {
    expect(withStandby('hot').lost).toBeLessThan(withStandby('cold').lost);
  });
});

describe('a planned restore', () => {
  const planned = (old: 'drained' | 'off' | 'on', standby: 'hot' | 'warm' | 'cold' = 'cold'): End =>
    endOf({
      store: { standby },
      proxy: { planned: [{ at: s(5), old }] },
      checks: () => [linearizable(register())],
    });

  test.each(['hot', 'warm', 'cold'] as const)('loses nothing when the old store is drained (%s)', (standby) => {
    const { proxy, result } = planned('drained', standby);
    expect([proxy.serving, proxy.losses.map(({ operations }) => operations)]).toEqual([1, [0]]);
    expect(result.verdicts.at(-1)?.status).toBe('held');
  });

  test('loses the writes accepted while the old store stays on', () => {
    const { proxy, result } = planned('on');
    expect(proxy.losses[0]?.operations).toBeGreaterThan(0);
    expect(result.verdicts.at(-1)?.status).toBe('violated');
  });

  test('loses the writes missing from the backups when the old store is switched off', () => {
    const { proxy } = planned('off');
    expect(proxy.losses[0]?.time).toBeLessThanOrEqual(ms(250));
    expect(proxy.losses[0]?.operations).toBeGreaterThan(0);
  });

  test('waits for an old store that is down, and drains it when it restarts', () => {
    const { proxy } = endOf({
      proxy: { failoverAfter: 'never', planned: [{ at: s(5) }] },
      faults: [crash({ node: 's1', at: s(4.9), for: s(1) })],
    });
    expect(proxy.losses.map(({ operations }) => operations)).toEqual([0]);
    expect(proxy.losses[0]?.at).toBeGreaterThan(s(5.9));
  });
});

test('point-in-time recovery restores all earlier writes and no later ones @slow', async () => {
  const arbitrary = fc.record({
    seed: fc.string({ minLength: 1, maxLength: 4 }),
    to: fc.integer({ min: ms(100), max: s(7) }),
    incremental: fc.constantFrom('off' as const, ms(700)),
  });
  await fc.assert(
    fc.property(arbitrary, ({ seed, to, incremental }) => {
      const backup = { full: ms(1_500), keep: 10, incremental };
      const end = endOf({ once: true, backup, proxy: { planned: [{ at: s(8), to }] } }, seed);
      const missing = new Set(missingIn(end));
      const before = end.result.operations.filter(({ completedAt }) => completedAt <= to);
      // Writes in flight at that time may or may not be restored.
      const after = end.result.operations.filter(({ invokedAt }) => invokedAt > to && invokedAt < s(7.9));
      expect(before.filter((write) => missing.has(write))).toEqual([]);
      expect(after.filter((write) => !missing.has(write))).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

test('a deletion is undone, and later writes are kept', () => {
  const deleted = { from: s(4), to: s(6) };
  const end = endOf({
    once: true,
    deletes: s(5),
    backup: { full: s(2), keep: 5 },
    proxy: { planned: [{ at: s(8), undo: deleted }] },
  });
  expect(end.result.operations.filter(({ f, outcome }) => f === 'remove' && outcome === 'ok').length).toBe(10);
  expect(missingIn(end)).toEqual([]);
});

test('recording a run does not change its digest @slow', () => {
  const scenario = service({
    store: { standby: 'hot' },
    backup: { full: s(3), incremental: ms(500), drills: s(1) },
    proxy: { planned: [{ at: s(5), undo: { from: s(4), to: s(5) } }] },
    deletes: s(4.5),
    faults: [destroy({ node: 's2', at: s(7) }), crash({ node: 'backup', at: s(6), for: ms(100) })],
  });
  expect(run(scenario, { seed: 'record', record: true }).digest).toBe(run(scenario, { seed: 'record' }).digest);
});

test('a stale health check does not demote a promoted store @slow', () => {
  const refused = Array.from({ length: 14 }, (_, i) => ms(5_000 + 25 * i)).map((at) => {
    const { result } = endOf({
      rate: 20,
      store: { standby: 'hot', refresh: ms(1) },
      proxy: { planned: [{ at }], every: ms(25) },
    });
    return result.operations.filter(({ outcome, invokedAt }) => outcome !== 'ok' && invokedAt > s(6)).length;
  });
  expect(refused).toEqual(refused.map(() => 0));
});
