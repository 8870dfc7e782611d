/** Dates the witness of a violation. That of a lost write can have the time of the write, which precedes the loss. */
import type { Micros } from './time.ts';

interface DatedWitness {
  readonly at: Micros;
  readonly lost?: { readonly operation: number; readonly by?: { readonly at: Micros } };
}

interface EndedRun {
  readonly operations: readonly { readonly completedAt: Micros }[];
  readonly engine: { readonly reached: Micros };
}

/** For lost data, returns the time at which it was lost, or else found missing. */
export function witnessTime({ at, lost }: DatedWitness, { operations, engine }: EndedRun): Micros {
  if (lost === undefined) return at;
  return lost.by?.at ?? (at > (operations[lost.operation]?.completedAt ?? 0) ? at : engine.reached);
}
