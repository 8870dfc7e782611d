/** The widths of the terminal's output. */

/** The width of a pipe or a file, in columns. */
export const DEFAULT_WIDTH = 120;
/** Text keeps this many columns beside its margin, even if the terminal is too narrow for them. */
export const MIN_TEXT_WIDTH = 24;
