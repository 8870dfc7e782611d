/** Tests the correct shop and bank designs under additional faults and parameters. */
import { expect, test } from '@jest/globals';
import { brownOut, diskFull, isolate, loss, restart, run, s } from '../../sim/index.ts';
import expiredAuthorisation from '../../scenarios/expired-authorisation.ts';
import sagaChoreography from '../../scenarios/saga-choreography.ts';
import dualWrite from '../../scenarios/dual-write.ts';
import untestedBackup from '../../scenarios/untested-backup.ts';
import readSkew from '../../scenarios/read-skew.ts';
import { designOf } from '../support/design.ts';

test('a merchant does not treat an unavailable provider as a decline', () => {
  const during = { at: s(2), for: s(3), probability: 0.3 };
  const faults = [
    loss({ from: 'provider', to: 'shop', ...during }),
    brownOut({ node: 'provider', factor: 1, ...during }),
  ];
  expect(run(designOf(expiredAuthorisation, 'expired-authorisation-capture-first'), { seed: '1', faults }).status).toBe(
    'held',
  );
});

test('a refunded order is not sold when the warehouse service replays its events', () => {
  const faults = [diskFull({ node: 'warehousing', at: s(1), for: s(5) }), restart({ node: 'warehousing', at: s(6) })];
  expect(run(designOf(sagaChoreography, 'saga-choreography-correct'), { seed: '1', faults }).status).toBe('held');
});

test('a broken way to notify billing is expected to fail @slow', () => {
  const { status, expectation } = run(designOf(dualWrite, 'dual-write-outbox'), {
    seed: '1',
    params: { tells: 'no-inbox' },
  });
  expect([status, expectation.met]).toEqual(['violated', true]);
});

test('without reports, more accounts give a higher transfer throughput @slow', () => {
  const [few, many] = [2, 128].map((accounts) => {
    const params = { accounts, mechanism: 'locks', clients: 10, reports: false };
    return run(designOf(readSkew, 'read-skew-isolated'), { seed: '1', params }).operations.filter(
      ({ outcome }) => outcome === 'ok',
    ).length;
  });
  expect(many).toBeGreaterThan(few);
});

test('a restore drill ignores late requests that reached a store after it was replaced', () => {
  const scenario = designOf(untestedBackup, 'untested-backup-restore-drills');
  const faults = [isolate({ node: 's1', at: '2.127s', for: '9.015s' })];
  expect(run(scenario, { seed: 'survive/493', params: { rate: 50 }, faults }).status).toBe('held');
});
