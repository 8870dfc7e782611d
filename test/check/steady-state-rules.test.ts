import { describe, expect, test } from '@jest/globals';
import { backlogTrend } from '../../sim/check/steady-state/backlog-trend.ts';
import { requestEvidence } from '../../sim/check/steady-state/metric-evidence.ts';
import { steadyStateRules } from '../../sim/check/steady-state/steady-state.ts';
import * as sim from '../../sim/index.ts';
import { failing, FAILS, FAULT, load, viewOf } from './scripted-requests.ts';

const { ms, s } = sim;
const HELD = { check: 'c', kind: 'slo', status: 'held' };
const seriesOf = (sizeAt) => ({ bucketUs: s(1), values: Array.from({ length: 32 }, (_, i) => sizeAt(i + 0.5)) });

/** Returns the view of a run that requires a steady state. The node with `gauge` gets 100 items per second. */
function steadyView(requests, { gauge, fields, ...options } = {}) {
  const metrics = {
    toJSON: () => ({ gauges: gauge ? [gauge] : [] }),
    findGauge: () => gauge && { toJSON: () => gauge },
    largestCount: () => 3200,
  };
  const view = viewOf(requests, { metrics, ...fields });
  view.steadyState = steadyStateRules(
    { from: 0, until: '32s', durationParam: 'duration', ...options },
    new Map(),
  )(view);
  return view;
}

describe('a backlog', () => {
  const trendOf = (sizeAt, cycle) =>
    backlogTrend({ series: seriesOf(sizeAt), from: 0, until: s(32), cycle, arrivals: (a, b) => (b - a) / ms(10) });

  test('that grows by 10/s at 100 arrivals per second has a wait of 5 s after 50 s', () => {
    const trend = trendOf((second) => 10 * second);
    expect(trend).toMatchObject({ isCertain: true, growth: 10 });
    expect(trend.reaches(s(5))).toBeCloseTo(s(50));
  });

  test.each([
    [0, undefined],
    [5, undefined],
    [20, 20],
  ])('that adds %d/s to a cycle has the significant growth %s', (growth, expected) => {
    expect(trendOf((second) => 50 * (second % 16) + growth * second, s(16))?.growth).toBe(expected);
  });

  // A growth of 1/s is within the noise of the arrivals, so it counts only if it reaches the limit within 128 s.
  test.each([
    [0, 100, 'held'],
    [1, 120, 'undecided'],
    [1, 140, 'held'],
    [10, 10_000, 'undecided'],
  ])('that grows by %d/s towards a limit of %d is %s', (growth, limit, status) => {
    const gauge = { series: seriesOf((second) => growth * second), max: 32 * growth, capacity: limit };
    const view = steadyView(load(32, 10), { gauge, boundedQueues: [{ id: 'api' }] });
    const objective = { figure: 'api/queue.max', relation: '<=', limit };
    const held = { ...HELD, measured: { value: gauge.max } };
    expect(view.steadyState.judgeMetric(held, objective, [{ scope: 'api', name: 'queue' }]).status).toBe(status);
    expect(sim.availabilitySlo({ atLeast: 0.9 }).begin(view).finish().status).toBe(status);
  });

  test.each([
    ['has no gauge', undefined],
    ['has already been full', { series: seriesOf((second) => 10 * second), max: 320, capacity: 320 }],
  ])('in a bounded queue that %s is not extrapolated', (_name, gauge) => {
    const view = steadyView(load(32, 10), { gauge, boundedQueues: [{ id: 'api' }] });
    expect(sim.availabilitySlo({ atLeast: 0.9 }).begin(view).finish().status).toBe('held');
  });
});

describe('a longer run', () => {
  test.each([
    [{ status: 'held', pending: 60 }, { status: 'held' }],
    [{ status: 'held', pending: 61 }, { reason: 'worsening' }],
    [
      { status: 'violated', risks: ['r'] },
      { reason: 'worsening', risks: ['r'] },
    ],
    [{ status: 'undecided', reason: 'worsening' }, { reason: 'worsening' }],
    [{ status: 'undecided', reason: 'work-pending', pending: 1 }, { reason: 'worsening' }],
    [{ status: 'undecided', reason: 'unfinished-release', pending: 1 }, { status: 'held' }],
    [{ status: 'undecided', reason: 'nothing-to-evaluate' }, { status: 'held' }],
  ])('with %j turns a pass with 10 pending items into %j', (longer, expected) => {
    const rerun = () => [{ ...HELD, message: 'm', ...longer }];
    expect(steadyView([]).steadyState.confirmed([{ ...HELD, pending: 10 }], 1, rerun)).toMatchObject([expected]);
  });

  test.each([
    ['a rising queue', { name: 'cpu.queue', series: seriesOf((second) => second) }, 'undecided'],
    ['a level queue', { name: 'cpu.queue', series: seriesOf(() => 50) }, 'held'],
    ['a queue without a series', { name: 'cpu.queue' }, 'held'],
    ['another rising gauge', { name: 'memory', series: seriesOf((second) => second) }, 'held'],
  ])('is tried or skipped for %s', (_name, gauge, status) => {
    const rerun = () => [{ ...HELD, status: 'violated' }];
    expect(steadyView([], { gauge }).steadyState.confirmed([HELD], 1, rerun)).toMatchObject([{ status }]);
  });
});

