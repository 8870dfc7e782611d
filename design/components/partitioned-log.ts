/** The `partitioned log` component. */
import { ms, type Micros } from '../../sim/index.ts';
import { partitionsOf } from '../../models/log/cluster-metadata.ts';
import { groupCoordinator } from '../../models/log/group-coordinator.ts';
import { logBroker, type LogBrokerOptions } from '../../models/log/log-broker.ts';
import { logController } from '../../models/log/log-controller.ts';
import { logPublisher } from '../../models/log/log-publisher.ts';
import { transactionCoordinator } from '../../models/log/transaction-coordinator.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';
import { loggedMessages } from '../observation/state-readers.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { hostedBy } from '../framework/hosting.ts';
import { locationOf, regionsOf } from '../framework/placement.ts';
import { consumedBy } from '../framework/routes.ts';
import { retryHandlingOf, withDeduplication } from '../framework/deduplication.ts';
import { asNode, defined, refOf, refsOf, type Site } from '../framework/site.ts';
import {
  ACKS,
  BROKER_SESSION,
  BROKERS,
  commitOf,
  DEDUPLICATION,
  DELIVERY_TIMEOUT,
  FLUSH_INTERVAL,
  KAFKA,
  MAX_POLL_RECORDS,
  MIN_IN_SYNC,
  PARTITIONS,
  PRODUCER_RETRIES,
  REPLICA_LAG,
  REPLICATION_FACTOR,
  REQUEST_TIMEOUT,
  TRANSACTION_TIMEOUT,
  UNCLEAN_ELECTION,
} from '../framework/log-fields.ts';
import { holdsOnlyDeadLetters } from './queue.ts';

/** Returns the partitions of the topic that is named after a log, or after a processor for its output. */
export const topicOf = (component: Component): readonly string[] =>
  partitionsOf(component.name, valueOf(component, PARTITIONS));

const brokerCount = (log: Component): number => valueOf(log, BROKERS) ?? Math.max(3, valueOf(log, REPLICATION_FACTOR));

const replicaCount = (log: Component): number =>
  givenValue(log, REPLICATION_FACTOR) ?? Math.min(valueOf(log, REPLICATION_FACTOR), brokerCount(log));

const groupsOf = (log: Component, { components }: Site): readonly Component[] =>
  [...components.values()].filter((one) => consumedBy(one) === log.name);

/** The default leaves time to look for another leader. */
const requestTimeoutOf = (log: Component): Micros =>
  givenValue(log, REQUEST_TIMEOUT) ??
  Math.min(valueOf(log, REQUEST_TIMEOUT), Math.floor(valueOf(log, DELIVERY_TIMEOUT) / 2));

const MAX_VOTERS = 9;

function clusterOf(log: Component, site: Site) {
  const processors = groupsOf(log, site).filter(({ calls }) => calls.length === 0);
  const brokers = refsOf(site, `${log.name}.brokers`);
  // A controller quorum has an odd size.
  const voters = brokers.slice(0, Math.min(MAX_VOTERS, brokers.length - 1 + (brokers.length % 2)));
  return {
    brokers,
    partitions: [log, ...processors].flatMap(topicOf),
    voters,
  };
}

function brokerOptions(log: Component, site: Site): Partial<LogBrokerOptions> {
  const flushEvery = valueOf(log, FLUSH_INTERVAL);
  const replicaLagMax = valueOf(log, REPLICA_LAG);
  return {
    ...(flushEvery > 0 && { fsync: 'background', flushEvery }),
    replicaLagMax,
    fetchWait: Math.min(ms(200), Math.floor(replicaLagMax / 2)),
    heartbeatEvery: Math.min(ms(2_000), Math.floor(valueOf(log, BROKER_SESSION) / 5)),
    maxRecords: Math.max(50, ...groupsOf(log, site).map((group) => valueOf(group, MAX_POLL_RECORDS))),
  };
}

/** A rack is a region if the log has several, and otherwise a zone. */
function racksOf(log: Component): readonly string[] | undefined {
  const level = regionsOf(log).length > 1 ? 'region' : 'zone';
  const racks = Array.from({ length: brokerCount(log) }, (_, i) => locationOf(log, i)[level] ?? '');
  return new Set(racks).size === 1 ? undefined : racks;
}

