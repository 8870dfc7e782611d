/**
 * Vector clocks, dotted version vectors, timestamps and version numbers, as interchangeable policies that order the
 * versions of a value. They follow Fidge (1988) and Mattern (1989), Preguiça et al. (2010), Thomas (1979), and Kung and
 * Robinson (1981), respectively.
 *
 * All implement the `Versioning` interface, and differ in how they treat concurrent updates. Dotted version vectors
 * keep both; the other policies can lose one.
 *
 * @module orrery/models/versioning
 */
export { dottedVersionVectors, type DottedCell } from './dotted-version-vectors.ts';
export { timestamps, type TimestampedCell } from './timestamps.ts';
export {
  compareClocks,
  increment as incrementClock,
  mergeClocks,
  truncated as truncatedClock,
  TRUNCATION_THRESHOLD,
  type ClockEntry,
  type VectorClock,
} from './vector-clock.ts';
export { vectorClocks, type ClockedVersions, type VectorClocksOptions } from './vector-clocks.ts';
export { versionNumbers, type NumberedCell } from './version-numbers.ts';
export type { VersionVector } from './version-vector.ts';
export type { Order, Reading as VersionedReading, Versioning, Writer } from './versioning.ts';
