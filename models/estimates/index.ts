/**
 * Back-of-the-envelope capacity and availability estimates. `estimate` derives load, storage, server count and
 * availability from assumptions and shows the formula of each step. It can also simulate the components, to compare
 * measured with calculated availability. Availability follows the binomial distribution, summed over each combination
 * of common-cause failures. Results are exact and are rounded only for display, except that failover time is counted as
 * if a spare instance were always available. Repairs never wait for each other.
 *
 * @module orrery/models/estimates
 */
export {
  downtimePerYear,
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
export { typicalLatencies } from './latencies.ts';
export type { EstimatedCause, EstimatedPart } from './parts.ts';
export type { Quantity } from './quantities.ts';
