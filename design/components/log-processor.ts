/** The `log processor` component. */
import { durationText } from '../../sim/index.ts';
import { logProcessor, type LogProcessorOptions } from '../../models/log/log-processor.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { requestCalls } from '../../models/server/request-calls.ts';
import { keyOrder } from '../checks/key-order.ts';
import { actionsOn, NEW_SCALE, SCALE } from '../framework/actions.ts';
import { downstreamCalls } from '../framework/calls.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';
import { processorOutputs } from '../observation/state-readers.ts';
import { field, givenValue, isSet, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { ABSENT, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { deliveryCount, percent } from '../core/value-types.ts';
import {
  concurrencyField,
  coresField,
  instancesField,
  serviceTimeField,
  sourceField,
} from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { initialInstances } from '../framework/controller.ts';
import { DEAD_LETTER_QUEUE, deadLetterQueueOf } from '../framework/dead-letters.ts';
import { effectHolding, handoverByCalls } from '../framework/holdings.ts';
import { asNode, defined, refOf, refsOf, type Topology } from '../framework/site.ts';
import { scaleWorkers, withScaling, withSpareWorkers } from '../framework/worker-scaling.ts';
import type { ProcessorBacklog, Topic } from '../ledger/backlog.ts';
import {
  AUTO_COMMIT,
  COMMIT,
  commitOf,
  FETCH_TIMEOUT,
  HEARTBEAT,
  MAX_POLL_INTERVAL,
  MAX_POLL_RECORDS,
  PARTITIONS,
  SESSION,
} from '../framework/log-fields.ts';
import { PARTITIONED_LOG, topicOf } from './partitioned-log.ts';
import { QUEUE } from './queue.ts';

const SOURCE = sourceField('The partitioned log to consume.', 'partitioned log');
const MEMBERS = instancesField('The number of members of the consumer group.', { max: 1_000 });
const MESSAGE_TIME = serviceTimeField('The time that one message takes.');
const THREADS = {
  ...concurrencyField(
    'The number of partitions that each instance processes at the same time, including their calls. It defaults to `cores`.',
    1,
  ),
  synonyms: ['threads'],
};
const CORES = coresField('The number of CPU cores of each instance. It defaults to `concurrency`.');
const POISON = field(
  'poison messages',
  percent,
  'The percentage of messages that fail on every attempt. Without `max attempts`, each blocks its partition.',
  { absent: 'none', synonyms: ['poison'] },
);
const MAX_ATTEMPTS = field(
  'max attempts',
  deliveryCount,
  'The number of attempts after which a message goes to the `dead letter queue` or, without one, is dropped.',
  { absent: 'unlimited', synonyms: ['max deliveries'], keywords: noLimit(ABSENT), limit: upTo(LIMITS.freeCount) },
);
const DEAD_LETTERS = {
  ...DEAD_LETTER_QUEUE,
  description: 'The queue or partitioned log that receives the messages that have used up `max attempts`.',
  synonyms: [...DEAD_LETTER_QUEUE.synonyms, 'dead letter topic'],
};

const logOf = (processor: Component, { components }: Topology): Component =>
  components.get(valueOf(processor, SOURCE)) as Component;

const outputOf = (processor: Component): readonly string[] => (processor.calls.length === 0 ? topicOf(processor) : []);

const threadsOf = (processor: Component): number => givenValue(processor, THREADS) ?? valueOf(processor, CORES);

const topicIn = (log: Component, topology: Topology): Topic => ({
  brokers: refsOf(topology, `${log.name}.brokers`),
  partitions: topicOf(log),
});

function memberOptions(processor: Component, topology: Topology): Partial<LogProcessorOptions> {
  const sessionTimeout = valueOf(processor, SESSION);
  const deadLetters = deadLetterQueueOf(processor);
  return defined({
    threads: threadsOf(processor),
    sessionTimeout,
    heartbeatEvery:
      givenValue(processor, HEARTBEAT) ?? Math.min(valueOf(processor, HEARTBEAT), Math.floor(sessionTimeout / 3)),
    fetchTimeout: valueOf(processor, FETCH_TIMEOUT),
    maxPoll: valueOf(processor, MAX_POLL_RECORDS),
    maxPollInterval: valueOf(processor, MAX_POLL_INTERVAL),
    commitEvery: commitOf(processor) === 'auto' ? valueOf(processor, AUTO_COMMIT) : undefined,
    poison: valueOf(processor, POISON),
    maxAttempts: valueOf(processor, MAX_ATTEMPTS),
    deadLetters: deadLetters === undefined ? undefined : refOf<ComponentProtocol>(topology, deadLetters),
  });
}

/** Returns the remedy for an overload, if further instances would get no partition. */
function overloadAdviceOf(processor: Component, log: Component): { readonly overloadAdvice?: string } {
  const lastScale = actionsOn(processor, SCALE).at(-1);
  const members = lastScale === undefined ? initialInstances(processor) : valueOf(lastScale, NEW_SCALE);
  const isFull = members * Math.min(threadsOf(processor), valueOf(processor, CORES)) >= valueOf(log, PARTITIONS);
  return isFull
    ? { overloadAdvice: `every partition has its own consumer, so raise the \`partitions\` of ${log.name} first` }
    : {};
}

function deadLettersOf(processor: Component, topology: Topology): Pick<ProcessorBacklog, 'deadLetters'> {
  const target = topology.components.get(deadLetterQueueOf(processor) ?? '');
  if (target === undefined) return {};
  const node = refOf(topology, target.name);
  return { deadLetters: target.type === QUEUE ? { node } : { node, topic: topicIn(target, topology) } };
}

function idleMembers(processor: Component, { components }: Validation): readonly Inconsistency[] {
  const log = components.get(valueOf(processor, SOURCE));
  if (log?.type !== PARTITIONED_LOG) return [];
  const partitions = valueOf(log, PARTITIONS);
  const members = valueOf(processor, MEMBERS);
  const threads = threadsOf(processor);
  const warning = (path: string, idle: string): readonly Inconsistency[] => [
    {
      path,
      message: `${idle}, because ${log.name} has \`partitions: ${partitions}\`; add partitions`,
      isWarning: true,
    },
  ];
  if (members > partitions)
    return warning(pathTo(processor, MEMBERS), `only ${partitions} of ${members} instances can get messages`);
  if (valueOf(processor, CORES) > threads)
    return [
      {
        path: pathTo(processor, CORES),
        message: `an instance uses at most ${threads}, one for each thread; raise \`concurrency\``,
        isWarning: true,
      },
    ];
  const path = pathTo(processor, isSet(processor, THREADS) ? THREADS : CORES);
  return threads > partitions ? warning(path, `an instance can use only ${partitions} of ${threads} threads`) : [];
}

function validate(processor: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(processor, DEAD_LETTERS);
  const session = valueOf(processor, SESSION);
  return [
    ...design
      .valuesOf(processor, DEAD_LETTERS)
      .flatMap((name) => [
        ...design.referenceProblems(path, name, 'queue or partitioned log', (type) =>
          [QUEUE, PARTITIONED_LOG].includes(type),
        ),
        ...problemIf(
          name === valueOf(processor, SOURCE),
          path,
          `dead letters would return to "${name}"; name another log or a queue`,
        ),
      ]),
    ...problemIf(
      (givenValue(processor, HEARTBEAT) ?? 0) >= session && !design.isUnparsed(processor, SESSION),
      pathTo(processor, HEARTBEAT),
      `expected less than the \`session timeout\` of ${durationText(session)}; use at most a third of it`,
    ),
    ...noEffectIf(
      isSet(processor, DEAD_LETTERS) && !isSet(processor, MAX_ATTEMPTS),
      path,
      'a message is retried without a limit; set `max attempts`',
    ),
    ...harmless(
      noEffectIf(
        isSet(processor, MAX_ATTEMPTS) && !isSet(processor, POISON) && processor.calls.length === 0,
        pathTo(processor, MAX_ATTEMPTS),
        'no message can fail; set `poison messages` or `calls`',
      ),
    ),
    ...noEffectIf(
      isSet(processor, AUTO_COMMIT) && commitOf(processor) !== 'auto',
      pathTo(processor, AUTO_COMMIT),
      'each batch is committed; set `commit: auto`',
    ),
    ...harmless(idleMembers(processor, design)),
  ];
}

export const LOG_PROCESSOR: ComponentType = {
  ...term('log processor', { key: 'processor', synonyms: ['consumer group', 'log consumer'] }),
  description:
    'A consumer group that reads a partitioned log. It makes its `calls` for each message, as writes, and repeats them until they succeed. Without calls, it writes one output message for each input message.',
  fields: [
    SOURCE,
    COMMIT,
    MEMBERS,
    MESSAGE_TIME,
    THREADS,
    CORES,
    AUTO_COMMIT,
    SESSION,
    HEARTBEAT,
    MAX_POLL_INTERVAL,
    MAX_POLL_RECORDS,
    FETCH_TIMEOUT,
    POISON,
    MAX_ATTEMPTS,
    DEAD_LETTERS,
  ],
  validate,
  actions: [scaleWorkers],
  derive: (component) => ({
    ...defined({ [CORES.key]: givenValue(component, THREADS) }),
    ...withSpareWorkers(component),
  }),
  calls: { routesToShards: true },
  formOf: ({ calls }) => calls[0] && WITH_CALLS,
  notCallable: 'call the partitioned log that it consumes',
  consumes: SOURCE,
  lag(component, topology) {
    const log = logOf(component, topology);
    const names = topicOf(log);
    return {
      from: [refOf(topology, log.name)],
      topic: topicIn(log, topology),
      ...overloadAdviceOf(component, log),
      ...(names.length > 1 && { partitions: { names, hash: 'murmur3' } }),
    };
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
      ...(commitOf(component) === 'before' && component.calls.length > 0 && { commitsFirst: log.name }),
      ...deadLettersOf(component, context),
      ...overloadAdviceOf(component, log),
    };
  },
  failoverTimers: () => [
    [SESSION, '1s'],
    [HEARTBEAT, '200ms'],
    [FETCH_TIMEOUT, '500ms'],
  ],
  build(component, site, index) {
    const log = logOf(component, site);
    const hasCalls = component.calls.length > 0;
    const commit = commitOf(component);
    const node = asNode({
      cpu: { servers: valueOf(component, CORES) },
      actor: site.use({ logProcessor }).logProcessor({
        ...memberOptions(component, site),
        brokers: refsOf(site, `${log.name}.brokers`),
        coordinator: refOf(site, `${log.name}.groups`),
        group: component.name,
        topics: [log.name],
        output: outputOf(component),
        ...(hasCalls && { via: site.use({ requestCalls }).requestCalls(downstreamCalls(component.calls, site)) }),
        work: valueOf(component, MESSAGE_TIME),
        usesCpu: true,
        ...(commit === 'together'
          ? { transactions: refOf(site, `${log.name}.transactions`) }
          : { commit: commit === 'auto' ? 'after' : commit }),
      }),
    });
    return withScaling(node, component, site, index);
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
  validate: (component, design) => [
    ...validate(component, design),
    ...problemIf(
      design.valuesOf(component, COMMIT).includes('together'),
      pathTo(component, COMMIT),
      'a transaction of the log cannot include calls; use `after` and a callee that deduplicates',
    ),
  ],
};
