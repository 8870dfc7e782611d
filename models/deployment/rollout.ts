/**
 * A release controller that deploys a new version in batches and waits for each batch to become ready.
 *
 * With `canary`, it first deploys to a few servers. It rolls back if too many of their requests fail or they are not
 * ready in time. A bad version then goes no further than the canary, except by sampling error (binomial). Without
 * `canary`, the version reaches every server unchecked. `strategy` selects another method, such as a rolling update or
 * blue-green.
 *
 * With any method, an alert from a monitor triggers a rollback (see alert-rollback.ts).
 */
import { checkOptions, ConfigError, defineModel, parseDuration, s, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, NodeRef, OptionFields } from '../../sim/index.ts';
import type { AlertProtocol } from '../monitoring/monitor.ts';
import { AlertRollback, type AlertRollbackOptions } from './alert-rollback.ts';
import { Fleet } from './fleet.ts';
import { InPlace } from './in-place.ts';
import { writeDurableWithRetry, readDurable } from './durable-value.ts';
import { checkStrategy, type Release, type RolloutStrategy } from './strategy.ts';
import type { DeployProtocol } from './versioned-server.ts';

export interface CanaryOptions {
  /**
   * The number of canary servers.
   * @defaultValue `1`
   */
  readonly servers?: number;
  /**
   * The number of requests that the canaries must serve before they are evaluated.
   * @defaultValue `100`
   */
  readonly requests?: number;
  /**
   * The maximum fraction of those requests that may fail.
   * @defaultValue `0.01`
   */
  readonly failures?: number;
}

export interface RolloutOptions extends AlertRollbackOptions {
  /** The `versionedServer` nodes to update. */
  readonly servers: readonly NodeRef<DeployProtocol>[];
  /** The version that the servers run now, which a rollback restores. */
  readonly from: string;
  /** The version to release. */
  readonly to: string;
  /** The time at which the release starts. */
  readonly at: Duration;
  /**
   * The number of servers that are updated at a time.
   * @defaultValue `1`
   */
  readonly batchSize?: number;
  /**
   * Deploys to a few canary servers first, and rolls back if they fail.
   * @defaultValue No canary.
   */
  readonly canary?: CanaryOptions;
  /**
   * The maximum time to wait for a step. After that, a release with a canary is rolled back, and one without continues.
   * Must be positive.
   * @defaultValue `'10s'`
   */
  readonly maxWait?: Duration;
  /**
   * The deployment strategy, such as `rolling()`. It cannot be combined with `batchSize`, `canary` or `maxWait`.
   * @defaultValue Servers are updated in place, in batches.
   */
  readonly strategy?: RolloutStrategy;
  /**
   * With a strategy, the number of servers that should serve traffic. The others are spare.
   * @defaultValue All servers.
   */
  readonly replicas?: number;
}

const OPTIONS: OptionFields<RolloutOptions> = {
  servers: 'a list of versioned servers',
  from: 'the current version',
  to: 'the version to release',
  at: 'the start time',
  batchSize: true,
  canary: true,
  maxWait: true,
  strategy: true,
  replicas: true,
  alerts: true,
  bake: true,
};

export interface RolloutState {
  stage: 'waiting' | 'canary' | 'rolling' | 'baking' | 'taking back' | 'done' | 'stuck' | 'taken back';
  /** The number of servers that have received the new version. */
  given: number;
  /** The alerts that have been firing since before the release started. */
  earlier?: string[];
}

export type RolloutContext = Context<RolloutState>;

const FILE = 'stage';
/** The interval at which a finished rollback is enforced again. */
const AGAIN = s(1);

/**
 * Creates a release controller that deploys a new version to servers, with an optional canary or deployment strategy
 * and automatic rollback. Its phase is the stage of the release. With a strategy, the outcome and a rollback in
 * progress survive a crash.
 * @throws ConfigError if an option is invalid.
 */
export function rollout(options: RolloutOptions): Actor<RolloutState, AlertProtocol> {
  checkOptions(options, OPTIONS, 'rollout');
  const calledOff = new AlertRollback(options);
  const work =
    options.strategy === undefined
      ? new InPlace(options, calledOff)
      : new ByStrategy(options, options.strategy, calledOff);
  return defineModel<RolloutState, AlertProtocol>({
    role: 'rollout',
    init: () => ({ stage: 'waiting', given: 0 }),
    recover: (_disk, ctx) => ({ stage: readDurable<RolloutState['stage']>(ctx, FILE) ?? 'waiting', given: 0 }),
    start: (_state, ctx) => void ctx.spawn(work.run(ctx)),
    on: { alert: (state, reported, ctx) => calledOff.hear(state, reported, ctx) },
    phase: ({ stage }) => stage,
  });
}

/** Runs a release with a strategy. Holds configuration only, no simulation state. */
class ByStrategy {
  private readonly options: RolloutOptions;
  private readonly strategy: RolloutStrategy;
  private readonly calledOff: AlertRollback;
  private readonly replicas: number;
  private readonly at: number;

  constructor(options: RolloutOptions, strategy: RolloutStrategy, calledOff: AlertRollback) {
    const { servers, at } = options;
    for (const field of ['batchSize', 'canary', 'maxWait'] as const)
      if (options[field] !== undefined)
        throw new ConfigError(
          `rollout.${field}`,
          options[field],
          'no value when a strategy is given, because the strategy has its own options',
        );
    checkStrategy(strategy, 'rollout.strategy');
    this.replicas = wholeNumber(options.replicas ?? servers.length, 'rollout.replicas', { max: servers.length });
    strategy.fits(servers.length, this.replicas);
    this.options = options;
    this.strategy = strategy;
    this.calledOff = calledOff;
    this.at = parseDuration(at, 'rollout.at');
  }

  *run(ctx: RolloutContext): Flow {
    const { stage } = ctx.state;
    let isOut = stage !== 'waiting';
    const { strategy, replicas } = this;
    const { servers, from, to } = this.options;
    const having = new Set<string>();
    const fleet = new Fleet(servers, ctx, (some) => {
      for (const { server, version } of some) {
        if (version === to) having.add(server.id);
        else having.delete(server.id);
      }
      if (ctx.state.given !== having.size) ctx.update((state) => void (state.given = having.size));
    });
    const release: Release = { from, to, replicas, fleet };
    if (stage === 'waiting') {
      yield* ctx.sleep(Math.max(1, this.at - ctx.clock.monotonic));
      ctx.update((state) => void (state.stage = 'rolling'));
      ctx.note(`releases ${to} in place of ${from}`);
      const end = yield* this.calledOff.unless(strategy.release(release), ctx);
      isOut = ctx.state.stage === 'baking';
      this.enter(end === 'bad' ? 'taking back' : end, ctx);
    }
    if (ctx.state.stage === 'taking back') {
      yield* strategy.takeBack({ ...release, isOut });
      this.enter('taken back', ctx);
    }
    if (ctx.state.stage !== 'taken back') return;
    // A delayed deployment request may still reach a server after the rollback.
    const until = ctx.clock.monotonic + this.calledOff.bake;
    while (ctx.clock.monotonic < until) {
      yield* ctx.sleep(AGAIN);
      yield* strategy.takeBack({ ...release, isOut });
    }
  }

  /** Enters a stage and persists it in the background, so that a disk failure cannot block a rollback. */
  private enter(stage: RolloutState['stage'], ctx: RolloutContext): void {
    ctx.update((state) => void (state.stage = stage));
    ctx.note(`${this.options.to}: ${stage}`);
    ctx.spawn(writeDurableWithRetry(ctx, FILE, stage, () => ctx.state.stage === stage));
  }
}
