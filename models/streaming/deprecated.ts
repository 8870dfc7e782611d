/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `emptyWindows`. */
  emptyWindows as noWindows,
  /** @deprecated Use `addToWindows`. */
  addToWindows as takeEvent,
  /** @deprecated Use `WindowOutput`. */
  type WindowOutput as WindowAnswer,
  /** @deprecated Use `WindowUpdate`. */
  type WindowUpdate as Taken,
} from './keyed-windows.ts';
export {
  /** @deprecated Use `emptyPatternState`. */
  emptyPatternState as nothingBegun,
  /** @deprecated Use `addToPattern`. */
  addToPattern as takeForPattern,
} from './event-pattern.ts';
