/** The measurements at the end of a run that its checks and its result share. */
import type { Operation } from '../../history/operation.ts';
import type { MetricsJson } from '../../metrics/metrics.ts';
import { waitingAt } from '../../world/clients/load-backlog.ts';
import { measureNodeMetrics } from '../../world/metrics/node-metrics.ts';
import type { World } from '../../world/world.ts';
import { unsentRequests, type UnsentRequests } from './unsent-requests.ts';

/**
 * A response that takes this many of its user's usual request intervals indicates an outage, and not normal variation
 * under load.
 */
const OUTAGE = 30;

export const unsentInOutages = ({ nodes, now }: World, operations: readonly Operation[]): readonly UnsentRequests[] =>
  unsentRequests({
    operations,
    waiting: waitingAt(nodes, now),
    end: now,
    longest: (every, isOk) => (isOk ? OUTAGE * every : every),
  });

export interface RunMeasurements {
  readonly metrics: MetricsJson;
  readonly neverBegun: readonly UnsentRequests[];
}

export function measureRun(world: World): RunMeasurements {
  measureNodeMetrics(world);
  return { metrics: world.metrics.toJSON(), neverBegun: unsentInOutages(world, world.history.operations) };
}
