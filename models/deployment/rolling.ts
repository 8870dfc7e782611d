/**
 * A rolling update, as in Kubernetes deployments: new instances start on spare servers, and old ones stop once enough
 * are ready. It checks only readiness, so a version that becomes ready but returns errors reaches every server.
 *
 * The update waits for the spare server that it has chosen, even during a rollback. If that server stays unreachable,
 * the bad version remains in place.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { rollingUpdate } from './rolling-update.ts';
import { PROGRESS_OPTIONS, readProgressOptions, replacing, type ProgressOptions } from './progress-options.ts';
import type { RolloutStrategy } from './strategy.ts';
import { checkSurge, SURGE, surgeWithin, type SurgeOptions } from './surge.ts';

export interface RollingOptions extends ProgressOptions, SurgeOptions {}

const ROLLING: OptionFields<RollingOptions> = { ...PROGRESS_OPTIONS, ...SURGE };

/**
 * Creates a rolling update strategy, as in Kubernetes, which never has more servers unavailable than `unavailable`
 * allows.
 * @throws ConfigError if an option is invalid.
 */
export function rolling(options: RollingOptions = {}): RolloutStrategy {
  checkOptions(options, ROLLING, 'rolling');
  const pace = readProgressOptions(options, 'rolling');
  const updateOf = (servers: number, replicas: number) =>
    rollingUpdate(surgeWithin(options, servers, replicas, 'rolling'));
  return {
    name: 'rolling',
    fits(servers, replicas) {
      updateOf(servers, replicas);
      checkSurge(options, servers, replicas, 'rolling');
    },
    ...replacing(({ fleet, replicas }) => {
      const update = updateOf(fleet.servers.length, replicas);
      return {
        next(old, fresh) {
          const next = update.next(old, fresh);
          return { fresh: next, old: update.left(old, { ...fresh, instances: Math.max(next, fresh.instances) }) };
        },
        isThere: (old, fresh) => old.instances === 0 && fresh.ready >= replicas,
      };
    }, pace),
  };
}
