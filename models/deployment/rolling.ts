/**
 * Replaces servers some at a time, as Kubernetes' deployments do: new ones start on spare servers, old ones stop when enough serve. It asks for readiness only, so a
 * version that gets ready and answers badly reaches every server.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { rollingUpdate } from './rolling-update.ts';
import { PACE, paceOf, replacing, type PaceOptions } from './progress-options.ts';
import type { RolloutStrategy } from './strategy.ts';
import { checkSurge, SURGE, surgeWithin, type SurgeOptions } from './surge.ts';

export interface RollingOptions extends PaceOptions, SurgeOptions {}

const ROLLING: OptionFields<RollingOptions> = { ...PACE, ...SURGE };

/** Throws ConfigError. */
export function rolling(options: RollingOptions = {}): RolloutStrategy {
  checkOptions(options, ROLLING, 'rolling');
  const pace = paceOf(options, 'rolling');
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
