/** Counts the changes that one fault has caused. A fault whose count stays 0 had no effect. */
export interface Effect {
  /** The fault's id. */
  readonly id?: string;
  count: number;
  /** Set once the trace has the first reading of the wall clock that the fault has changed. */
  isNoted?: true;
  /** The nodes on which the fault discarded writes that a program had not synced. */
  lostWritesOn?: Set<string>;
  /** The trace rows that sent the listed messages which the fault delayed. */
  lateSends?: number[];
}

/** Increments the count of every effect in the list. */
export function credit(effects: readonly Effect[]): void {
  for (const effect of effects) effect.count++;
}
