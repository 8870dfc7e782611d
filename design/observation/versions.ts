/**
 * Defines a stale read.
 *
 * A value is superseded when a write that began after its own acknowledgement is acknowledged. A read that begins later and
 * returns that value is stale by the difference.
 */
import type { Micros, Operation } from '../../sim/index.ts';

interface Version {
  readonly acknowledgedAt: Micros;
  supersededAt: Micros;
}

/** The acknowledged writes of one key. */
interface Register {
  readonly initial: Version;
  /** The versions that a further write can still supersede earlier. */
  recent: readonly Version[];
}

/** The writes to one store. */
export class Versions {
  private readonly registers = new Map<string, Register>();
  private readonly byValue = new Map<unknown, Version>();

  /** Pass the writes in the order of their start. */
  add({ key, input, invokedAt, completedAt }: Operation): void {
    const register = this.registers.getOrInsertComputed(key, () => ({
      initial: { acknowledgedAt: -1, supersededAt: Infinity },
      recent: [],
    }));
    for (const older of [register.initial, ...register.recent])
      if (older.acknowledgedAt < invokedAt) older.supersededAt = Math.min(older.supersededAt, completedAt);
    const version = { acknowledgedAt: completedAt, supersededAt: Infinity };
    register.recent = [...register.recent.filter(({ supersededAt }) => supersededAt > invokedAt), version];
    this.byValue.set(input, version);
  }

  /** Returns a positive time if the read is stale. */
  ageOf({ key, output, invokedAt }: Operation): Micros {
    const version = output === null ? this.registers.get(key)?.initial : this.byValue.get(output);
    return version === undefined ? 0 : invokedAt - version.supersededAt;
  }
}
