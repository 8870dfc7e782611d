import { describe, expect, test } from '@jest/globals';
import { dashboardOf } from '../../reports/dashboard/dashboard-data.ts';
import { runWarnings, summariseRun } from '../../reports/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

/** 100 requests per second of 10 ms keep one core busy. */
const scaled = (autoscale: string) =>
  runWithTraffic(`
duration: 30s
components:
  users: { type: clients, rate: 100/s, calls: lb }
  lb: { type: load balancer, health check: every 1s, calls: api }
  api: { type: server, instances: 2, cores: 1, service time: 10ms, autoscale: { min: 2, max: 8, ${autoscale} } }`);

describe('a component with spare instances', () => {
  test('has the utilisation of the instances that ran, and no row or warning for its controller', () => {
    const result = scaled('cpu: 90%');
    const { components } = summariseRun(result);
    expect(components.map(({ name, instances }) => [name, instances.length])).toEqual([
      ['lb', 1],
      ['api', 2],
    ]);
    expect(components[1]?.utilisation).toBeCloseTo(0.5, 1);
    expect(runWarnings(result).filter(({ code }) => code !== 'run')).toEqual([]);
  });

  test('weights instances by the time for which they ran, in the summary and in the dashboard', () => {
    const result = scaled('cpu: 30%, every: 10s');
    const api = dashboardOf(result)?.components.find(({ name }) => name === 'api');
    const counts = (api?.instances?.[0]?.values ?? []) as number[];
    const busy = (api?.utilisation?.[0]?.values ?? []) as number[];
    const mean = (values: number[]): number => values.reduce((a, b) => a + b) / values.length;
    expect([counts[2], counts.at(-4)]).toEqual([2, 4]);
    expect(mean(busy.slice(-14, -4))).toBeCloseTo(0.25, 1);
    const { utilisation = NaN } = summariseRun(result).components.find(({ name }) => name === 'api') ?? {};
    expect(Math.abs(utilisation - 1 / mean(counts))).toBeLessThan(0.025);
  });
});
