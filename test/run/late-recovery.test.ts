import { describe, expect, test } from '@jest/globals';
import { recoveryText } from '../../reports/search/finding-text.ts';
import { GOODPUT_RECOVERS, goodputRecovers } from '../../sim/check/goodput.ts';
import { always, crash, defineScenario, explore, ms, profileNamed, run, s, violates } from '../../sim/index.ts';
import { Coordinator, secondaryChecksOf } from '../../sim/search/coordinator.ts';
import { SearchSpace } from '../../sim/search/strategies/search.ts';
import { idle, scenarioOf, ticker } from './ticking.ts';

/** After a crash of `a`, `isOk` decides each request by the time since the restart, or since the crash if `a` stays down. */
function service(isOk, { loadUntil = Infinity, ...more } = {}) {
  function prepare(world) {
    let downAt;
    const request = (ctx, n) => {
      const { life, status } = world.named('a');
      if (life > 0) downAt ??= world.now;
      if (status === 'up' && life > 0 && downAt > 0) downAt = -world.now;
      if (world.now > Math.min(loadUntil, world.end)) return;
      const isServed = life === 0 || isOk(world.now - Math.abs(downAt), n);
      ctx.completed(ctx.invoked({ f: 'read' }), isServed ? 'ok' : 'fail');
    };
    world.node('users', { actor: { ...ticker(request, ms(100)), role: 'client' } });
  }
  return scenarioOf({ a: idle() }, { duration: s(15), prepare, ...more });
}

const after = (seconds) => (since) => since >= s(seconds);
const never = () => false;
const HEALS = [crash({ node: 'a', at: s(3), for: s(1) })];
const STAYS = [crash({ node: 'a', at: s(3), stays: true })];

function outcomeOf(scenario, options) {
  const { verdicts, diagnostics } = run(scenario, { faults: HEALS, ...options });
  const late = diagnostics.find(({ code }) => code === 'late-recovery');
  return [verdicts.find(({ check }) => check === GOODPUT_RECOVERS)?.status, late && (late.cause ?? 'late')];
}

describe('without a deadline', () => {
  test.each([
    ['in time', after(2), ['held', undefined]],
    ['late, in the run', after(7), ['held', 'late']],
    ['after the end of the run', after(13), ['held', 'late']],
    ['after two minutes', after(120), ['held', 'late']],
    ['never', never, ['violated', undefined]],
    ['to a third', (_, n) => n % 3 === 0, ['violated', undefined]],
    ['only between relapses', (since) => since % s(10) > s(7), ['violated', undefined]],
  ])('goodput returns %s', (_name, isOk, expected) => {
    expect(outcomeOf(service(isOk))).toEqual(expected);
    expect(outcomeOf(service(isOk), { seed: 'x/+2s', reruns: false })).toEqual(expected);
  });

  test('the warning has the measured time', () => {
    const { diagnostics } = run(service(after(40)), { faults: HEALS });
    const { message } = diagnostics.find(({ code }) => code === 'late-recovery');
    expect(Number(/[\d.]+/.exec(message)[0])).toBeCloseTo(40, 0);
  });

  test.each([
    ['an outage', never, ['violated', undefined]],
    ['a lower goodput', (_, n) => n % 3 === 0, [undefined, 'permanent-fault']],
    ['streaks of failures', (_, n) => n % 50 < 15, [undefined, 'permanent-fault']],
    ['a slow failover', after(20), ['held', 'late']],
  ])('a permanent fault causes %s', (_name, isOk, expected) => {
    expect(outcomeOf(service(isOk), { faults: STAYS })).toEqual(expected);
  });

  test('a load of fixed length must show a long outage', () => {
    expect(outcomeOf(service(never, { loadUntil: s(12) }))).toEqual(['undecided', undefined]);
    expect(outcomeOf(service(never, { loadUntil: s(25) }))).toEqual(['violated', undefined]);
  });

  test('a copy of the scenario has none either', () => {
    expect(outcomeOf(defineScenario({ ...service(after(7)), nemesis: {} }))).toEqual(['held', 'late']);
  });
});

test.each([
  ['`recovery`', service(after(7), { recovery: '5s' })],
  ['`recovery` in a copy', { ...service(after(7)), recovery: s(4) }],
  ['a check', service(after(7), { checks: () => [goodputRecovers({ within: '5s' })] })],
  ['an expectation', service(after(7), { expect: violates(GOODPUT_RECOVERS) })],
])('a deadline from %s is violated', (_name, scenario) => {
  expect(outcomeOf(scenario)).toEqual(['violated', undefined]);
});

describe('a search', () => {
  const options = { seed: '1', profile: profileNamed('crashes'), strategy: 'random' };
  function summaryOf(scenario, more) {
    const search = explore(scenario, { ...options, count: 6, minimiseRuns: 5, bail: true, ...more });
    for (;;) {
      const { done, value } = search.next();
      if (done) return value;
    }
  }

  test('reports a late recovery as a warning', () => {
    const { findings, coverage } = summaryOf(service(after(20)));
    expect(findings).toEqual([]);
    expect(coverage.workWarnings).toMatchObject([{ code: 'late-recovery' }]);
  });

  test('continues after a lasting outage only for a declared check', () => {
    const { findings, schedules } = summaryOf(service(never));
    expect([findings[0].property, schedules]).toEqual([GOODPUT_RECOVERS, 6]);
    expect(summaryOf(service(never, { checks: () => [] })).schedules).toBeLessThan(6);
    expect(summaryOf(service(never, { recovery: '5s' })).schedules).toBeLessThan(6);
  });

  test.each([{ bail: true }, { stopsEarly: true }])('with %j is ended only by a declared check', (stopping) => {
    const space = new SearchSpace(service(never, { checks: () => [always('safe', () => true)] }), options);
    const secondary = secondaryChecksOf(space);
    const search = new Coordinator({ nodes: [], minimised: true, count: 1_000, secondary, ...stopping });
    const outcome = space.outcome(0);
    const fail = (check) => {
      const [index] = search.takeBatch(1);
      search.addBatch([{ ...outcome, index, schedule: [], status: 'violated', violated: [check], ways: [''] }]);
      return search.left;
    };
    expect(fail(GOODPUT_RECOVERS)).toBe(999);
    expect(fail('safe')).toBeLessThanOrEqual(100);
  });

  test('gives the finding of a recovery check no second time or verdict', () => {
    const [finding] = summaryOf(service(after(6), { recovery: '5s' })).findings;
    expect(recoveryText(finding)).toBeUndefined();
    expect(recoveryText({ ...finding, measuresRecovery: undefined })).toBeDefined();
  });
});
