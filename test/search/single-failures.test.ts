/** A missed SLO is an outage in seconds, and a search of a design judges it under single failures. */
import { describe, expect, test } from '@jest/globals';
import { crash, partition, pause, profileNamed, run, s, schedule, trafficSpike, zoneOutage } from '../../sim/index.ts';
import { explore, SearchSpace } from '../../sim/search/index.ts';
import { scenarioFrom } from '../support/run-design.ts';

const service = ({ db = 'replicas: 1, failover: 3s', duration = '30s', checks = '', more = '' } = {}) =>
  scenarioFrom(`
duration: ${duration}
components:
  users: { type: clients, rate: 20/s, calls: { db: { timeout: 500ms } } }
  db: { type: postgres, ${db} }
checks: { availability: 99.9%, ${checks} }
${more}`);

const availabilityOf = (scenario, faults) =>
  run(scenario, { seed: '1', faults }).verdicts.find(({ check }) => check === 'availability');

describe('an outage', () => {
  const PRIMARY = [crash({ node: 'db.1', at: '5s', for: '15s' })];

  test('of a failover ends by itself, and does not depend on the length of the run @slow', () => {
    const [short, long] = ['30s', '90s'].map((duration) => availabilityOf(service({ duration }), PRIMARY).outage);
    expect(short.end).toBe('by itself');
    expect(short.lengthUs / s(1)).toBeCloseTo(3, 0);
    expect(long.lengthUs).toBe(short.lengthUs);
    // 0.1 % of 30 days is 2,592 s.
    expect(short.perMonth * (short.lengthUs / s(1))).toBeGreaterThan(2_000);
    expect(short.perMonth * (short.lengthUs / s(1))).toBeLessThan(3_300);
  });

  test.each([
    ['with the fault', PRIMARY],
    ['never', [crash({ node: 'db.1', at: '5s' })]],
  ])('without a failover ends %s', (end, faults) => {
    expect(availabilityOf(service({ db: 'replicas: 1, failover: never' }), faults).outage.end).toBe(end);
  });

  test.each([
    ['5s', 'held'],
    ['2s', 'violated'],
  ])('of 3 s with `outages up to %s` is %s', (limit, status) => {
    expect(availabilityOf(service({ checks: `recovery: outages up to ${limit}` }), PRIMARY).status).toBe(status);
  });

  test('that lasts when the run ends is not accepted', () => {
    const scenario = service({ db: 'replicas: 1, failover: never', checks: 'recovery: outages up to 35s' });
    expect(availabilityOf(scenario, [crash({ node: 'db.1', at: '20s' })]).status).not.toBe('held');
  });

  test('that only the end of a pause causes has not lasted as long as the fault', () => {
    const scenario = scenarioFrom(`
duration: 45s
components:
  users: { type: clients, rate: 8/s, calls: { lb: { timeout: 3s, retries: 2 } } }
  lb: { type: load balancer, instances: 2, calls: gate }
  gate: { type: rate limiter, rate: 20/s, calls: api }
  api: { type: server }
checks: { availability: 99.9% }`);
    expect(availabilityOf(scenario, [pause({ node: 'lb.1', at: '2s', for: '30s' })]).outage.end).toBe('by itself');
  });

  test.each([
    ['after', [crash({ node: 'api', at: '10s', for: '2s' })]],
    ['before', [crash({ node: 'api', at: '50s', for: '2s' })]],
  ])('does not excuse a window that misses the SLO %s it', (_when, faults) => {
    const outcomeWith = (rate) =>
      availabilityOf(
        scenarioFrom(`
duration: 60s
components:
  users: { type: clients, rate: 50/s, calls: { api: { timeout: 200ms } } }
  api: { type: server, error rate: ${rate} }
checks: { availability: 97% in every 2s, recovery: outages up to 35s }`),
        faults,
      ).status;
    expect([outcomeWith('0%'), outcomeWith('2%')]).toEqual(['held', 'violated']);
  });

  test('is not claimed for an SLO that is also missed without faults', () => {
    const scenario = scenarioFrom(`
duration: 20s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, error rate: 20% }
checks: { availability: 99%, recovery: outages up to 35s }`);
    const verdict = availabilityOf(scenario, [crash({ node: 'api', at: '10s', for: '1s' })]);
    expect([verdict.status, verdict.outage]).toEqual(['violated', undefined]);
  });
});

