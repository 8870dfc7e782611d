/** What ways to release have in common. */
import { withFunctions, type Flow } from '../../sim/index.ts';
import type { Fleet, VersionedRef } from './fleet.ts';

/** What is to be done, and who does it. */
export interface Release {
  readonly from: string;
  readonly to: string;
  /** How many are to serve. The other servers are spare. */
  readonly replicas: number;
  readonly fleet: Fleet;
  /** Servers that stop last. Default: those that serve. */
  readonly last?: readonly VersionedRef[];
  /** When it is taken back: whether the old version may have stopped everywhere. Default false. */
  readonly isOut?: boolean;
}

/** `bad`: it is to be taken back. `stuck`: it has got no further for too long, and somebody has to look. */
export type ReleaseEnd = 'done' | 'stuck' | 'bad';

export interface RolloutStrategy {
  readonly name: string;
  /** Throws ConfigError when there are too few servers for it. */
  fits(servers: number, replicas: number): void;
  release(release: Release): Flow<ReleaseEnd>;
  /** After `bad`. It goes on from wherever the release has got to. */
  takeBack(release: Release): Flow;
}

/** Throws ConfigError naming `field`. */
export const checkStrategy = (strategy: RolloutStrategy, field: string): RolloutStrategy =>
  withFunctions(strategy, ['fits', 'release', 'takeBack'], field, 'a strategy, such as rolling()');
