/**
 * Designs written as a document: parts, who calls whom, what goes wrong, what is promised.
 *
 * @module orrery/design
 */
export type {
  CallDesign,
  Design,
  FaultDesign,
  FieldAddress,
  PartDesign,
  Place as DocumentPlace,
  Problem,
  PromiseDesign,
  Variant,
} from './design.ts';
export { defineComponent, type OwnPart, type OwnPartSite } from './own-part.ts';
export { restingOn, withoutClients, withWritesAsDo } from './composed-checks.ts';
export type { BacklogSource } from './backlog.ts';
export { effectsOnce, messagesKept, type EffectsOnceOptions, type MessagesKeptOptions } from './delivery-checks.ts';
export { queueDelay, type QueueDelayOptions } from './queue-delay-check.ts';
export { withinScope, type RequestScope } from './request-scope.ts';
export { designToTypeScript } from './explain.ts';
export { designFromCompose } from './from-compose.ts';
export { machinesOf, type PartMachines } from './machines.ts';
export { noLateWriter, type LateWriterOptions } from './no-late-writer.ts';
export {
  charges,
  engineValues,
  heardEvents,
  inboxEffects,
  loggedAnswers,
  queuedMessages,
  replicatedWrites,
  storedRows,
  storedValues,
  streamedEvents,
  thingsSent,
} from './readings.ts';
export { readDocument, type Reading as DocumentReading } from './read.ts';
export { scenarioOf } from './scenario.ts';
export { documentSchema } from './schema.ts';
export * from './deprecated.ts';
