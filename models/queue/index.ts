/**
 * A message queue in the terms of Amazon SQS, with producers, consumers and workers.
 *
 * `workQueue` supports visibility timeouts and redelivery, a dead-letter queue, priorities, FIFO message groups and
 * backpressure. `queueConsumer` processes messages, and `queueWorker` also calls other services for each one.
 *
 * Delivery is at-least-once or at-most-once. A visibility timeout can hand a message to a second consumer while the
 * first is only slow, so both process it. Idempotent consumers that share an `effectStore` achieve exactly-once
 * processing. There is one broker with one queue, and its journal is never compacted.
 *
 * @module orrery/models/queue
 */
export { effectStore, type Effect, type EffectStoreProtocol, type EffectStoreState } from './effect-store.ts';
export type { JobOptions } from './job-work.ts';
export { queueAutoscaler, type QueueAutoscalerOptions, type QueueAutoscalerState } from './queue-autoscaler.ts';
export { queueConsumer, type ConsumerOptions, type ConsumerState } from './queue-consumer.ts';
export { queueProducer, type ProducerOptions, type ProducerState } from './queue-producer.ts';
export { deployableWorker, type DeployableWorkerOptions } from './deployable-worker.ts';
export type { WorkerVersion } from './job-work.ts';
export { queueWorker, type QueueWorkerOptions, type WorkerState } from './queue-worker.ts';
export type { Delivered, Delivery, QueuedMessage, QueueState } from './queue-state.ts';
export { queuedMessages } from './queued-messages.ts';
export { workQueue, type QueueProtocol, type WorkQueueOptions } from './work-queue.ts';
export { scalableWorker, type ScalableWorkerOptions, type ScalableWorkerProtocol } from './scalable-worker.ts';
