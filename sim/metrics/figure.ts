export interface FigureJson {
  /** The value, or null if it is unknown, such as the contents of a node that is down. */
  readonly value: number | null;
}

/** A metric with a single value for the whole run, such as the ratio of two counters. */
export class Figure {
  /** The value, or undefined if it is unknown. */
  value: number | undefined = undefined;

  toJSON(): FigureJson {
    return { value: this.value ?? null };
  }
}
