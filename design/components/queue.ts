/** The `queue` component. */
import { workQueue } from '../../models/queue/work-queue.ts';
import type { QueueProtocol } from '../../models/queue/queue-protocol.ts';
import { completionTime } from '../checks/completion-time.ts';
import { keyOrder } from '../checks/key-order.ts';
import { queueDelay } from '../checks/queue-delay.ts';
import { field, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { FOREVER, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, count, deliveryCount, yesOrNo, type LatencyTarget } from '../core/value-types.ts';
import { CLOCK, clockOptionOf, CORES, cpuOf, optionalServiceTimeField } from '../framework/standard-fields.ts';
import { IN_LEDGER, ownWrites, type CheckContext, type ComponentCheck } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { DEAD_LETTER_QUEUE, deadLetterQueueOf } from '../framework/dead-letters.ts';
import { consumedBy } from '../framework/routes.ts';
import { deduplicationField } from '../framework/deduplication.ts';
import type { Preset } from '../framework/preset.ts';
import { asNode, defined, refOf, refsOf, type Topology } from '../framework/site.ts';
import { pathTo, pathToCall, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import type { QueueBacklog } from '../ledger/backlog.ts';

export const VISIBILITY_TIMEOUT = field(
  'visibility timeout',
  after,
  'The time after which an unacknowledged message is delivered again.',
  {
    default: '30s',
    key: 'redeliver',
    synonyms: ['ack timeout'],
    keywords: noLimit(FOREVER),
  },
);
const MAX_ATTEMPTS = field(
  'max attempts',
  deliveryCount,
  'The number of deliveries after which a message goes to the `dead letter queue` or, without one, is dropped.',
  {
    default: '5',
    key: 'give up',
    synonyms: ['max deliveries'],
    keywords: noLimit(LIMITS.freeCount),
    limit: upTo(LIMITS.freeCount),
  },
);
const PRIORITIES = field(
  'priorities',
  yesOrNo,
  'Whether messages are delivered by the `priority` of their request, 0 first, instead of in order of arrival. A job in progress is never preempted.',
  { default: 'no', synonyms: ['priority'] },
);
export const ORDERED = field(
  'ordered',
  yesOrNo,
  'Whether the messages of each key are delivered one at a time and in order, as in an SQS FIFO queue. A failing message blocks its key.',
  { default: 'no', synonyms: ['fifo'] },
);

export const DEDUPLICATION = deduplicationField(
  'Whether publishes with the same idempotency key become one message. With `no`, a retry adds a message, and so does each component that publishes for the same request.',
);
const MAX_LENGTH = field(
  'max length',
  count,
  "The maximum number of messages that are waiting or being processed. Further ones are rejected with `queue-full`, like RabbitMQ's `reject-publish`.",
  { absent: 'no limit', synonyms: ['max queue', 'capacity'], limit: upTo(LIMITS.freeCount) },
);
const REPLICATED = field(
  'replicated',
  yesOrNo,
  'Whether it is a managed or replicated service instead of one machine. A search then gives it brown-outs, errors, delays and, unless it is `ordered`, duplicate deliveries. It never crashes.',
  { default: 'no', synonyms: ['managed'] },
);
const STEP_TIME = optionalServiceTimeField('The CPU time of each operation on a message.');

export const SQS: Preset = {
  name: 'sqs',
  product: 'Amazon SQS',
  source: 'https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_CreateQueue.html',
  values: [
    { field: VISIBILITY_TIMEOUT, text: '30s', setting: 'VisibilityTimeout' },
    { field: MAX_ATTEMPTS, text: 'unlimited', setting: 'RedrivePolicy', unless: DEAD_LETTER_QUEUE },
    { field: MAX_ATTEMPTS, text: '10', setting: 'maxReceiveCount', when: DEAD_LETTER_QUEUE },
    { field: REPLICATED, text: 'yes', setting: 'redundant storage across zones' },
    { field: DEDUPLICATION, text: 'yes', setting: 'FifoQueue', when: ORDERED },
  ],
  differences: [
    'Its messages never expire.',
    'It reorders only the messages that it delivers again, and delivers an acknowledged one again only in a search.',
    'A FIFO queue accepts more than 300 single sends per second, and deduplicates for longer than 5 minutes. A run that depends on either is undecided.',
  ],
};

/** Returns the names of a queue, its dead-letter queue, that one's dead-letter queue and so on, each once. */
function deadLetterChain(queue: Component, components: ReadonlyMap<string, Component>): readonly string[] {
  const chain: string[] = [];
  for (let one: Component | undefined = queue; one !== undefined && !chain.includes(one.name);) {
    chain.push(one.name);
    one = components.get(deadLetterQueueOf(one) ?? '');
  }
  return chain;
}

/** A queue ignores an id that it has seen, so a dead letter that returned to it would vanish. */
function validate(queue: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(queue, DEAD_LETTER_QUEUE);
  return design.valuesOf(queue, DEAD_LETTER_QUEUE).flatMap((name) => {
    const problems = design.referenceProblems(path, name, QUEUE.name, (type) => type === QUEUE);
    const target = design.components.get(name);
    if (problems.length > 0 || target === undefined) return problems;
    const chain = deadLetterChain(target, design.components);
    if (chain.includes(queue.name))
      return [{ path, message: `dead letters would return to "${queue.name}"; name another queue` }];
    const message = `"${queue.name}" ignores the messages that it has dead-lettered; process them here, or call another queue`;
    return [...design.components.values()]
      .filter((one) => chain.includes(consumedBy(one) ?? ''))
      .flatMap((one) =>
        one.calls.filter(({ to }) => to === queue.name).map((call) => ({ path: pathToCall(one, call), message })),
      );
  });
}

export function holdsOnlyDeadLetters({ name }: Component, { components }: Topology): boolean {
  const all = [...components.values()];
  return (
    all.some((one) => deadLetterQueueOf(one) === name) && !all.some(({ calls }) => calls.some(({ to }) => to === name))
  );
}

function backlogOf(queue: Component, context: CheckContext): QueueBacklog {
  const deadLetters = context.components.get(deadLetterQueueOf(queue) ?? '');
  return {
    kind: 'queue',
    node: refOf(context, queue.name),
    consumers: context.routes.consumersOf(queue.name).flatMap(({ name }) => refsOf(context, name)),
    maxAttempts: valueOf(queue, MAX_ATTEMPTS),
    visibilityTimeout: valueOf(queue, VISIBILITY_TIMEOUT),
    ...(deadLetters && { deadLetters: backlogOf(deadLetters, context) }),
    ...(holdsOnlyDeadLetters(queue, context) && { isDeadLetterQueue: true }),
  };
}

const delay: ComponentCheck = {
  // Dead letters are expected to wait.
  isOptIn: (subject) => holdsOnlyDeadLetters(subject.component, subject),
  traffic: ownWrites,
  build: (subject) =>
    subject.use({ queueDelay }).queueDelay({
      ...(subject.target as LatencyTarget),
      name: subject.name,
      queue: refOf(subject, subject.component.name),
    }),
};

const completion: ComponentCheck = {
  ...delay,
  build: ({ name, target, component, clients, ...topology }) =>
    topology.use({ completionTime }).completionTime({
      ...(target as LatencyTarget),
      name,
      of: refOf(topology, component.name),
      ...defined({ clients: clients && refsOf(topology, clients.name) }),
    }),
};

const order: ComponentCheck = {
  ...delay,
  build: ({ name, component, ...topology }) =>
    topology.use({ keyOrder }).keyOrder({ name, source: refOf(topology, component.name), jobs: component.name }),
};

export const QUEUE: ComponentType = {
  ...term('queue', { synonyms: ['message queue', 'sqs'] }),
  description: 'A durable message queue with at-least-once delivery to workers. It ignores reads.',
  fields: [
    VISIBILITY_TIMEOUT,
    CLOCK,
    MAX_ATTEMPTS,
    DEAD_LETTER_QUEUE,
    PRIORITIES,
    ORDERED,
    DEDUPLICATION,
    MAX_LENGTH,
    REPLICATED,
    STEP_TIME,
    CORES,
  ],
  buffers: true,
  priorityUse: (queue) => (valueOf(queue, PRIORITIES) ? 'orders' : undefined),
  presets: [SQS],
  sharesWork: true,
  isManaged: (queue) => valueOf(queue, REPLICATED),
  handover: ({ name }, context) => ({ by: 'jobs', from: [refOf(context, name)] }),
  holding: (subject) => ({ unit: 'messages', queue: backlogOf(subject.component, subject) }),
  checks: { messages: IN_LEDGER, 'queue delay': delay, 'completion time': completion, 'message order': order },
  backlog: backlogOf,
  validate: (queue, design) => [
    ...validate(queue, design),
    ...problemIf(
      valueOf(queue, ORDERED) && valueOf(queue, PRIORITIES),
      pathTo(queue, ORDERED),
      '`priorities` would let a message overtake another of its key; remove one of the two',
    ),
  ],
  build(component, site) {
    const deadLetters = deadLetterQueueOf(component);
    return asNode({
      ...cpuOf(component),
      actor: site.use({ workQueue }).workQueue({
        visibilityTimeout: valueOf(component, VISIBILITY_TIMEOUT),
        ...clockOptionOf(component),
        maxAttempts: valueOf(component, MAX_ATTEMPTS),
        priorities: valueOf(component, PRIORITIES),
        ...defined({
          deadLetterQueue: deadLetters === undefined ? undefined : refOf<QueueProtocol>(site, deadLetters),
          deduplication: valueOf(component, DEDUPLICATION) ? undefined : false,
          ordered: valueOf(component, ORDERED) || undefined,
          mayDuplicate: (valueOf(component, REPLICATED) && !valueOf(component, ORDERED)) || undefined,
          capacity: valueOf(component, MAX_LENGTH),
          serviceTime: valueOf(component, STEP_TIME),
        }),
      }),
    });
  },
};

export const isBoundedQueue = (one: Component): boolean => one.type === QUEUE && valueOf(one, MAX_LENGTH) !== undefined;
