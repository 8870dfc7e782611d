/** The `queue` component. */
import { workQueue } from '../../models/queue/work-queue.ts';
import { noMessageLost } from '../checks/delivery-checks.ts';
import { queueDelay } from '../checks/queue-delay.ts';
import { field, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { FOREVER, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, deliveryCount, type LatencyTarget } from '../core/value-types.ts';
import { CORES, cpuOf, optionalServiceTimeField } from '../framework/standard-fields.ts';
import { backlogIn, deliveryScope, receivesWrites, type ComponentCheck } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { viaOne } from '../framework/routes.ts';
import { asNode, defined, refOf } from '../framework/site.ts';

const VISIBILITY_TIMEOUT = field(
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
  'The number of deliveries after which a message is dead-lettered.',
  {
    default: '5',
    key: 'give up',
    synonyms: ['max deliveries'],
    keywords: noLimit(LIMITS.freeCount),
    limit: upTo(LIMITS.freeCount),
  },
);
const STEP_TIME = optionalServiceTimeField('The CPU time of each operation on a message.');

const messages: ComponentCheck = {
  applies: receivesWrites,
  build(subject) {
    const { name, component, routes } = subject;
    const upstream = routes.upstreamOf(component.name).filter((one) => one !== component);
    const queue = refOf(subject, component.name);
    return subject
      .use({ noMessageLost })
      .noMessageLost({ name, scope: deliveryScope(subject), queue, ...backlogIn(upstream, subject) });
  },
};

const delay: ComponentCheck = {
  applies: receivesWrites,
  build: (subject) =>
    subject.use({ queueDelay }).queueDelay({
      ...(subject.target as LatencyTarget),
      name: subject.name,
      queue: refOf(subject, subject.component.name),
    }),
};

export const QUEUE: ComponentType = {
  ...term('queue', { synonyms: ['message queue', 'sqs'] }),
  description: 'A durable message queue with at-least-once delivery to workers. It ignores reads.',
  fields: [VISIBILITY_TIMEOUT, MAX_ATTEMPTS, STEP_TIME, CORES],
  buffers: true,
  forward: ({ name }, { routes, from }) => viaOne(routes.consumersOf(name).map(from)),
  checks: { messages, 'queue delay': delay },
  backlog: ({ name }, context) => ({ kind: 'queue', node: refOf(context, name) }),
  build: (component, site) =>
    asNode({
      ...cpuOf(component),
      actor: site.use({ workQueue }).workQueue({
        visibilityTimeout: valueOf(component, VISIBILITY_TIMEOUT),
        maxAttempts: valueOf(component, MAX_ATTEMPTS),
        ...defined({ serviceTime: valueOf(component, STEP_TIME) }),
      }),
    }),
};
