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
  ComponentDesign,
  Place as DocumentPlace,
  Problem,
  CheckDesign,
  Variant,
} from './language/topology.ts';
export { defineComponent, type CustomComponent, type CustomComponentContext } from './framework/custom-component.ts';
export { withPrecondition, withoutClients, withWritesAsDo } from './checks/composed-checks.ts';
export type { BacklogSource } from './checks/backlog.ts';
export {
  exactlyOnceEffects,
  noMessageLost,
  type ExactlyOnceEffectsOptions,
  type NoMessageLostOptions,
} from './checks/delivery-checks.ts';
export { queueDelay, type QueueDelayOptions } from './checks/queue-delay.ts';
export { withinScope, type RequestScope } from './checks/request-scope.ts';
export { designToTypeScript } from './to-typescript.ts';
export { designFromCompose } from './from-compose.ts';
export { machinesOf, type ComponentMachines } from './machines.ts';
export { noStaleLockWrites, type StaleLockWritesOptions } from './checks/stale-lock-writes.ts';
export {
  charges,
  engineValues,
  receivedWebhooks,
  inboxEffects,
  processorOutputs,
  queuedMessages,
  replicatedWrites,
  storedRows,
  storedValues,
  streamedEvents,
  courierDeliveries,
} from './checks/state-readers.ts';
export { parseDesign, type Reading as DocumentReading } from './read.ts';
export { scenarioOf } from './scenario.ts';
export { designSchema } from './language/schema.ts';
export * from './deprecated.ts';
