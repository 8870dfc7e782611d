/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `serialAvailability`. */
  serialAvailability as inSeries,
  /** @deprecated Use `redundantAvailability`. */
  redundantAvailability as redundant,
  /** @deprecated Use `downtimePerYear`. */
  downtimePerYear as downtimeAYear,
} from './availability.ts';
export {
  /** @deprecated Use `typicalLatencies`. */
  typicalLatencies as usualLatencies,
} from './latencies.ts';
