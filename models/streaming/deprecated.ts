/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `WindowOutput`. */
  WindowOutput as WindowAnswer,
} from './keyed-windows.ts';
export type {
  /** @deprecated Use `WindowUpdate`. */
  WindowUpdate as Taken,
} from './keyed-windows.ts';
export {
  /** @deprecated Use `emptyWindows`. */
  emptyWindows as noWindows,
} from './keyed-windows.ts';
export {
  /** @deprecated Use `addToWindows`. */
  addToWindows as takeEvent,
} from './keyed-windows.ts';
export {
  /** @deprecated Use `emptyPatternState`. */
  emptyPatternState as nothingBegun,
} from './event-pattern.ts';
export {
  /** @deprecated Use `addToPattern`. */
  addToPattern as takeForPattern,
} from './event-pattern.ts';
