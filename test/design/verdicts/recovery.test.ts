/** Recovery time: from the end of the last fault until goodput is back and stays back. */
import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../../scenarios/index.ts';
import { measureRecovery } from '../../../sim/check/recovery-time.ts';
import { ms, replay, reproOf, run, s } from '../../../sim/index.ts';
import { runDesign, scenarioFrom, statuses, verdictOf } from '../../support/short-timers.ts';

const design = ({ run: length, faults, within = '2s', users = 'rate: 40/s', more = '', expected = '' }) => `
question: Does it recover?
duration: ${length}
components:
  users: { type: clients, ${users}, calls: { api: { timeout: 500ms } } }
  api: { type: server, service time: 20ms }
  ${more}
faults: ${faults}
checks: { recovery: within ${within} }
${expected}`;

const timeOf = (result) => verdictOf(result, 'recovery').measured.value;

describe('a YAML design', () => {
  test('measures the time that a backlog takes to drain, whatever the length of the run', () => {
    const results = ['60s', '300s'].map((length) =>
      runDesign(design({ run: length, faults: '[{ pause: api, at: 20s, for: 4s }]' })),
    );
    expect(results.map(statuses)).toEqual([{ recovery: 'violated' }, { recovery: 'violated' }]);
    expect(timeOf(results[1])).toBe(timeOf(results[0]));
    expect(results[0].recovery).toMatchObject([
      { client: 'users', from: s(24), timeUs: timeOf(results[0]), status: 'recovered' },
    ]);
    // The last timeout shows independently when the backlog was gone.
    const lastFailure = results[0].operations.findLast(({ outcome }) => outcome !== 'ok').invokedAt - s(24);
    expect(lastFailure).toBeGreaterThan(s(8));
    expect(Math.abs(timeOf(results[0]) - lastFailure)).toBeLessThan(s(1));
  });

  test('counts slow responses as goodput while a backlog drains', () => {
    const text = design({ run: '16s', faults: '[{ pause: api, at: 5s, for: 4s }]', users: 'rate: 25/s' }).replace(
      '500ms',
      'never',
    );
    const times = Array.from({ length: 12 }, (_, seed) => timeOf(runDesign(text, { seed: String(seed) })));
    expect(times.filter((time) => time === null || time > ms(100))).toEqual([]);
  });

  test('does not recover if slow responses hide that capacity is below the baseline', () => {
    const text = design({ run: '30s', faults: '[{ slow: api, by: 2x, at: 5s }]' }).replace('500ms', 'never');
    expect(verdictOf(runDesign(text), 'recovery')).toMatchObject({ status: 'violated', measured: { value: null } });
  });

  test('holds when the service is back at once', () => {
    const result = runDesign(design({ run: '20s', faults: '[{ crash: api, at: 5s, for: 2s }]' }));
    expect(result.status).toBe('held');
    expect(timeOf(result)).toBeLessThan(ms(200));
  });

  test('counts from the start of a fault that never heals', () => {
    const down = runDesign(design({ run: '20s', faults: '[{ crash: api, at: 5s }]' }));
    expect([down.status, timeOf(down), down.recovery[0].from]).toEqual(['violated', null, s(5)]);
    const failover = runDesign(`
question: Does the standby take over?
duration: 12s
components:
  users: { type: clients, rate: 50/s, calls: db }
  db: { type: kv store, replicas: "2, sync", failover: after 1s }
faults: [{ crash: db.1, at: 4s }]
checks: { recovery: within 3s }`);
    expect(failover.status).toBe('held');
    expect(timeOf(failover)).toBeGreaterThan(ms(900));
  });

  test.each([
    ['the fault outlasts the run', '[{ crash: api, at: 5s, for: 30s }]', '2s'],
    ['the run ends before the deadline', '[{ crash: api, at: 5s }]', '30s'],
    ['no request succeeded before the fault', '[{ crash: api, at: 0s, for: 3s }]', '2s'],
  ])('is undecided if %s', (_case, faults, within) => {
    expect(runDesign(design({ run: '10s', faults, within })).status).toBe('undecided');
  });

  test('evaluates each client group separately, and ignores one that stopped before the fault', () => {
    const more = (until) =>
      `admins: { type: clients, rate: 2/s, until: ${until}, calls: office }\n  office: { type: server }`;
    const faults = '[{ crash: office, at: 8s }]';
    const { status, scopes } = verdictOf(runDesign(design({ run: '20s', faults, more: more('19s') })), 'recovery');
    expect([status, ...scopes.map((one) => `${one.scope} ${one.status}`)]).toEqual([
      'violated',
      'users held',
      'admins violated',
    ]);
    expect(runDesign(design({ run: '20s', faults, more: more('6s') })).status).toBe('held');
  });

  test.each([
    ['[{ crash: api, at: 4s, for: 1s }]', 'held'],
    ['[{ pause: api, at: 4s, for: 2s }]', 'violated'],
  ])('leaves out a later outage that a release causes without any fault: %s is %s', (faults, status) => {
    const more = 'next: { type: release, target: api, at: 30s, startup time: after 2s }';
    expect(runDesign(design({ run: '45s', faults, more, within: '3s' })).status).toBe(status);
  });

  test('requires only the baseline goodput when the load grows', () => {
    const text = design({
      run: '30s',
      faults: '[{ restart: gate, at: 8s }]',
      users: 'rate: [20/s, 200/s from 12s]',
      more: 'gate: { type: rate limiter, rate: 30/s, calls: api }',
    });
    expect(
      runDesign(text.replace('calls: { api:', 'calls: { gate:').replace('service time: 20ms', 'service time: 2ms'))
        .status,
    ).toBe('held');
  });
});

