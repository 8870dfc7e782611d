/** Most storms of a busy design run at a quarter of its load. */
import { describe, expect, test } from '@jest/globals';
import { explore, parseSchedule, profileNamed, replay, run } from '../../sim/index.ts';
import { SearchSpace } from '../../sim/search/index.ts';
import { scenarioFrom } from '../support/run-design.ts';

const SAFETY = 'writes: never lost, primaries: at most one';

const store = ({ rate = '40/s', policy = 'majority', checks = `${SAFETY}, recovery: within 5s` } = {}) =>
  scenarioFrom(`
question: Does a failover lose writes?
duration: 6s
components:
  users: { type: clients, rate: ${rate}, reads: 50%, keys: 10, calls: { db: { timeout: 500ms, retries: 2 } } }
  db: { type: kv store, replicas: '2, sync', failover: 1s, failover policy: ${policy}, deduplication: yes }
checks: { ${checks} }`);

const OPTIONS = { seed: '1', profile: profileNamed('mixed') };

/** Returns the rate that each of the first schedules sets, by the source of the schedule. */
function ratesOf(scenario, params) {
  const space = new SearchSpace(scenario, { ...OPTIONS, params });
  const indices = Array.from({ length: 100 }, (_, index) => index);
  const bySource = Object.groupBy(indices, (index) => (space.turnAt(index).source === 'storm' ? 'storms' : 'others'));
  const rateAt = (index) => space.inputsAt(index).params['users.rate'];
  return { storms: bySource.storms.map(rateAt), others: bySource.others.map(rateAt) };
}

describe('the load of storms', () => {
  test('is lower in most of them, and in no other schedule', () => {
    const { storms, others } = ratesOf(store());
    expect(new Set(storms)).toEqual(new Set(['10/s', undefined]));
    expect(storms.filter(Boolean).length).toBeGreaterThan(storms.length / 2);
    expect(new Set(others)).toEqual(new Set([undefined]));
  });

  test('follows a rate that a parameter sets', () => {
    expect(new Set(ratesOf(store(), { 'users.rate': '200/s' }).storms)).toEqual(new Set(['50/s', '200/s']));
  });

  test('keeps the shape of a schedule of rates', () => {
    const scenario = store({ rate: '[20/s, spike to 80/s at 2s for 1s]' });
    const rate = ratesOf(scenario).storms.find(Boolean);
    const requestsAt = (params) => run(scenario, { seed: '1', params }).operations.length;
    expect(requestsAt({ 'users.rate': rate }) / requestsAt({})).toBeCloseTo(0.25, 1);
  });

  test.each([
    ['a low rate', { rate: '15/s' }],
    ['recovery as the only check', { checks: 'recovery: within 5s' }],
  ])('stays as it is with %s', (_, changes) => {
    expect(new Set(ratesOf(store(changes)).storms)).toEqual(new Set([undefined]));
  });

  test('decides whether recovery is evaluated', () => {
    const { scenario } = new SearchSpace(store(), OPTIONS);
    const faults = parseSchedule([{ kind: 'crash', node: 'db.1', at: '2s', for: '1s' }]);
    const idsAt = (params) => run(scenario, { seed: '1/storm1/+8s-load', faults, params }).verdicts.map(({ id }) => id);
    expect(idsAt({})).toContain('recovery');
    expect(idsAt({ 'users.rate': '10/s' })).toEqual(idsAt({}).filter((id) => id !== 'recovery'));
  });

  test('is in the repro of a failure that needs it, and never in its pasted test @slow', () => {
    const scenario = store({ policy: 'no majority', checks: SAFETY });
    const findings = ['1', '2', '3', '4'].map((seed) => {
      const options = { ...OPTIONS, seed, strategy: 'storm', count: 30, bail: true, minimiseRuns: 12 };
      return explore(scenario, options).find(({ kind }) => kind === 'finding').finding;
    });
    for (const { property, repro, regression, minimising } of findings) {
      const statusIn = (options) => run(scenario, options).verdicts.find(({ check }) => check === property).status;
      expect(repro.params['users.rate']).toBe(minimising.stormLoad?.['users.rate']);
      expect(replay(scenario, repro).result.status).toBe('violated');
      if (regression)
        expect(statusIn({ seed: regression.seed, faults: parseSchedule(regression.faults) })).toBe('violated');
    }
    expect(new Set(findings.map(({ minimising }) => minimising.stormLoad?.['users.rate']))).toEqual(
      new Set(['10/s', undefined]),
    );
    expect(findings.some(({ regression }) => regression)).toBe(true);
  });
});
