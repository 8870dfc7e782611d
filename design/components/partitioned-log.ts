/** The `partitioned log` component. */
import { partitionsOf } from '../../models/log/cluster-metadata.ts';
import { groupCoordinator } from '../../models/log/group-coordinator.ts';
import { logBroker } from '../../models/log/log-broker.ts';
import { logController } from '../../models/log/log-controller.ts';
import type { Acks } from '../../models/log/log-protocol.ts';
import { logPublisher } from '../../models/log/log-publisher.ts';
import { transactionCoordinator } from '../../models/log/transaction-coordinator.ts';
import { either, mapped } from '../core/record-types.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import { loggedMessages } from '../observation/state-readers.ts';
import { field, givenValue, valueOf } from '../core/field.ts';
import { upTo } from '../core/limits.ts';
import { term } from '../core/terms.ts';
import { count, countFromZero, oneOf } from '../core/value-types.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { consumedBy } from '../framework/routes.ts';
import {
  deduplicates,
  deduplicationField,
  EFFECT_CHECKS,
  retryHandlingOf,
  withDeduplication,
} from '../framework/optimism.ts';
import { asNode, defined, refOf, refsOf, type Site } from '../framework/site.ts';

const PARTITIONS = field(
  'partitions',
  count,
  'The number of partitions. The messages of one key go to the same partition, in order.',
  {
    default: '2',
    limit: upTo(1_000),
  },
);

const REPLICATION_FACTOR = field(
  'replication factor',
  count,
  'The number of brokers that hold each partition. There are at least three brokers.',
  { default: '3', synonyms: ['replicas'], limit: upTo(9) },
);

const ACKS = field(
  'acks',
  either<Acks>(oneOf('all', 'leader', 'none'), {
    ...mapped(countFromZero, (n) => (['none', 'leader'] as const)[n]),
    expected: '1 or 0',
    schema: { enum: [0, 1] },
  }),
  'The replicas that must have a message before it is acknowledged: all that are in sync, the leader (1), or none (0).',
  { default: 'all' },
);

const MIN_IN_SYNC = field(
  'min in sync replicas',
  count,
  'With fewer replicas in sync, a partition takes no message with `acks: all`.',
  { absent: '2, or 1 without replication', synonyms: ['min insync replicas', 'min isr'] },
);

const DEDUPLICATION = deduplicationField(
  'Whether requests with the same idempotency key become one message. With `no`, as in Kafka, the retry of a caller adds a message.',
);

/** Returns the partitions of the topic that is named after a log, or after a processor for its output. */
export const topicOf = (component: Component): readonly string[] =>
  partitionsOf(component.name, valueOf(component, PARTITIONS));

function clusterOf(log: Component, site: Site) {
  const processors = [...site.components.values()].filter(
    (one) => consumedBy(one) === log.name && one.calls.length === 0,
  );
  return { brokers: refsOf(site, `${log.name}.brokers`), partitions: [log, ...processors].flatMap(topicOf) };
}

export const PARTITIONED_LOG: ComponentType = {
  ...term('partitioned log', { key: 'log', synonyms: ['kafka'] }),
  description:
    'A replicated log, modelled on Kafka. The node with the name of the component is a producer that appends each request as a message. Each `log processor` that consumes it gets every message. It ignores reads.',
  fields: [PARTITIONS, REPLICATION_FACTOR, ACKS, MIN_IN_SYNC, DEDUPLICATION],
  validate: (log) =>
    problemIf(
      (valueOf(log, MIN_IN_SYNC) ?? 0) > valueOf(log, REPLICATION_FACTOR),
      pathTo(log, MIN_IN_SYNC),
      `a partition has only ${valueOf(log, REPLICATION_FACTOR)} replicas; raise \`replication factor\``,
    ),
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
  checks: { messages: { ...IN_LEDGER, sharesTitle: true } },
  optimism: () => deduplicates(DEDUPLICATION, EFFECT_CHECKS),
  // As in Kafka, a producer pipelines its batches over one connection to each broker, which keeps them in order.
  multiplexes: ({ name }) => [`${name}.brokers`],
  build: (log, site) =>
    asNode({
      actor: withDeduplication(
        site.use({ logPublisher }).logPublisher({
          brokers: refsOf(site, `${log.name}.brokers`),
          partitions: topicOf(log),
          ...defined({ acks: givenValue(log, ACKS) }),
        }),
        log,
        site,
      ),
    }),
  companions: {
    brokers: {
      instances: (log) => Math.max(3, valueOf(log, REPLICATION_FACTOR)),
      build: (log, site) =>
        asNode({
          actor: site
            .use({ logBroker })
            .logBroker({ ...clusterOf(log, site), controller: refOf(site, `${log.name}.controller`) }),
        }),
    },
    controller: {
      build: (log, site) =>
        asNode({
          actor: site.use({ logController }).logController({
            ...clusterOf(log, site),
            ...defined({ replicationFactor: givenValue(log, REPLICATION_FACTOR) }),
            minInSync: valueOf(log, MIN_IN_SYNC) ?? Math.min(2, valueOf(log, REPLICATION_FACTOR)),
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
      build: ({ name }, site) =>
        asNode({
          actor: site.use({ transactionCoordinator }).transactionCoordinator({
            brokers: refsOf(site, `${name}.brokers`),
            groups: refOf(site, `${name}.groups`),
          }),
        }),
    },
  },
};