function validate(log: Component, { components }: Validation): readonly Inconsistency[] {
  const replicas = replicaCount(log);
  const acks = valueOf(log, ACKS);
  const minInSync = givenValue(log, MIN_IN_SYNC) ?? 1;
  const unprotected = `does not protect messages that are sent with \`acks: ${acks}\`; set \`acks: all\``;
  return [
    ...problemIf(
      minInSync > replicas,
      pathTo(log, MIN_IN_SYNC),
      `a partition has only ${replicas} replicas; raise \`replication factor\``,
    ),
    ...problemIf(
      replicas > brokerCount(log),
      pathTo(log, BROKERS),
      `${brokerCount(log)} is too few for ${replicas} replicas; add brokers, or lower \`replication factor\``,
    ),
    ...(isSet(log, MIN_IN_SYNC) && acks !== 'all'
      ? [{ path: pathTo(log, MIN_IN_SYNC), message: unprotected, isWarning: true, isHarmless: true } as const]
      : []),
    ...problemIf(
      isSet(log, REQUEST_TIMEOUT) && valueOf(log, REQUEST_TIMEOUT) >= valueOf(log, DELIVERY_TIMEOUT),
      pathTo(log, REQUEST_TIMEOUT),
      'the producer would give up before it looks for another leader; lower it, or raise `delivery timeout`',
    ),
    ...[DELIVERY_TIMEOUT, PRODUCER_RETRIES].flatMap((one) =>
      harmless(
        noEffectIf(isSet(log, one) && acks === 'none', pathTo(log, one), 'the producer sees no failure; raise `acks`'),
      ),
    ),
    ...noEffectIf(
      isSet(log, TRANSACTION_TIMEOUT) &&
        ![...components.values()].some((one) => consumedBy(one) === log.name && commitOf(one) === 'together'),
      pathTo(log, TRANSACTION_TIMEOUT),
      'no consumer uses transactions; set `commit: transactional` on one',
    ),
    ...[REPLICA_LAG, UNCLEAN_ELECTION].flatMap((one) =>
      harmless(
        noEffectIf(
          isSet(log, one) && replicas === 1,
          pathTo(log, one),
          'a partition has no follower; raise `replication factor`',
        ),
      ),
    ),
  ];
}

export const PARTITIONED_LOG: ComponentType = {
  ...term('partitioned log', { key: 'log', synonyms: ['kafka'] }),
  description:
    'A replicated log, modelled on Kafka. Its only machines are its brokers, and it appends each request as a message. Each `log processor` that consumes it gets every message. It ignores reads.',
  fields: [
    PARTITIONS,
    REPLICATION_FACTOR,
    BROKERS,
    ACKS,
    MIN_IN_SYNC,
    DEDUPLICATION,
    FLUSH_INTERVAL,
    BROKER_SESSION,
    REPLICA_LAG,
    UNCLEAN_ELECTION,
    DELIVERY_TIMEOUT,
    REQUEST_TIMEOUT,
    PRODUCER_RETRIES,
    TRANSACTION_TIMEOUT,
  ],
  presets: [KAFKA],
  validate,
  // The producer is a library in its callers, and the controller and the coordinators fail over with the brokers.
  derive: (log) => ({ ...log.values, ...hostedBy(`${log.name}.brokers`) }),
  buffers: true,
  consumers: 'to consume it, use `type: consumer group` with `source` and `calls`',
  partitions: topicOf,
  holding({ component, ...topology }) {
    const brokers = refsOf(topology, `${component.name}.brokers`);
    const rows = topology.use({ loggedMessages }).loggedMessages(brokers, topicOf(component));
    return {
      unit: 'messages',
      shards: [{ nodes: refsOf(topology, component.name), rows, ...retryHandlingOf({ component }) }],
      log: true,
      keepers: brokers,
    };
  },
  checks: {
    messages: {
      ...IN_LEDGER,
      sharesTitle: true,
      isOptIn: (subject) => holdsOnlyDeadLetters(subject.component, subject),
    },
  },
  failoverTimers: () => [
    [BROKER_SESSION, '1s'],
    [REPLICA_LAG, '500ms'],
    [REQUEST_TIMEOUT, '1500ms'],
  ],
  // As in Kafka, a producer pipelines its batches over one connection to each broker, which keeps them in order.
  multiplexes: ({ name }) => [`${name}.brokers`],
  build: (log, site) =>
    asNode({
      actor: withDeduplication(
        site.use({ logPublisher }).logPublisher({
          brokers: refsOf(site, `${log.name}.brokers`),
          partitions: topicOf(log),
          ...defined({ acks: givenValue(log, ACKS) }),
          requestTimeout: requestTimeoutOf(log),
          deliveryTimeout: valueOf(log, DELIVERY_TIMEOUT),
          retries: valueOf(log, PRODUCER_RETRIES) ?? Infinity,
        }),
        log,
        site,
      ),
    }),
  companions: {
    brokers: {
      instances: brokerCount,
      build: (log, site) =>
        asNode({
          actor: site.use({ logBroker }).logBroker({
            ...brokerOptions(log, site),
            ...clusterOf(log, site),
            controller: refOf(site, `${log.name}.controller`),
          }),
        }),
    },
    controller: {
      build: (log, site) =>
        asNode({
          actor: site.use({ logController }).logController({
            ...clusterOf(log, site),
            replicationFactor: replicaCount(log),
            ...defined({ racks: racksOf(log) }),
            sessionTimeout: valueOf(log, BROKER_SESSION),
            ...(log.preset === KAFKA.name && { waitsForSession: true }),
            uncleanElection: valueOf(log, UNCLEAN_ELECTION),
            minInSync: valueOf(log, MIN_IN_SYNC) ?? Math.min(2, replicaCount(log)),
          }),
        }),
    },
    groups: {
      build: (log, site) =>
        asNode({
          actor: site.use({ groupCoordinator }).groupCoordinator({ topics: { [log.name]: topicOf(log).length } }),
        }),
    },
    transactions: {
      build: (log, site) =>
        asNode({
          actor: site.use({ transactionCoordinator }).transactionCoordinator({
            brokers: refsOf(site, `${log.name}.brokers`),
            groups: refOf(site, `${log.name}.groups`),
            timeout: valueOf(log, TRANSACTION_TIMEOUT),
          }),
        }),
    },
  },
};
