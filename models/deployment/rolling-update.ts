/**
 * Calculates the next instance counts of a rolling update, as Kubernetes' deployment controller does. There are never
 * more than `replicas` + `surge` instances, and never fewer than `replicas` − `unavailable` ready ones.
 */
import { checkOptions, ConfigError, wholeNumber, type OptionFields } from '../../sim/index.ts';

export interface RollingUpdateOptions {
  /** The desired number of instances. */
  readonly replicas: number;
  /**
   * The maximum number of extra instances (`maxSurge`): a number, or a percentage such as `'25%'`, which is rounded up.
   * @defaultValue `'25%'`
   */
  readonly surge?: number | string;
  /**
   * The maximum number of unavailable instances (`maxUnavailable`): a number, or a percentage, which is rounded down.
   * If this and `surge` are both 0, it is 1.
   * @defaultValue `'25%'`
   */
  readonly unavailable?: number | string;
}

const OPTIONS: OptionFields<RollingUpdateOptions> = {
  replicas: 'the number of replicas',
  surge: true,
  unavailable: true,
};

/** The instance counts of one version. */
export interface VersionCount {
  readonly instances: number;
  /** The number of instances that are ready. */
  readonly ready: number;
}

export interface RollingUpdate {
  /** Returns the number of new instances allowed in the next step. */
  next(old: VersionCount, fresh: VersionCount): number;
  /** Returns the number of old instances to keep in the next step. */
  left(old: VersionCount, fresh: VersionCount): number;
}

/**
 * Creates the Kubernetes deployment controller's rules for scaling the old and new versions in a rolling update.
 * @throws ConfigError if an option is invalid.
 */
export function rollingUpdate(options: RollingUpdateOptions): RollingUpdate {
  checkOptions(options, OPTIONS, 'rollingUpdate');
  const replicas = wholeNumber(options.replicas, 'rollingUpdate.replicas');
  const surge = surgeOf(options.surge, replicas, 'rollingUpdate.surge');
  const missing = unavailableOf(options.unavailable, replicas, 'rollingUpdate.unavailable');
  const least = replicas - (surge === 0 && missing === 0 ? 1 : missing);
  return {
    next(old, fresh) {
      if (fresh.instances >= replicas) return replicas;
      const capacity = replicas + surge - old.instances - fresh.instances;
      return fresh.instances + Math.max(0, Math.min(capacity, replicas - fresh.instances));
    },
    left(old, fresh) {
      // New instances that are not ready yet cannot replace old ones.
      const most = old.instances + fresh.instances - least - (fresh.instances - fresh.ready);
      if (most <= 0) return old.instances;
      const broken = Math.min(most, old.instances - old.ready);
      const spare = Math.max(0, old.ready + fresh.ready - least);
      return Math.max(0, old.instances - broken - Math.min(spare, old.ready));
    },
  };
}

/** Resolves the `surge` option to a number of instances. */
export const surgeOf = (value: number | string | undefined, replicas: number, field: string): number =>
  partOf(value ?? '25%', replicas, field, Math.ceil);

/** Resolves the `unavailable` option to a number of instances. */
export const unavailableOf = (value: number | string | undefined, replicas: number, field: string): number =>
  partOf(value ?? '25%', replicas, field, Math.floor);

function partOf(value: number | string, of: number, field: string, round: (value: number) => number): number {
  if (typeof value === 'number') return wholeNumber(value, field, { min: 0 });
  const percent = /^(\d+(?:\.\d+)?)\s*%$/.exec(value.trim())?.[1];
  if (percent === undefined) throw new ConfigError(field, value, 'an integer, or a percentage such as 25%');
  return round((Number(percent) * of) / 100);
}
