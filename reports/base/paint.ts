/** Colours for the terminal. A `Paint` is applied to plain text that contains no escape sequences. */

export interface Paint {
  good(text: string): string;
  bad(text: string): string;
  warn(text: string): string;
  dim(text: string): string;
  strong(text: string): string;
}

const same = (text: string): string => text;
/** A `Paint` that applies no colours. */
export const PLAIN: Paint = { good: same, bad: same, warn: same, dim: same, strong: same };
