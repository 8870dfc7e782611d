/** Builds the observers that record the lag of each consumer of a log, a stream or an outbox. */
import type { Audit } from '../../sim/index.ts';
import { consumerLag } from '../checks/consumer-lag.ts';
import type { Topology } from '../framework/site.ts';
import { subscriptionOf } from '../language/slo-checks.ts';

export const buildLagMeters = (topology: Topology): readonly Audit[] =>
  [...topology.components.values()]
    .flatMap((component) => subscriptionOf(component, topology) ?? [])
    .map((subscription) => topology.use({ consumerLag }).consumerLag(subscription));
