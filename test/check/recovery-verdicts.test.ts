import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { followRecoveries } from '../../sim/check/client-recovery.ts';
import { OutageMeter } from '../../sim/check/longest-outage.ts';
import { Deficit } from '../../sim/check/recovery-deficit.ts';
import { goodputRecovers, ms, s } from '../../sim/index.ts';
import { failing, FAILS, FAULT, HANGS, load, verdictOf, viewOf } from './scripted-requests.ts';

const check = goodputRecovers({ within: '2s' });
const withOutages = (...periods) => load(32, 10, failing(...periods));
const recoveriesOf = (requests, fields) => followRecoveries(viewOf(requests, { ...FAULT, ...fields }))();

describe('goodputRecovers', () => {
  test.each([
    ['ends with the fault', withOutages([5, 8]), 'held', 0],
    ['ends at the deadline', withOutages([5, 10.05]), 'held', s(2)],
    ['ends one request later', withOutages([5, 10.15]), 'violated', ms(2100)],
    ['returns for four requests', withOutages([5, 8], [20, 20.35]), 'held', 0],
    ['returns for five requests', withOutages([5, 8], [20, 20.45]), 'violated', ms(12_400)],
    ['never ends', withOutages([5, 32]), 'violated', null],
    ['outlasts a load that ends before the deadline', load(9, 10, failing([5, 9])), 'undecided', undefined],
  ])('an outage that %s', (_name, requests, status, time) => {
    const verdict = verdictOf(check, requests, FAULT);
    expect([verdict.status, verdict.measured?.value]).toEqual([status, time]);
  });

  test('is undecided without a fault', () => {
    expect(verdictOf(check, load(32, 10)).status).toBe('undecided');
  });

  test.each([
    ['succeeds', [], 'held'],
    ['fails twice', [200, 300], 'undecided'],
    ['fails three times', [200, 250, 300], 'violated'],
  ])('a rare endpoint that %s after the fault', (_name, failed, status) => {
    const rare = [10, 20, 200, 300, ...failed];
    const requests = load(32, 10, (_, i) => rare.includes(i) && { endpoint: 'pay', ...(failed.includes(i) && FAILS) });
    expect(verdictOf(check, requests, FAULT).status).toBe(status);
  });

  test.each([
    [['crashed', 'crashed'], 'undecided'],
    [['crashed', 'up'], 'held'],
  ])('an unused shard whose replicas are %j is %s', (statuses, expected) => {
    const nodes = statuses.map((status, i) => ({ id: `db-2.${i + 1}`, status }));
    const requests = load(32, 10, () => ({ shards: ['db-1'] }));
    expect(verdictOf(check, requests, { ...FAULT, nodes }).status).toBe(expected);
  });

  test.each([
    ['is healthy', withOutages([20, 22]), withOutages(), 'violated'],
    ['has the same outage', withOutages([20, 22]), withOutages([20, 22]), 'held'],
    ['has only one of two outages', withOutages([14, 16], [20, 22]), withOutages([20, 22]), 'violated'],
    ['stays down too', withOutages([20, 32]), withOutages([20, 32]), 'undecided'],
    ['has twice the successes', withOutages([15, 32]), withOutages([20, 32]), 'undecided'],
    ['has more than twice the successes', withOutages([14.85, 32]), withOutages([20, 32]), 'violated'],
    ['has three successes, and this one has one', withOutages([10.1, 32]), withOutages([10.3, 32]), 'undecided'],
    [
      'has a request that hangs from before the fault',
      withOutages([14, 16], [20, 22]),
      withOutages([20, 22]).map((one) => (one.id === 3 ? { ...one, ...HANGS } : one)),
      'violated',
    ],
  ])('if the run without faults %s', (_name, requests, operations, status) => {
    const run = check.begin(viewOf(requests, FAULT));
    expect(run.finish().status).toBe('violated');
    expect(run.withoutFaults({ nodes: [], operations }).status).toBe(status);
  });

  test.each([
    ['ends before the outage', '9s', {}, 'violated'],
    ['ends with the outage', '12s', {}, 'held'],
    ['ends with the run', '32s', {}, 'undecided'],
    ['precedes a permanent fault', '9s', { firstFaultAt: s(20), healedAt: undefined, recoveryFrom: s(20) }, 'held'],
    ['precedes a fault that outlasts the run', '9s', { firstFaultAt: s(20), healedAt: undefined }, 'undecided'],
  ])('a disturbance that %s', (_name, until, fields, status) => {
    const disturbed = goodputRecovers({ within: '2s', disturbances: [{ at: '5s', until }] });
    expect(verdictOf(disturbed, withOutages([5, 12]), fields).status).toBe(status);
  });
});

