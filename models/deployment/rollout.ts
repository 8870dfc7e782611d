/**
 * Gives servers another version, some at a time, and waits until they are ready before it goes on.
 *
 * With `canary` it first looks at what the new version does on a few: when more of their requests fail than may, or they do not get ready in time, all get back the
 * version that they had. Without, every server has the new version before anybody asks how it does. `strategy` names another way: rolling with spare servers, all at once, …
 *
 * Whichever way it goes, all servers get back the old version when a monitor tells it of an alert (called-off.ts).
 */
import { checkOptions, ConfigError, defineActor, parseDuration, s, wholeNumber } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, NodeRef, OptionFields } from '../../sim/index.ts';
import type { AlertProtocol } from '../monitoring/monitor.ts';
import { CalledOff, type CalledOffOptions } from './alert-rollback.ts';
import { Fleet } from './fleet.ts';
import { InPlace } from './in-place.ts';
import { keepTrying, lastKept } from './durable-value.ts';
import { checkStrategy, type Release, type RolloutStrategy } from './strategy.ts';
import type { DeployProtocol } from './versioned-server.ts';

export interface CanaryOptions {
  /** How many servers go first. Default 1. */
  readonly servers?: number;
  /** Requests that they have to have served before anybody judges. Default 100. */
  readonly requests?: number;
  /** Share of them that may fail. Default 0.01. */
  readonly failures?: number;
}

export interface RolloutOptions extends CalledOffOptions {
  readonly servers: readonly NodeRef<DeployProtocol>[];
  readonly from: string;
  readonly to: string;
  /** When it begins. */
  readonly at: Duration;
  /** Servers that get it at the same time. Default 1. */
  readonly atOnce?: number;
  /** Default: nobody looks. */
  readonly canary?: CanaryOptions;
  /** How long a step may take before it is taken back, or given up without a canary; above 0. Default 10 s. */
  readonly patience?: Duration;
  /** How it goes about it, such as `rolling()`; in place of `atOnce`, `canary` and `patience`. Default: some at a time, each in its place. */
  readonly strategy?: RolloutStrategy;
  /** With a strategy: how many are to serve. The other servers are spare. Default: all. */
  readonly replicas?: number;
}

const OPTIONS: OptionFields<RolloutOptions> = {
  servers: 'a list of versioned servers',
  from: 'the version that they have',
  to: 'the version that they get',
  at: 'when it begins',
  atOnce: true,
  canary: true,
  patience: true,
  strategy: true,
  replicas: true,
  alerts: true,
  bake: true,
};

export interface RolloutState {
  stage: 'waiting' | 'canary' | 'rolling' | 'baking' | 'taking back' | 'done' | 'stuck' | 'taken back';
  /** How many servers have been given the new version. */
  given: number;
  /** Alerts that have fired since before it began. */
  earlier?: string[];
}

export type RolloutContext = Context<RolloutState>;

const FILE = 'stage';
/** Between two looks at what has been taken back. */
const AGAIN = s(1);

/**
 * The actor. Its phase says how far it is. With a strategy it remembers over a crash how it has ended, and that it takes the version back. Throws ConfigError.
 */
export function rollout(options: RolloutOptions): Actor<RolloutState, AlertProtocol> {
  checkOptions(options, OPTIONS, 'rollout');
  const calledOff = new CalledOff(options);
  const work =
    options.strategy === undefined
      ? new InPlace(options, calledOff)
      : new ByStrategy(options, options.strategy, calledOff);
  return defineActor<RolloutState, AlertProtocol>({
    role: 'rollout',
    init: () => ({ stage: 'waiting', given: 0 }),
    recover: (_disk, ctx) => ({ stage: lastKept<RolloutState['stage']>(ctx, FILE) ?? 'waiting', given: 0 }),
    start: (_state, ctx) => void ctx.spawn(work.run(ctx)),
    on: { alert: (state, told, ctx) => calledOff.hear(state, told, ctx) },
    phase: ({ stage }) => stage,
  });
}

/** Holds options only. */
class ByStrategy {
  private readonly options: RolloutOptions;
  private readonly strategy: RolloutStrategy;
  private readonly calledOff: CalledOff;
  private readonly replicas: number;
  private readonly at: number;

  constructor(options: RolloutOptions, strategy: RolloutStrategy, calledOff: CalledOff) {
    const { servers, at } = options;
    for (const field of ['atOnce', 'canary', 'patience'] as const)
      if (options[field] !== undefined)
        throw new ConfigError(
          `rollout.${field}`,
          options[field],
          'nothing with a strategy, which has options of its own',
        );
    checkStrategy(strategy, 'rollout.strategy');
    this.replicas = wholeNumber(options.replicas ?? servers.length, 'rollout.replicas', { most: servers.length });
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
    // An order for it that was held up may reach a server only after that.
    const until = ctx.clock.monotonic + this.calledOff.bake;
    while (ctx.clock.monotonic < until) {
      yield* ctx.sleep(AGAIN);
      yield* strategy.takeBack({ ...release, isOut });
    }
  }

  /** Nobody waits for the disk: a bad version is not left where it is because the note of it cannot be written. */
  private enter(stage: RolloutState['stage'], ctx: RolloutContext): void {
    ctx.update((state) => void (state.stage = stage));
    ctx.note(`${this.options.to}: ${stage}`);
    ctx.spawn(keepTrying(ctx, FILE, stage, () => ctx.state.stage === stage));
  }
}
