import { describe, expect, test } from '@jest/globals';
import { run, type RunResult, type Scenario } from '../../sim/index.ts';
import deadBackendDesigns from '../../scenarios/dead-backend.ts';
import grayFailureDesigns from '../../scenarios/gray-failure.ts';
import loadBalancerDesigns from '../../scenarios/load-balancer.ts';
import { designOf } from '../support/design.ts';

const deadBackend = designOf(deadBackendDesigns, 'dead-backend');
const deadBackendHealthChecks = designOf(deadBackendDesigns, 'dead-backend-health-checks');
const grayFailureRoundRobin = designOf(grayFailureDesigns, 'gray-failure-round-robin');
const grayFailureLoadAware = designOf(grayFailureDesigns, 'gray-failure-load-aware');
const loadBalancerSpof = designOf(loadBalancerDesigns, 'load-balancer-spof');
const loadBalancerRedundant = designOf(loadBalancerDesigns, 'load-balancer-redundant');

const SEEDS = ['third', 'fourth'];

const count = ({ metrics }: RunResult, name: string, scope: RegExp): number =>
  metrics.counters.filter((c) => c.name === name && scope.test(c.scope)).reduce((sum, c) => sum + c.value, 0);

const known = new Map<string, readonly RunResult[]>();

function results(scenario: Scenario, params: Record<string, unknown> = {}): readonly RunResult[] {
  const name = `${scenario.name} ${JSON.stringify(params)}`;
  const all = known.get(name) ?? SEEDS.map((seed) => run(scenario, { seed, params }));
  known.set(name, all);
  return all;
}

const expectAsDeclared = (all: readonly RunResult[]): void => {
  for (const { expectation, seed } of all) expect({ seed, ...expectation }).toMatchObject({ met: true });
};

describe('one of five servers is dead', () => {
  test('one request in five is lost without health checks; with them none is lost and few reach the dead server', () => {
    const naive = results(deadBackend);
    const sound = results(deadBackendHealthChecks);
    expectAsDeclared([...naive, ...sound]);
    for (const [i, lossy] of naive.entries()) {
      const offered = count(lossy, 'offered', /^c\d/) * (3 / 8.5);
      expect(Math.abs(count(lossy, 'info', /^c\d/) / offered - 0.2)).toBeLessThan(0.03);
      expect(count(sound[i] as RunResult, 'info', /^c\d/)).toBe(0);
      expect(count(sound[i] as RunResult, 'retried', /^lb/)).toBeLessThan(25);
    }
  });
});

describe('one of five servers is slow', () => {
  test('round robin misses the SLO', () => expectAsDeclared(results(grayFailureRoundRobin)));

  test.each(['peak-ewma', 'least-connections', 'two-choices'])('%s meets the SLO', (policy) =>
    expectAsDeclared(results(grayFailureLoadAware, { policy })),
  );

  test('peak EWMA beats least connections, which beats round robin', () => {
    const late = (scenario: Scenario, params: Record<string, unknown> = {}): number =>
      results(scenario, params)
        .flatMap(({ verdicts }) => verdicts)
        .flatMap(({ id, message }) =>
          id === 'requests are answered in time' ? [100 - Number.parseFloat(message)] : [],
        )
        .reduce((sum, x) => sum + x, 0);
    const ewma = late(grayFailureLoadAware, { policy: 'peak-ewma' });
    const least = late(grayFailureLoadAware, { policy: 'least-connections' });
    const inTurn = late(grayFailureRoundRobin);
    expect(ewma).toBeLessThan(least);
    expect(least).toBeLessThan(inTurn / 2);
  });
});

describe('the load balancer crashes', () => {
  test('a single load balancer loses all requests', () => expectAsDeclared(results(loadBalancerSpof)));

  test.each(['shared-address', 'both-known'])('the second load balancer takes over (%s)', (redundancy) => {
    const all = results(loadBalancerRedundant, { redundancy });
    expectAsDeclared(all);
    for (const result of all) {
      expect(count(result, 'info', /^c\d/) + count(result, 'fail', /^c\d/)).toBe(0);
      expect(count(result, 'forwarded', /^lb2/)).toBeGreaterThan(100);
      expect(count(result, 'takeovers', /^lb2/)).toBe(redundancy === 'shared-address' ? 1 : 0);
    }
  });
});