describe('the recovery of a client', () => {
  test.each([
    ['paused', 'recovered'],
    ['up', 'not recovered'],
  ])('that is %s with open requests is “%s”', (status, expected) => {
    const requests = load(32, 10, (second) => second >= 20 && HANGS);
    expect(recoveriesOf(requests, { nodes: [{ id: 'users', status }] })).toMatchObject([{ status: expected }]);
  });

  test.each([
    ['a load that has tripled', (second, i) => second >= 8 || i % 3 === 0, 'recovered'],
    ['a constant load', () => true, 'not recovered'],
  ])('with half of the requests of a rare endpoint rejected under %s', (_name, isSent, status) => {
    const all = load(32, 90, (second, i) => i % 45 === 0 && { endpoint: 'pay', ...(second > 8 && i % 2 && FAILS) });
    const requests = all.filter(({ id }) => isSent(id / 90, id));
    const healthy = load(4, 10, () => ({ endpoint: 'pay' }));
    const sorted = [...healthy, ...requests].sort((a, b) => a.invokedAt - b.invokedAt);
    expect(recoveriesOf(sorted)).toMatchObject([{ status }]);
  });

  test('is the same for a stream as for a stored history, even with delayed and unsent requests', async () => {
    const second = fc.integer({ min: 9, max: 25 });
    const property = fc.property(second, fc.boolean(), fc.boolean(), (until, isDelayed, hasUnsent) => {
      const requests = load(32, 10, (at, i) => ({
        ...(i % 2 === 0 ? failing([5, until])(at) : { client: 'admins' }),
        ...(isDelayed && at === 30 && { intendedAt: ms(29_500) }),
      }));
      const neverBegun = () => (hasUnsent ? [{ client: 'users', first: s(27), every: ms(10), count: 11 }] : []);
      const follow = (read) => {
        requests.forEach(read);
        return () => true;
      };
      const stored = recoveriesOf(requests, { neverBegun });
      const lastFailure = hasUnsent ? ms(27_100) : s(until) - ms(200);
      expect(stored.map(({ timeUs }) => timeUs)).toEqual([lastFailure - s(8), 0]);
      expect(recoveriesOf(requests, { neverBegun, follow })).toEqual(stored);
    });
    await fc.assert(property, {
      numRuns: 8,
      examples: [
        [9, true, false],
        [9, false, true],
      ],
    });
  });
});

describe('the last outage', () => {
  /** Each character is a request, one per microsecond, and `x` is a failure. */
  function lastOutage(outcomes, noise, baseline) {
    const deficit = new Deficit(0, noise, 1, baseline);
    for (let at = 0; at < outcomes.length; at++) {
      const isOk = outcomes[at] !== 'x';
      deficit.step(at, isOk ? -0.5 : 0.5, isOk, 0);
    }
    return deficit.lastOutage();
  }
  const CLEAN = { ok: 1000, failed: 0 };

  test.each([
    ['xx', 9],
    ['xxx', 52],
  ])('of a class moves to the later failures %s only if they are significant', (later, lastFailure) => {
    const outcomes = 'x'.repeat(10) + '.'.repeat(40) + later + '.'.repeat(40);
    expect(lastOutage(outcomes, 0, CLEAN)).toMatchObject({ lastFailure, isOver: true });
  });

  test.each([
    [2, false],
    [29, true],
  ])('of a degraded class, followed by %d successes, is over: %s', (successes, isOver) => {
    expect(lastOutage('.xx'.repeat(20) + '.'.repeat(successes), 0, CLEAN).isOver).toBe(isOver);
  });

  test('ends within noise of its peak, however long it is', () => {
    expect(lastOutage(`${'x'.repeat(40_000)}.`, 5)).toMatchObject({ lastFailure: 39_989, isOver: true });
  });
});

test.each([
  ['no failure', failing(), 0],
  ['two outages', failing([5, 7], [15, 18]), ms(2900)],
  ['two outages less than a second apart', failing([5, 7], [7.5, 9]), ms(3900)],
  ['failures during start-up', failing([0, 4.5], [10, 10.35]), ms(300)],
  ['two failures later than the fault', failing([10, 10.15]), 0],
  ['two failures that begin with the fault', failing([5, 5.15]), ms(100)],
  ['a stall', (second) => second >= 10 && second < 13 && { completedAt: s(13) }, s(3)],
  ['no success at all', failing([0, 32]), undefined],
])('the longest outage with %s', (_name, fieldsAt, longest) => {
  const meter = new OutageMeter({ firstFaultAt: s(5), from: s(8), end: s(32), share: 0.9 });
  for (const request of load(32, 10, fieldsAt)) meter.add(request);
  expect(meter.finish(0)).toBe(longest);
});
