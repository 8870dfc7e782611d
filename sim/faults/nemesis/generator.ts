/** The interface of a generator, which creates one incident of a fault family. */
import type { RandomStream } from '../../random/stream.ts';
import type { Fault } from '../core/fault.ts';
import type { Arena } from './arena.ts';
import type { NemesisNode } from './topology.ts';

export interface GeneratorContext {
  readonly arena: Arena;
  readonly random: RandomStream;
  /** The severity of the incident, above 0 and at most 1. */
  readonly severity: number;
  /** The maximum number of faults in the incident, at least 1. */
  readonly room: number;
}

/**
 * Generates the faults of one incident: a single fault or several related ones. Returns none if the limits or the
 * topology forbid the sampled incident.
 */
export type FaultGenerator = (draw: GeneratorContext) => readonly Fault[];

export const idsOf = (nodes: readonly NemesisNode[]): string[] => nodes.map(({ id }) => id);

/** Returns a random subset of the items, with 1 to `most` elements, in random order. */
export const randomSubset = <T>(random: RandomStream, items: readonly T[], most = items.length): T[] =>
  random.shuffle(items).slice(0, random.between(1, Math.max(1, Math.min(most, items.length))));

/** Samples a value from a scale that runs from mild to severe. The severity limits how far up the scale it can be. */
export const pickBySeverity = <T>(random: RandomStream, severity: number, scale: readonly T[]): T =>
  scale[random.int(Math.max(1, Math.ceil(severity * scale.length)))] as T;