describe('a release that takes 2 s per instance, under a load until 30 s,', () => {
  const options = { until: '30s', rollouts: [{ node: { id: 'v2' }, at: '5s', perInstance: '2s', instances: 3 }] };

  test.each([
    [{}, 'unfinished-release'],
    [{ rolling: 5 }, 'unfinished-release'],
    [{ done: 30 }, undefined],
    [{ done: 31 }, 'unfinished-release'],
    [{ done: 20, waiting: 25 }, undefined],
    [{ stuck: 28 }, undefined],
    [{ stuck: 29 }, 'unfinished-release'],
  ])('with the phases %j gives the reason %s', (phases, reason) => {
    const view = steadyView([], options);
    for (const [phase, second] of Object.entries(phases)) {
      view.now = s(second);
      view.steadyState.handled({ id: 'v2', phase, status: 'up' });
    }
    expect(view.steadyState.confirmed([HELD], 1, undefined)[0].reason).toBe(reason);
  });

  test.each([
    [{}, []],
    [{ status: 'undecided', reason: 'unfinished-release' }, [{ code: 'short-run', subject: 'v2' }]],
  ])('with %j in a longer run has the warnings %j', (longer, warnings) => {
    const { steadyState } = steadyView([], options);
    expect(steadyState.confirmed([HELD], 1, () => [{ ...HELD, ...longer }])).toEqual([HELD]);
    expect(steadyState.warnings([HELD])).toMatchObject(warnings);
  });
});

const failingAdmins = (_, i) => i % 20 === 0 && { client: 'admins', ...FAILS };

test.each([
  ['evenly spread failures', (_, i) => i % 20 === 0 && FAILS, {}, []],
  ['a failing client group', failingAdmins, {}, ['admins']],
  ['a failing client group with its own SLO', failingAdmins, { scope: 'admins' }, []],
  ['an outage', failing([8, 11]), {}, ['availability']],
  ['an outage within the recovery time', failing([8, 11]), { recovery: { within: '3s' } }, []],
  ['an outage after the recovery time', failing([12, 15]), { recovery: { within: '3s' } }, ['availability']],
])('the hidden misses of an SLO that holds despite %s', (_name, fieldsAt, { scope, ...options }, subjects) => {
  const view = steadyView(load(32, 10, fieldsAt), { fields: FAULT, ...options });
  const verdict = sim.availabilitySlo({ atLeast: 0.9 }).begin(view).finish();
  expect(verdict.status).toBe('held');
  const warnings = view.steadyState.warnings([{ ...verdict, scope }]);
  expect(warnings).toMatchObject(subjects.map((subject) => ({ code: 'hidden-miss', subject })));
});

test.each([
  ['fail', '<=', 0.25, 0.25, 1],
  ['info', '<=', 0.25, 0.25, 2],
  ['ok', '>=', 0.75, 0.25, 3],
  ['latency.p50', '<=', ms(1), 0.5, 4],
  ['latency.mean', '<=', ms(1), 0, 0],
])('the limit %s %s %d has a budget of %d and %d misses', (figure, relation, limit, budget, missed) => {
  const unusual = [FAILS, { outcome: 'info' }, { outcome: 'info' }, { completedAt: s(4) }];
  const evidence = requestEvidence({ figure, relation, limit }, viewOf(load(32, 1, (i) => unusual[i])));
  expect([evidence.budget, evidence.course.count('missed', 0, s(32))]).toEqual([budget, missed]);
});

test.each([
  [0, { status: 'held' }],
  [0.2, { status: 'undecided', reason: 'worsening' }],
])('a recovery with an excused outage and a latency that grows by %d s/s is %j', (growth, expected) => {
  const outage = failing([11, 13]);
  const requests = load(32, 50, (at) => outage(at) || { completedAt: Math.round(s(1) * at * (1 + growth)) });
  const run = sim.goodputRecovers({ within: '2s' }).begin(steadyView(requests, { fields: FAULT }));
  expect(run.finish().status).toBe('violated');
  expect(run.withoutFaults({ nodes: [], operations: load(32, 50, outage) })).toMatchObject(expected);
});

test.each([
  ['heals', 15],
  ['lasts', 32],
])('a latency SLO that excuses faults ignores the misses during one that %s', (_name, until) => {
  const fields = { faults: [{ at: s(10), until: s(until) }] };
  const view = steadyView(load(32, 10, failing([10, until])), { fields });
  const verdict = sim.latencySlo({ within: '100ms', excuse: 'faults' }).begin(view).finish();
  expect([verdict.status, view.steadyState.warnings([verdict])]).toEqual(['held', []]);
});
