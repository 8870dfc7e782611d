/** The kinds of fault that have no duration. They are listed here because schedules, search and reports all need them. */

const EFFECTS: ReadonlyMap<unknown, 'transient' | 'permanent'> = new Map([
  ['restart', 'transient'],
  ['rolling-restart', 'transient'],
  ['bit-rot', 'transient'],
  ['connection-reset', 'transient'],
  ['connection-close', 'transient'],
  ['destroy', 'permanent'],
]);

/** Whether a fault of this kind has no duration, and so accepts no `for`. */
export const isInstantaneous = (kind: unknown): boolean => EFFECTS.has(kind);

/** Whether a fault of this kind is instantaneous and heals by itself, unlike `destroy`. */
export const isTransient = (kind: unknown): boolean => EFFECTS.get(kind) === 'transient';
