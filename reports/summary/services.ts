/** Summarises the services of a run, such as `redis()`: throughput, error responses, latency and lock waits. */
import { sum } from '../../sim/base/collections.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { componentsWith } from '../base/components.ts';
import { amountDuring, latencySummary, NodeMetrics, perSecond } from './node-metrics.ts';
import type { ServiceSummary, TimeSpan } from './summary-data.ts';

export function summariseServices(result: RunResult, load: TimeSpan): readonly ServiceSummary[] {
  const services = componentsWith(result, ({ service }) => service !== undefined);
  if (services.length === 0) return [];
  const metrics = new NodeMetrics(result.metrics);
  const servedBy = (node: string): number => {
    const { values = [], bucketUs = 1 } = metrics.counter(node, 'served')?.series ?? {};
    return amountDuring(values, bucketUs, load, result.engine.reached);
  };
  return services.map(({ name, role, instances: ids }) => {
    const requests = metrics.total(ids, 'service.requests');
    const latency = latencySummary(metrics.histogram(ids, 'service.latency'));
    const count = metrics.total(ids, 'lock.waits');
    const waited = metrics.histogram(ids, 'lock.wait');
    const maxUs = waited.count === 0 ? 0 : waited.summary().max;
    return {
      name,
      product: role,
      nodes: ids,
      requests,
      throughputPerSecond: perSecond(sum(ids.map(servedBy)), load),
      errorResponses: metrics.total(ids, 'service.errors'),
      unanswered: requests - metrics.total(ids, 'served'),
      ...(latency === undefined ? {} : { latency }),
      ...(count === 0 ? {} : { lockWaits: { count, totalUs: waited.sum, maxUs, unfinished: count - waited.count } }),
    };
  });
}
