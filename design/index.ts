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
} from './language/topology.ts';
export { defineComponent, type OwnPart, type OwnPartSite } from './framework/custom-component.ts';
export { restingOn, withoutClients, withWritesAsDo } from './checks/composed-checks.ts';
export type { BacklogSource } from './checks/backlog.ts';
export {
  effectsOnce,
  messagesKept,
  type EffectsOnceOptions,
  type MessagesKeptOptions,
} from './checks/delivery-checks.ts';
export { queueDelay, type QueueDelayOptions } from './checks/queue-delay.ts';
export { withinScope, type RequestScope } from './checks/request-scope.ts';
export { designToTypeScript } from './to-typescript.ts';
export { designFromCompose } from './from-compose.ts';
export { machinesOf, type PartMachines } from './machines.ts';
export { noLateWriter, type LateWriterOptions } from './checks/stale-lock-writes.ts';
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
} from './checks/state-readers.ts';
export { readDocument, type Reading as DocumentReading } from './read.ts';
export { scenarioOf } from './scenario.ts';
export { documentSchema } from './language/schema.ts';
export * from './deprecated.ts';
