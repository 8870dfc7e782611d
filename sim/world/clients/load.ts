/** Load faults on a client node: traffic spikes and hot keys. Clients consult them for each new request. */
import type { RandomStream } from '../../random/stream.ts';
import type { Effect } from '../effect.ts';

export interface Spike {
  /** The factor by which the arrival rate is multiplied. It is above 0. */
  readonly factor: number;
  readonly effect: Effect;
}

export interface HotKey {
  readonly key: string;
  /** The fraction of operations that are redirected to this key, from 0 to 1. */
  readonly share: number;
  readonly random: RandomStream;
  readonly effect: Effect;
}

export class Load {
  readonly spikes: Spike[] = [];
  readonly hotKeys: HotKey[] = [];

  /** The current factor on the arrival rate. It is 1 without faults. */
  get rate(): number {
    let rate = 1;
    for (const spike of this.spikes) {
      rate *= spike.factor;
      spike.effect.count++;
    }
    return rate;
  }

  /** Returns the key to use for an operation on `key`, which may be redirected to a hot key. */
  key(key: string): string {
    let first: HotKey | undefined;
    // Every fault samples its stream, so that no fault changes another's random values.
    for (const hot of this.hotKeys) if (hot.random.chance(hot.share)) first ??= hot;
    if (first === undefined || first.key === key) return key;
    first.effect.count++;
    return first.key;
  }
}
