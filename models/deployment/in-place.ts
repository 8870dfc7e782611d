/** The default rollout: updates servers in place, a batch at a time, after an optional canary. */
import {
  CallError,
  checkOptions,
  ConfigError,
  parseDuration,
  parsePeriod,
  s,
  checkFraction,
  wholeNumber,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { AlertRollback } from './alert-rollback.ts';
import { checkKnown, PAUSE } from './fleet.ts';
import type { CanaryOptions, RolloutContext, RolloutOptions, RolloutState } from './rollout.ts';
import type { ReleaseEnd } from './strategy.ts';
import { RequestTotals } from './background-analysis.ts';
import type { DeployProtocol, VersionReport } from './versioned-server.ts';

const CANARY: OptionFields<CanaryOptions> = { servers: true, requests: true, failures: true };

/** @throws ConfigError if an option is invalid. */
export function readCanary(canary: CanaryOptions, maxServers: number, where: string): Required<CanaryOptions> {
  const { servers = 1, requests = 100, failures = 0.01 } = checkOptions(canary, CANARY, where);
  return {
    servers: wholeNumber(servers, `${where}.servers`, { max: maxServers }),
    requests: wholeNumber(requests, `${where}.requests`),
    failures: checkFraction(failures, `${where}.failures`),
  };
}

/** Holds configuration only, no simulation state. */
export class InPlace {
  private readonly servers: readonly NodeRef<DeployProtocol>[];
  private readonly from: string;
  private readonly to: string;
  private readonly at: Micros;
  private readonly batchSize: number;
  private readonly canary: Required<CanaryOptions> | undefined;
  private readonly maxWait: Micros;
  private readonly calledOff: AlertRollback;

  constructor(
    { servers, from, to, at, batchSize = 1, canary, maxWait = s(10) }: RolloutOptions,
    calledOff: AlertRollback,
  ) {
    if (servers.length === 0) throw new ConfigError('rollout.servers', servers, 'at least one server');
    this.servers = servers;
    this.calledOff = calledOff;
    this.from = from;
    this.to = to;
    this.at = parseDuration(at, 'rollout.at');
    this.batchSize = wholeNumber(batchSize, 'rollout.batchSize', { max: servers.length });
    this.maxWait = parsePeriod(maxWait, 'rollout.maxWait');
    this.canary = canary === undefined ? undefined : readCanary(canary, servers.length, 'rollout.canary');
  }

  *run(ctx: RolloutContext): Flow {
    yield* ctx.sleep(Math.max(1, this.at - ctx.clock.monotonic));
    const end = yield* this.calledOff.unless(this.release(ctx), ctx);
    if (end === 'bad') yield* this.rollBack(ctx);
    else this.enter(end, ctx);
  }

  private *release(ctx: RolloutContext): Flow<ReleaseEnd> {
    const first = this.canary?.servers ?? 0;
    if (this.canary !== undefined) {
      this.enter('canary', ctx);
      const isGood = (yield* this.give(0, first, ctx)) && (yield* this.passes(first, this.canary, ctx));
      if (!isGood) return 'bad';
    }
    this.enter('rolling', ctx);
    for (let next = first; next < this.servers.length; next += this.batchSize) {
      const areReady = yield* this.give(next, Math.min(next + this.batchSize, this.servers.length), ctx);
      if (!areReady && this.canary !== undefined) return 'bad';
    }
    return 'done';
  }

  private enter(stage: RolloutState['stage'], ctx: RolloutContext): void {
    ctx.update((state) => void (state.stage = stage));
  }

  /** Deploys the new version to a range of servers, and returns whether all became ready in time. */
  private *give(from: number, to: number, ctx: RolloutContext): Flow<boolean> {
    const some = this.servers.slice(from, to);
    ctx.update((state) => void (state.given = to));
    yield* ctx.all(some.map((server) => this.deploy(server, this.to, ctx)));
    return yield* this.until(some, ctx, ({ version, isReady }) => version === this.to && isReady);
  }

  private *passes(first: number, { requests, failures }: Required<CanaryOptions>, ctx: RolloutContext): Flow<boolean> {
    const canaries = this.servers.slice(0, first);
    // A canary that crashes loses its counters, so they are accumulated here.
    const sum = new RequestTotals();
    const isEvaluated = yield* this.until(canaries, ctx, (report, server) => {
      sum.count(server.id, report);
      return sum.all.served >= requests;
    });
    return isEvaluated && sum.all.failed <= failures * sum.all.served;
  }

  private *rollBack(ctx: RolloutContext): Flow {
    yield* ctx.all(this.servers.slice(0, ctx.state.given).map((server) => this.deploy(server, this.from, ctx)));
    this.enter('taken back', ctx);
  }

  /** Retries a deployment until it succeeds, so a server that is down gets it after recovering. */
  private *deploy(server: NodeRef<DeployProtocol>, version: string, ctx: RolloutContext): Flow {
    ctx.narrator?.say(version === this.from ? `rolls ${server.id} back` : `starts to update ${server.id}`);
    checkKnown(yield* retryUntilResponse(ctx, server, 'deploy', { version }, PAUSE), version, server);
  }

  /** Polls each server until its report satisfies the condition. Returns false on timeout. */
  private *until(
    servers: readonly NodeRef<DeployProtocol>[],
    ctx: RolloutContext,
    isSo: (report: VersionReport, server: NodeRef) => boolean,
  ): Flow<boolean> {
    const end = ctx.clock.monotonic + this.maxWait;
    for (const server of servers) {
      for (;;) {
        if (ctx.clock.monotonic > end) return false;
        try {
          const report = yield* ctx.call(server, 'report', {}, { timeout: PAUSE });
          if (isSo(report, server as NodeRef)) break;
        } catch (error) {
          if (!(error instanceof CallError)) throw error;
        }
        yield* ctx.sleep(PAUSE);
      }
    }
    return true;
  }
}
