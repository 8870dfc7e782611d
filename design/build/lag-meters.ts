/** Builds the observers that record the lag of each consumer of a log, a stream or an outbox, and the completion time of jobs. */
import type { Audit } from '../../sim/index.ts';
import { completionMeter } from '../checks/completion-time.ts';
import { consumerLag } from '../checks/consumer-lag.ts';
import { consumedBy } from '../framework/routes.ts';
import type { Topology } from '../framework/site.ts';
import { jobSourceOf, subscriptionOf } from '../language/slo-checks.ts';

export function buildLagMeters(topology: Topology): readonly Audit[] {
  const all = [...topology.components.values()];
  // A queue without workers has no jobs.
  const working = all.filter(({ name, type }) => type.lag !== undefined || all.some((one) => consumedBy(one) === name));
  return [
    ...all
      .flatMap((component) => subscriptionOf(component, topology) ?? [])
      .map((subscription) => topology.use({ consumerLag }).consumerLag(subscription)),
    ...working
      .flatMap((component) => jobSourceOf(component, topology) ?? [])
      .map((source) => topology.use({ completionMeter }).completionMeter(source)),
  ];
}
