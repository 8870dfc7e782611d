/** The `log processor` component. */
import { logProcessor } from '../../models/log/log-processor.ts';
import { requestCalls } from '../../models/server/request-calls.ts';
import { keyOrder } from '../checks/key-order.ts';
import { downstreamCalls } from '../framework/calls.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import { processorOutputs } from '../observation/state-readers.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf } from '../core/value-types.ts';
import { instancesField, serviceTimeField, sourceField } from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { effectHolding, handoverByCalls } from '../framework/holdings.ts';
import { asNode, refOf, refsOf, type Topology } from '../framework/site.ts';
import { topicOf } from './partitioned-log.ts';

const SOURCE = sourceField('The partitioned log to consume.', 'partitioned log');
const COMMIT = field(
  'commit',
  oneOf(term('transactional', { key: 'together' }), 'before', 'after'),
  'When offsets are committed: in one transaction with the output (exactly-once), before it (at-most-once), or after it (at-least-once). With `calls`, the default is `after`.',
  { default: 'transactional', key: 'commits' },
);
const MEMBERS = instancesField('The number of members of the consumer group.', { max: 1_000 });
const MESSAGE_TIME = serviceTimeField('The time that one message takes.');

const logOf = (processor: Component, { components }: Topology): Component =>
  components.get(valueOf(processor, SOURCE)) as Component;

const outputOf = (processor: Component): readonly string[] => (processor.calls.length === 0 ? topicOf(processor) : []);

export const LOG_PROCESSOR: ComponentType = {
  ...term('log processor', { key: 'processor', synonyms: ['consumer group', 'log consumer'] }),
  description:
    'A consumer group that reads a partitioned log. It makes its `calls` for each message, as writes, and repeats them until they succeed. Without calls, it writes one output message for each input message.',
  fields: [SOURCE, COMMIT, MEMBERS, MESSAGE_TIME],
  calls: { routesToShards: true },
  formOf: ({ calls }) => calls[0] && WITH_CALLS,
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
      output: outputOf(component),
    };
  },
  build(component, site) {
    const log = logOf(component, site);
    const hasCalls = component.calls.length > 0;
    const commit = hasCalls && !isSet(component, COMMIT) ? 'after' : valueOf(component, COMMIT);
    return asNode({
      // Each partition has its own thread.
      cpu: { servers: topicOf(log).length },
      actor: site.use({ logProcessor }).logProcessor({
        brokers: refsOf(site, `${log.name}.brokers`),
        coordinator: refOf(site, `${log.name}.groups`),
        group: component.name,
        topics: [log.name],
        output: outputOf(component),
        ...(hasCalls && { via: site.use({ requestCalls }).requestCalls(downstreamCalls(component.calls, site)) }),
        work: valueOf(component, MESSAGE_TIME),
        usesCpu: true,
        ...(commit === 'together' ? { transactions: refOf(site, `${log.name}.transactions`) } : { commit }),
      }),
    });
  },
};

const { holding: _holding, ...TRAITS } = LOG_PROCESSOR;

/** Its effects are those of its callees. */
const WITH_CALLS: ComponentType = {
  ...TRAITS,
  dropsEndpoint: true,
  handover(component, context, target) {
    const handover = handoverByCalls(component, context, target);
    return handover && { ...handover, from: refsOf(context, valueOf(component, SOURCE)) };
  },
  checks: {
    'message order': {
      build: ({ name, component, ...topology }) =>
        topology
          .use({ keyOrder })
          .keyOrder({ name, source: refOf(topology, valueOf(component, SOURCE)), jobs: component.name }),
    },
  },
  validate: (component, design) =>
    problemIf(
      design.valuesOf(component, COMMIT).includes('together'),
      pathTo(component, COMMIT),
      'a transaction of the log cannot include calls; use `after` and a callee that deduplicates',
    ),
};
