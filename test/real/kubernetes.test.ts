/**
 * Autoscaling, probes and restarts, compared with Kubernetes. No cluster runs here. The named cases restate those of
 * replica_calculator_test.go, and the others follow horizontal.go and the kubelet's source. The cases of rolling_test.go
 * are in test/models/deployment/rollout.test.ts.
 */
import { describe, expect, test } from '@jest/globals';
import { HorizontalAutoscaler } from '../../models/deployment/horizontal-autoscaler.ts';
import { s } from '../../sim/index.ts';
import { Supervisor } from '../../sim/world/nodes/supervisor.ts';
import { counterOf, runLines, successRate } from '../support/run-design.ts';

const service = (fields, faults, seconds, ...others) =>
  runLines({
    parts: ['users: { type: clients, rate: 10/s, calls: api }', `api: { type: server, ${fields} }`, ...others],
    faults,
    seconds,
  });
const kills = (result) => counterOf(result, 'api.controller', 'killed');

describe('the autoscaler', () => {
  test.each([
    // The current count, the target, the total CPU, the instances that are measured, down and starting, and the result.
    ['ScaleUp', 3, 0.3, 1.5, 3, 0, 0, 5],
    ['ScaleUpUnreadyLessScale', 3, 0.3, 1.2, 2, 0, 1, 4],
    ['ScaleUpUnreadyNoScale', 3, 0.3, 0.4, 1, 0, 2, 3],
    ['ScaleDown', 5, 0.5, 1.4, 5, 0, 0, 3],
    ['ScaleDownIncludeUnreadyPods', 5, 0.5, 0.9, 3, 0, 2, 2],
    ['ScaleDownExcludeUnscheduledPods', 5, 0.5, 0.1, 1, 0, 4, 1],
    ['EmptyMetrics', 4, 1, 0, 0, 4, 0, 4],
    ['MissingMetrics', 4, 1, 0.495, 2, 2, 0, 3],
    ['MissingMetricsNoChangeEq', 2, 1, 1, 1, 1, 0, 2],
    ['MissingMetricsNoChangeGt', 2, 1, 1.9, 1, 1, 0, 2],
    ['MissingMetricsNoChangeLt', 2, 1, 0.6, 1, 1, 0, 2],
    ['MissingMetricsUnreadyChange', 3, 0.5, 0.45, 1, 1, 1, 3],
    ['MissingMetricsUnreadyScaleUp', 3, 0.5, 2, 1, 1, 1, 4],
    ['MissingMetricsUnreadyScaleDown', 4, 0.5, 0.2, 2, 1, 1, 3],
    ['DuringRollingUpdateWithMaxSurge', 2, 0.5, 0.2, 2, 1, 0, 2],
  ])('%s', (_name, current, target, cpu, measured, down, starting, expected) => {
    const autoscaler = new HorizontalAutoscaler({ max: 99, cpu: target }, 'autoscale');
    expect(autoscaler.decide(current, { cpu, inFlight: 0, measured, down, starting }, 0, [], 0)).toBe(expected);
  });

  test.each([
    [{}, [4, 8, 16, 20]],
    [{ step: 4 }, [5, 10, 10, 10]],
  ])('with %j, a spike of two intervals scales one instance to %j', (options, expected) => {
    const autoscaler = new HorizontalAutoscaler({ max: 99, concurrency: 1, ...options }, 'autoscale');
    const recent = [];
    let count = 1;
    const counts = [20, 20, 1, 1].map(
      (inFlight, i) =>
        (count = autoscaler.decide(count, { cpu: 0, inFlight, measured: count, down: 0 }, 0, recent, s(15 * i))),
    );
    expect(counts).toEqual(expected);
  });

  test.each([
    ['', false],
    ['replace down instances: yes', true],
  ])('with `%s`, it scales out when half of the instances are down: %s', (field, scales) => {
    const result = service(
      `service time: 110ms, autoscale: { min: 2, max: 5, cpu: 65%, ${field} }`,
      ['kill: api.1, at: 1s'],
      17,
    );
    expect(counterOf(result, 'api.controller', 'scaled') > 0).toBe(scales);
  });
});

describe('the kubelet', () => {
  test('restarts at once, then backs off up to 5m, and forgets after 10m of uptime', () => {
    const supervisor = new Supervisor({ immediate: true }, 'supervisor');
    const waits = [1, 1, 1, 1, 1, 1, 1, 599, 601, 1].map((uptime, i) => {
      supervisor.started(s(1_000 * i));
      return supervisor.exited(s(1_000 * i + uptime)) / s(1);
    });
    expect(waits).toEqual([0, 10, 20, 40, 80, 160, 300, 300, 0, 10]);
  });

  test('restarts at once after the first OOM kill', () => {
    const result = service('memory: 3Mi, memory per request: 1Mi', ['slow: api, by: 1000x, at: 2s, for: 600ms'], 5);
    expect([counterOf(result, 'api', 'out-of-memory'), successRate(result, 3)]).toEqual([1, 1]);
  });

  test.each([
    // The default probes at 10s, 20s and 30s time out after 1s, and the grace period is 30s.
    ['liveness probe: yes', '', 61],
    ['liveness probe: 1s, grace period: 0s', '', 7],
    ['liveness probe: 1s, grace period: 4s, drain: 5s', '', 14],
    ['liveness probe: 1s, grace period: 4s, instances: 3', '', 9],
    ['liveness probe: 1s, grace period: unlimited', ', for: 8s', 9.5],
  ])('with `%s`, ends a hang%s at %d s', (fields, lasts, at) => {
    const result = service(fields, [`pause: api, at: 1500ms${lasts}`], at + 7);
    expect([successRate(result, 2, at - 1), successRate(result, at + 4)]).toEqual([0, 1]);
    expect(kills(result)).toBe(fields.includes('instances') ? 3 : 1);
  });

  test.each(['isolate: api.1, for: 5s', 'isolate: api.controller, for: 5s', 'pause: api.1, for: 300ms'])(
    'kills nothing after `%s`',
    (fault) => {
      expect(
        kills(service('instances: 2, liveness probe: { every: 200ms, timeout: 100ms }', [`${fault}, at: 2s`], 12)),
      ).toBe(0);
    },
  );

  test('withdraws the only instance while it hangs', () => {
    const result = service('readiness probe: 1s', ['pause: api, at: 1s, for: 6s'], 12);
    expect([counterOf(result, 'api.controller', 'withdrawn'), successRate(result, 10)]).toEqual([1, 1]);
  });
});

test('a rolling update replaces an instance that hangs', () => {
  const release = 'next: { type: release, target: api, at: 3s, max surge: 1, max unavailable: 0 }';
  const result = service('instances: 2, grace period: 2s', ['pause: api.2, at: 1s'], 25, release);
  expect(successRate(result, 20)).toBe(1);
});
