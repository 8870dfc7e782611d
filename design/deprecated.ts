/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `designToTypeScript`. */
  designToTypeScript as explained,
} from './to-typescript.ts';
export {
  /** @deprecated Use `defineComponent`. */
  defineComponent as definePart,
  /** @deprecated Use `CustomComponent`. */
  type CustomComponent as OwnPart,
  /** @deprecated Use `CustomComponentContext`. */
  type CustomComponentContext as OwnPartSite,
} from './framework/custom-component.ts';
export {
  /** @deprecated Use `parseDesign`. */
  parseDesign as readDocument,
  /** @deprecated Use `ParsedDesign`. */
  type ParsedDesign as DocumentReading,
} from './public-design.ts';
export {
  /** @deprecated Use `designSchema`. */
  designSchema as documentSchema,
} from './language/schema.ts';
export type {
  /** @deprecated Use `ComponentDesign`. */
  ComponentDesign as PartDesign,
  /** @deprecated Use `CheckDesign`. */
  CheckDesign as PromiseDesign,
  /** @deprecated Use `SourceLocation`. */
  SourceLocation as DocumentPlace,
} from './core/design.ts';
export type {
  /** @deprecated Use `ComponentMachines`. */
  ComponentMachines as PartMachines,
} from './machines.ts';
export {
  /** @deprecated Use `receivedWebhooks`. */
  receivedWebhooks as heardEvents,
  /** @deprecated Use `processorOutputs`. */
  processorOutputs as loggedAnswers,
  /** @deprecated Use `courierDeliveries`. */
  courierDeliveries as thingsSent,
} from './observation/state-readers.ts';
export {
  /** @deprecated Use `withPrecondition`. */
  withPrecondition as restingOn,
} from './checks/composed-checks.ts';
export {
  /** @deprecated Use `noStaleLockWrites`. */
  noStaleLockWrites as noLateWriter,
  /** @deprecated Use `StaleLockWritesOptions`. */
  type StaleLockWritesOptions as LateWriterOptions,
} from './checks/stale-lock-writes.ts';
