/** Shows the default checks how clients use a server's keys. Clients are IP addresses, and times are the run's microseconds. */

/** A key that clients have repeatedly created exclusively, and then deleted themselves. */
export interface KeyLock {
  readonly key: string;
  readonly longestHold: number;
  /** Absent if the lock is free or has a TTL. */
  readonly hold: Hold | undefined;
}

export interface Hold {
  /** Absent if unknown, as when a restart of the server has restored the key. */
  readonly client: string | undefined;
  readonly since: number;
  /** The time of the last failed attempt to acquire the lock. */
  rejectedAt: number;
  /** Whether another command has used the key since such an attempt. Clients may enforce a deadline in its value. */
  isInspected: boolean;
}

export interface KeyActivity {
  locks(): readonly KeyLock[];
  /** Returns the clients that have, after `since`, added to a queue or channel from which `consumer` has taken work. */
  producersFor(consumer: string, since: number): readonly string[];
}

/** The key is the machine on which the server runs. */
export const keyActivity: WeakMap<object, KeyActivity> = new WeakMap();
