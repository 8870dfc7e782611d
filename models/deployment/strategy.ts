/** The interface of deployment strategies. */
import { checkMethods, type Flow } from '../../sim/index.ts';
import type { Fleet, VersionedRef } from './fleet.ts';

/** The versions of a release and the servers that it controls. */
export interface Release {
  readonly from: string;
  readonly to: string;
  /** The number of servers that should serve traffic. The others are spare. */
  readonly replicas: number;
  readonly fleet: Fleet;
  /**
   * The servers to stop last.
   * @defaultValue The ready servers.
   */
  readonly last?: readonly VersionedRef[];
  /**
   * In a rollback, whether the old version may have stopped on all servers.
   * @defaultValue `false`
   */
  readonly isOut?: boolean;
}

/**
 * The result of a release. `bad` requires a rollback. `stuck` means that it made no progress for too long and needs an
 * operator.
 */
export type ReleaseEnd = 'done' | 'stuck' | 'bad';

export interface RolloutStrategy {
  readonly name: string;
  /** @throws ConfigError if there are too few servers for the strategy. */
  fits(servers: number, replicas: number): void;
  release(release: Release): Flow<ReleaseEnd>;
  /** Rolls back after a `bad` result, from whatever state the release has reached. */
  takeBack(release: Release): Flow;
}

/** @throws ConfigError for `field` if the value is not a strategy. */
export const checkStrategy = (strategy: RolloutStrategy, field: string): RolloutStrategy =>
  checkMethods(strategy, ['fits', 'release', 'takeBack'], field, 'a strategy, such as rolling()');
