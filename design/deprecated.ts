/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `designToTypeScript`. */
  designToTypeScript as explained,
} from './to-typescript.ts';
export {
  /** @deprecated Use `defineComponent`. */
  defineComponent as definePart,
} from './framework/custom-component.ts';
export {
  /** @deprecated Use `parseDesign`. */
  parseDesign as readDocument,
} from './public-design.ts';
export {
  /** @deprecated Use `designSchema`. */
  designSchema as documentSchema,
} from './language/schema.ts';
export type {
  /** @deprecated Use `CustomComponent`. */
  CustomComponent as OwnPart,
} from './framework/custom-component.ts';
export type {
  /** @deprecated Use `CustomComponentContext`. */
  CustomComponentContext as OwnPartSite,
} from './framework/custom-component.ts';
export type {
  /** @deprecated Use `ComponentDesign`. */
  ComponentDesign as PartDesign,
} from './core/design.ts';
export type {
  /** @deprecated Use `CheckDesign`. */
  CheckDesign as PromiseDesign,
} from './core/design.ts';
export type {
  /** @deprecated Use `ComponentMachines`. */
  ComponentMachines as PartMachines,
} from './machines.ts';
export {
  /** @deprecated Use `receivedWebhooks`. */
  receivedWebhooks as heardEvents,
} from './checks/state-readers.ts';
export {
  /** @deprecated Use `processorOutputs`. */
  processorOutputs as loggedAnswers,
} from './checks/state-readers.ts';
export {
  /** @deprecated Use `courierDeliveries`. */
  courierDeliveries as thingsSent,
} from './checks/state-readers.ts';
export {
  /** @deprecated Use `withPrecondition`. */
  withPrecondition as restingOn,
} from './checks/composed-checks.ts';
export {
  /** @deprecated Use `noStaleLockWrites`. */
  noStaleLockWrites as noLateWriter,
} from './checks/stale-lock-writes.ts';
export type {
  /** @deprecated Use `StaleLockWritesOptions`. */
  StaleLockWritesOptions as LateWriterOptions,
} from './checks/stale-lock-writes.ts';
export type {
  /** @deprecated Use `SourceLocation`. */
  SourceLocation as DocumentPlace,
} from './core/design.ts';
export type {
  /** @deprecated Use `ParsedDesign`. */
  ParsedDesign as DocumentReading,
} from './public-design.ts';