describe('a baseline run', () => {
  const text = design({ run: '20s', faults: '[{ crash: api, at: 5s }]', expected: 'expect: { violated: [recovery] }' });

  test('skips recovery and ignores expect', () => {
    expect(runDesign(text).expectation.met).toBe(true);
    expect(runDesign(text, { faults: [] })).toMatchObject({
      baseline: true,
      verdicts: [],
      notApplicable: [{ id: 'recovery' }],
      expectation: { met: true },
    });
  });

  test('still fails when another check is violated', () => {
    const slow = text
      .replace('checks: {', 'checks: { latency: 99% within 1ms,')
      .replace('[recovery]', '[recovery, latency]');
    expect(runDesign(slow, { faults: [] }).expectation.met).toBe(false);
  });

  test.each(['retry-storm', 'split-brain'])('of %s passes', (name) => {
    const scenario = bundledScenarios.find((one) => one.name === name);
    expect(run(scenario, { seed: '1', faults: [] })).toMatchObject({ status: 'held', expectation: { met: true } });
  });

  test('replays a repro that recorded recovery as undecided', () => {
    const repro = { ...reproOf(runDesign(text, { faults: [] })), status: 'undecided' };
    expect(replay(scenarioFrom(text), repro).outcome).toBe('identical');
  });
});

describe('measureRecovery', () => {
  /** 100 requests per second. The fault lasts from 10 s to 12 s. */
  const measure = (seconds, fails) => {
    const requests = Array.from({ length: 100 * seconds }, (_, i) => {
      const invokedAt = ms(10 * i);
      return {
        client: 'c',
        invokedAt,
        completedAt: invokedAt + ms(2),
        outcome: fails(invokedAt / s(1), i) ? 'fail' : 'ok',
      };
    });
    return measureRecovery({
      requests,
      unsent: () => [],
      firstFaultAt: s(10),
      from: s(12),
      end: s(seconds),
      share: 0.9,
    });
  };
  const between = (at, from, to) => at >= from && at < to;

  test('counts a relapse, however long the system was healthy before it', () => {
    const recovery = measure(400, (at) => between(at, 10, 13) || between(at, 300, 301));
    expect(recovery).toMatchObject({ status: 'recovered', time: ms(288_990) });
  });

  test('ignores isolated failures', () => {
    expect(measure(400, (at, i) => between(at, 10, 13) || i % 5000 === 2000)).toMatchObject({ time: ms(990) });
  });

  test('tolerates errors that also occur in the baseline', () => {
    const isFlaky = (i) => (Math.imul(i, 2654435761) >>> 8) % 10 === 0;
    const times = [40, 400].map((seconds) => measure(seconds, (at, i) => between(at, 10, 15) || isFlaky(i)).time);
    expect(times[1]).toBe(times[0]);
    expect(Math.abs(times[0] - s(3))).toBeLessThan(ms(200));
  });

  test('counts 95% of the baseline as recovered, but not 80%', () => {
    expect(measure(60, (at, i) => at >= 10 && i % 5 === 0).status).toBe('not recovered');
    expect(measure(60, (at, i) => at >= 10 && i % 20 === 0)).toMatchObject({ status: 'recovered', time: 0 });
  });
});
