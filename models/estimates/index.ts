/**
 * Estimates: what so many users come to, and how available parts are together.
 *
 * @module orrery/models/estimates
 */
export {
  downtimeAYear,
  serialAvailability,
  redundantAvailability,
  repaired,
  type RedundantOptions,
  type RepairedOptions,
} from './availability.ts';
export {
  estimate,
  estimatedLoad,
  type EstimatedItem,
  type EstimatedLoad,
  type EstimateOptions,
  type EstimateStep,
} from './estimate.ts';
export { estimatedDesign } from './estimated-design.ts';
export { usualLatencies } from './latencies.ts';
export type { EstimatedCause, EstimatedPart } from './parts.ts';
export type { Quantity } from './quantities.ts';
export * from './deprecated.ts';
