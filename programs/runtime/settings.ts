/** The settings that all machines of one `machines()` call share, as it has validated them. */
export interface Settings {
  /** The wall-clock time at which the run starts, in microseconds since 1970. */
  readonly epoch: number;
}
