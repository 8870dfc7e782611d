/** The `log processor` component. */
import { logProcessor } from '../../models/log/log-processor.ts';
import { processorOutputs } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf } from '../core/value-types.ts';
import { instancesField, serviceTimeField, sourceField } from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf, refsOf, type Topology } from '../framework/site.ts';
import { topicOf } from './partitioned-log.ts';

const SOURCE = sourceField('The partitioned log to consume.', 'partitioned log');
const COMMIT = field(
  'commit',
  oneOf(term('transactional', { key: 'together' }), 'before', 'after'),
  'When offsets are committed: in one transaction with the output (exactly-once), before it (at-most-once), or after it (at-least-once).',
  { default: 'transactional', key: 'commits' },
);
const MEMBERS = instancesField('The number of members of the consumer group.', { max: 1_000 });
const MESSAGE_TIME = serviceTimeField('The time that one message takes.');

const logOf = (processor: Component, { components }: Topology): Component =>
  components.get(valueOf(processor, SOURCE)) as Component;

export const LOG_PROCESSOR: ComponentType = {
  ...term('log processor', { key: 'processor' }),
  description: 'A consumer group that reads a partitioned log and writes one output message for each input message.',
  fields: [SOURCE, COMMIT, MEMBERS, MESSAGE_TIME],
  notCallable: 'call the partitioned log that it consumes',
  consumes: SOURCE,
  lag(component, topology) {
    const log = logOf(component, topology);
    const names = topicOf(log);
    return { from: [refOf(topology, log.name)], ...(names.length > 1 && { partitions: { names, hash: 'murmur3' } }) };
  },
  multiplexes: (component) => [`${valueOf(component, SOURCE)}.brokers`],
  holding(subject) {
    const brokers = refsOf(subject, `${valueOf(subject.component, SOURCE)}.brokers`);
    const effects = subject.use({ processorOutputs }).processorOutputs(brokers, topicOf(subject.component));
    return { ...effectHolding(subject, () => effects), keepers: brokers };
  },
  checks: { effects: IN_LEDGER },
  backlog(component, context) {
    const log = logOf(component, context);
    return {
      kind: 'processor',
      group: component.name,
      members: refsOf(context, component.name),
      coordinator: refOf(context, `${log.name}.groups`),
      brokers: refsOf(context, `${log.name}.brokers`),
      input: topicOf(log),
      output: topicOf(component),
    };
  },
  build(component, site) {
    const log = logOf(component, site);
    const commit = valueOf(component, COMMIT);
    return asNode({
      // Each partition has its own thread.
      cpu: { servers: topicOf(log).length },
      actor: site.use({ logProcessor }).logProcessor({
        brokers: refsOf(site, `${log.name}.brokers`),
        coordinator: refOf(site, `${log.name}.groups`),
        group: component.name,
        topics: [log.name],
        output: topicOf(component),
        work: valueOf(component, MESSAGE_TIME),
        usesCpu: true,
        ...(commit === 'together' ? { transactions: refOf(site, `${log.name}.transactions`) } : { commit }),
      }),
    });
  },
};