describe('in a search, a missed SLO', () => {
  const WINDOW = { at: '3s', for: '4s' };
  const site = (more = '') =>
    scenarioFrom(`
duration: 20s
components:
  users: { type: clients, rate: 20/s, zones: c, calls: { api: { timeout: 300ms } } }
  api: { type: server, instances: 3, zones: [a, b], service time: 20ms, max queue: 5 }
checks: { availability: 99.9% }
${more}`);
  const down = (...nodes) => nodes.map((node) => crash({ node, ...WINDOW }));
  const outcomeOf = (scenario, faults) => {
    const { status, reason } = availabilityOf(
      new SearchSpace(scenario, { seed: '1', profile: profileNamed('mixed') }).scenario,
      faults,
    );
    return reason ?? status;
  };

  test.each([
    ['one machine', down('api.1'), 'violated'],
    ['one zone', [zoneOutage({ zone: 'a', ...WINDOW })], 'violated'],
    ['two machines', down('api.1', 'api.2'), 'several-failures'],
    ['a wide partition', [partition({ groups: [['api.1', 'api.2'], ['*']], ...WINDOW })], 'several-failures'],
    ['a spike', [trafficSpike({ nodes: ['users'], factor: 30, ...WINDOW })], 'several-failures'],
  ])('under the failure of %s is judged or listed', (_what, faults, expected) => {
    expect(outcomeOf(site(), faults)).toBe(expected);
  });

  test.each(['2', 'any'])('fails under two failures with `slo failures: %s`', (limit) => {
    expect(outcomeOf(site(`limits: { slo failures: ${limit} }`), down('api.1', 'api.2'))).toBe('violated');
  });
});

describe('a search', () => {
  function searched(scenario, count) {
    const events = explore(scenario, { seed: '1', profile: profileNamed('crashes'), count, minimiseRuns: 5 });
    for (;;) {
      const { done, value } = events.next();
      if (done) return value;
    }
  }

  test('accepts a failover within the limit, and lists its outage @slow', () => {
    const { findings, coverage } = searched(service({ checks: 'recovery: outages up to 6s' }), 12);
    expect(findings).toEqual([]);
    expect(coverage.outages).toContainEqual(expect.objectContaining({ target: 'db.1', endedBy: 'failover' }));
  });

  test('decides its checks although a default failover outlasts the run @slow', () => {
    const scenario = scenarioFrom(`
duration: 10s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: db }
  db: { type: kv store, replicas: "2, sync" }
checks: { writes: never lost }`);
    const space = new SearchSpace(scenario, { seed: '1', profile: profileNamed('crashes') });
    const trial = { seed: '1', params: {}, faults: schedule([crash({ node: 'db.1', at: '5s', for: '20s' })]) };
    const statusIn = ({ result }) => result.verdicts.find(({ check }) => check === 'writes').status;
    const outcome = { result: run(space.scenario, trial) };
    const decided = space.decided({ trial, outcome }, space.scenario);
    expect([statusIn(outcome), statusIn(decided.outcome)]).toEqual(['undecided', 'held']);
  });

  test.each([
    ['async', ['writes']],
    ['sync', []],
  ])('outlasts a default failover of a short run, and with %s replication finds %j @slow', (mode, expected) => {
    const scenario = scenarioFrom(`
duration: 10s
components:
  users: { type: clients, rate: 15/s, reads: 0%, calls: { db: { timeout: 200ms } } }
  db: { type: kv store, replicas: "1, ${mode}", replication lag: 600ms }
checks: { writes: never lost }`);
    expect([...new Set(searched(scenario, 6).findings.map(({ property }) => property))]).toEqual(expected);
  });

  test('outlasts a default timeout, after which a retry repeats an effect @slow', () => {
    const scenario = scenarioFrom(`
duration: 8s
components:
  users: { type: clients, rate: 5/s, reads: 0%, calls: { api: { retries: 1 } } }
  api: { type: server, calls: { mail: { timeout: never } } }
  mail: { type: courier }
checks: { effects: exactly once }`);
    const space = new SearchSpace(scenario, { seed: '1', profile: profileNamed('pauses') });
    expect(space.outcome(0).violated).toEqual(['effects']);
  });

  test('fails an outage that only its fault ends, although the first fault is shorter than the limit @slow @long', () => {
    const scenario = service({ db: 'replicas: 1, failover: never', checks: 'recovery: outages up to 35s' });
    expect(searched(scenario, 12).findings).not.toEqual([]);
  });
});
