/** The `stream` component. */
import type { NodeRef } from '../../sim/index.ts';
import { checkpointCoordinator } from '../../models/streaming/checkpoint-coordinator.ts';
import { eventSource } from '../../models/streaming/event-source.ts';
import { streamedEvents } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { after, every } from '../core/value-types.ts';
import type { Located } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf, refsOf } from '../framework/site.ts';

const CHECKPOINT_INTERVAL = field(
  'checkpoint interval',
  every,
  'The time between two checkpoints of the window aggregators that consume the stream.',
  {
    default: '500ms',
    key: 'checkpoints',
    ticks: 'per node',
  },
);
const IDLE_TIMEOUT = field('idle timeout', after, 'After this time without events, the watermark follows the clock.', {
  default: '200ms',
  key: 'idle',
  ticks: 'per node',
});

/** An event survives in the stream, or in the results that have counted it. */
function keepersOf(subject: Located): readonly NodeRef[] {
  const { name } = subject.component;
  const results = subject.routes.consumersOf(name).map((consumer) => `${consumer.name}.results`);
  return [name, ...results].flatMap((one) => refsOf(subject, one));
}

export const STREAM: ComponentType = {
  ...term('stream', { synonyms: ['event stream'] }),
  description:
    'The source of a stream processing job. Each idempotency key becomes one event, with its arrival time as the event time. It ignores reads.',
  fields: [CHECKPOINT_INTERVAL, IDLE_TIMEOUT],
  buffers: true,
  holding: (subject) => ({
    ...effectHolding(subject, ({ component, use }) =>
      use({ streamedEvents }).streamedEvents(refOf(subject, component.name)),
    ),
    unit: 'messages',
    keepers: keepersOf(subject),
  }),
  build: (component, site) =>
    asNode({ actor: site.use({ eventSource }).eventSource({ idleAfter: valueOf(component, IDLE_TIMEOUT) }) }),
  companions: {
    checkpoints: {
      build: (stream, site) =>
        asNode({
          actor: site.use({ checkpointCoordinator }).checkpointCoordinator({
            sources: refsOf(site, stream.name),
            every: valueOf(stream, CHECKPOINT_INTERVAL),
          }),
        }),
    },
  },
};
