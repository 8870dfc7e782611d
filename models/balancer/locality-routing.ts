/**
 * Client-side locality load balancing with failover, as an Envoy sidecar does it: calls stay in the nearest group of
 * targets while it is healthy enough, and spill over to the next as it degrades (priority-levels.ts). Load alone moves
 * no traffic.
 *
 * A connection reset, or five consecutive failures, eject a target for 5 s. One call then probes it. After a reset, a
 * read moves on to another target at once. A write may have taken effect, so it is left to the caller's retries.
 */
import { CallError, checkOptions, ConfigError, oneOf, s } from '../../sim/index.ts';
import type { Context, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { rotationStart } from '../client/routing.ts';
import type { CallScope, Policy, PolicyHost } from '../resilience/policy.ts';
import { priorityLevels } from './priority-levels.ts';

export interface LocalityRoutingOptions {
  /** The nodes to call, at least one. */
  readonly targets: readonly NodeRef[];
  /** The distance from the caller to each target, as an integer from 0. */
  readonly distances: readonly number[];
  /**
   * How to choose among equally distant targets.
   * @defaultValue `'rotate'`
   */
  readonly routing?: 'rotate' | 'random';
}

const OPTIONS: OptionFields<LocalityRoutingOptions> = {
  targets: 'a list of at least one node',
  distances: 'a list with one integer for each target',
  routing: true,
};

export interface LocalityRoutingState {
  /** For each target, its consecutive failures, the end of its ejection or 0, and the number of its latest call. */
  targets: { readonly index: number; failures: number; ejectedUntil: Micros; lastCall: number }[];
  calls: number;
}

type Target = LocalityRoutingState['targets'][number];
type Host = PolicyHost<LocalityRoutingState>;

const MAX_FAILURES = 5;
const EJECTION_TIME = s(5);

/**
 * Creates a policy that prefers the nearest healthy targets. It chooses the target of each attempt, so it must be the
 * innermost policy. Counters: `locality ejected`, and `locality failover` for calls that leave the nearest group.
 * @throws ConfigError if an option is invalid.
 */
export function localityRouting(options: LocalityRoutingOptions): Policy<LocalityRoutingState> {
  const { targets, distances, routing = 'rotate' } = checkOptions(options, OPTIONS, 'localityRouting');
  if (targets.length === 0) throw new ConfigError('localityRouting.targets', targets, 'at least one node');
  oneOf(routing, ['rotate', 'random'], 'localityRouting.routing');
  const levels = priorityLevels({ levels: distances }, targets.length, 'localityRouting.distances');
  const nearest = Math.min(...distances);

  function choose(candidates: readonly Target[], scope: CallScope, { ctx, read }: Host): number {
    const isHealthy = ({ ejectedUntil }: Target): boolean => ejectedUntil <= ctx.clock.monotonic;
    // A retry avoids the targets whose last call failed. A hedge has seen no failure, so it avoids the latest target.
    const isRepeat = scope.attempt > 0 || scope.isRetry === true;
    const hasFailures = isRepeat && candidates.some(({ failures }) => failures > 0);
    const isAvoided = (one: Target): boolean =>
      isRepeat && (hasFailures ? one.failures > 0 : one.lastCall === read().calls);
    const { members } = levels.choose(candidates, isHealthy, isAvoided, ctx.random);
    const best = preferring(preferring(members, isHealthy), (one) => !isAvoided(one));
    if (routing === 'random') return (best[ctx.random.int(best.length)] as Target).index;
    const start = rotationStart(ctx as Context, best.length);
    const rotated = start === 0 ? best : [...best.slice(start), ...best.slice(0, start)];
    return rotated.reduce((one, other) => (other.lastCall < one.lastCall ? other : one)).index;
  }

  return {
    name: 'locality',
    init: () => ({
      targets: targets.map((_, index) => ({ index, failures: 0, ejectedUntil: 0, lastCall: 0 })),
      calls: 0,
    }),
    *around(call, scope, host) {
      const isReady = ({ index }: Target): boolean => (host.ctx as Context).isEndpoint(targets[index] as NodeRef);
      for (const tried: number[] = []; ;) {
        const candidates = preferring(
          host.read().targets.filter(({ index }) => !tried.includes(index)),
          isReady,
        );
        const index = choose(candidates, scope, host);
        if (distances[index] !== nearest) host.ctx.count(host.named('failover'));
        recordCall(index, host);
        try {
          const response = yield* call({ ...scope, route: { target: targets[index] as NodeRef } });
          host.update((state) => void Object.assign(state.targets[index] as Target, { failures: 0, ejectedUntil: 0 }));
          return response;
        } catch (error) {
          if (!(error instanceof CallError)) throw error;
          recordFailure(index, error, host);
          const isRepeatable = error.kind === 'reset' && (error.definite || scope.readOnly === true);
          if (!isRepeatable || candidates.length === 1) throw error;
          tried.push(index);
        }
      }
    },
  };
}

/** Returns the targets that fit, or all if none does. */
function preferring(all: readonly Target[], fits: (target: Target) => boolean): readonly Target[] {
  const fitting = all.filter(fits);
  return fitting.length > 0 ? fitting : all;
}

function recordCall(index: number, { ctx, update }: Host): void {
  update((state) => {
    const target = state.targets[index] as Target;
    target.lastCall = ++state.calls;
    // This call is the probe, and the others avoid the target until it succeeds.
    if (target.ejectedUntil !== 0) target.ejectedUntil = ctx.clock.monotonic + EJECTION_TIME;
  });
}

function recordFailure(index: number, { kind, code, definite }: CallError, { ctx, update, named }: Host): void {
  // The caller's own deadline or connection pool says nothing about the target.
  if (definite && (kind === 'timeout' || code.startsWith('bulkhead'))) return;
  update((state) => {
    const target = state.targets[index] as Target;
    if ((++target.failures < MAX_FAILURES && kind !== 'reset') || target.ejectedUntil !== 0) return;
    target.ejectedUntil = ctx.clock.monotonic + EJECTION_TIME;
    ctx.count(named('ejected'));
  });
}
