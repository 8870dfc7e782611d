/**
 * YAML designs: parse a file that describes components, faults and checks, and turn it into a scenario.
 *
 * @module orrery/design
 */
export type {
  ActionDesign,
  CallDesign,
  CheckDesign,
  ComponentDesign,
  Design,
  FaultDesign,
  FieldAddress,
  Problem,
  RecordedValues,
  SourceLocation,
  UncertainField,
  Variant,
} from './core/design.ts';
export * from './checks/index.ts';
export { scaledDistribution, uncertainFields } from './core/uncertainty.ts';
export { defineComponent, type CustomComponent, type CustomComponentContext } from './framework/custom-component.ts';
export { designFromCompose } from './import/index.ts';
export { designSchema } from './language/schema.ts';
export { machinesOf, type ComponentMachines } from './machines.ts';
export { parseDesign, type ParsedDesign } from './parse.ts';
export { scenarioOf } from './scenario.ts';
export { designToTypeScript } from './to-typescript.ts';
