/** A deprecated option name behaves exactly like its replacement. */
import { constant, defineScenario, holds, ms, run, s } from '../../../sim/index.ts';
import {
  queueConsumer,
  queueProducer,
  queueWorker,
  workQueue,
  type ConsumerOptions,
  type ProducerOptions,
  type QueueWorkerOptions,
  type WorkQueueOptions,
} from '../../../models/queue/index.ts';

interface Options {
  readonly queue?: WorkQueueOptions;
  readonly producer?: Partial<ProducerOptions>;
  readonly consumer?: Partial<ConsumerOptions>;
  readonly worker?: QueueWorkerOptions;
}

function digestOf({ queue, producer, consumer, worker }: Options): string {
  const scenario = defineScenario({
    name: 'deprecated-options',
    question: 'Do the old option names still work?',
    duration: s(1),
    build({ world }) {
      const broker = world.node('broker', { actor: workQueue(queue) });
      world.node('producer', { actor: queueProducer({ broker, ...producer }) });
      world.node('consumer', { actor: queueConsumer({ broker, ...consumer }) });
      world.node('worker', { actor: queueWorker({ queue: broker, ...worker }) });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });
  return run(scenario, { seed: 'aliases' }).digest;
}

const SLOW = constant(ms(7));

test.each<[Options, Options]>([
  [{ queue: { service: SLOW } }, { queue: { serviceTime: SLOW } }],
  [{ producer: { deadline: 1 } }, { producer: { timeout: 1 } }],
  [{ consumer: { parallel: 3 } }, { consumer: { concurrency: 3 } }],
  [{ worker: { atOnce: 3 } }, { worker: { concurrency: 3 } }],
  [{ worker: { service: SLOW } }, { worker: { serviceTime: SLOW } }],
])('%j has the effect of %j', (deprecated, current) => {
  expect(digestOf(deprecated)).toBe(digestOf(current));
  expect(digestOf(current)).not.toBe(digestOf({}));
});
