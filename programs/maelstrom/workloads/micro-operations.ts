/**
 * Generates reads and writes as Elle does. Each key in a pool is twice as likely as the one before it. The values of a
 * key count up from 1, and a new key replaces one that has had its share of writes.
 */
import { wholeNumber, type RandomStream } from '../../../sim/index.ts';
import type { WorkloadOptions } from './workload.ts';

export interface Access {
  readonly key: number;
  /** The value to write, or null for a read. */
  readonly value: number | null;
}

export interface KeyPool {
  /** Samples a key without using it. */
  key(): number;
  access(): Access;
}

/**
 * Returns a function that creates the key pool of a run.
 * @throws ConfigError if an option is invalid.
 */
export function keyPools({ keyCount = 10, maxWritesPerKey = 16 }: WorkloadOptions): (random: RandomStream) => KeyPool {
  wholeNumber(keyCount, 'keyCount', { min: 1 });
  wholeNumber(maxWritesPerKey, 'maxWritesPerKey', { min: 1 });
  return (random) => {
    const slots = new Map<number, { key: number; writes: number }>();
    let nextKey = keyCount;
    function sample(): { key: number; writes: number } {
      let index = keyCount - 1;
      while (random.chance(0.5)) index = (index + keyCount - 1) % keyCount;
      const slot = slots.get(index) ?? { key: index, writes: 0 };
      slots.set(index, slot);
      return slot;
    }
    function access(): Access {
      const slot = sample();
      if (random.chance(0.5)) return { key: slot.key, value: null };
      if (slot.writes < maxWritesPerKey) return { key: slot.key, value: ++slot.writes };
      slot.key = nextKey++;
      slot.writes = 0;
      return access();
    }
    return { key: () => sample().key, access };
  };
}
