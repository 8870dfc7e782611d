/** Passive health tracking of cache servers, based on the results of an application's own calls. */
import { CallError, type Flow, type Micros, type Op } from '../../sim/index.ts';
import type { Inner } from '../base/inner-context.ts';
import type { CacheServerRef, CacheTier } from './cache-tier.ts';

export interface ServerHealth {
  /** The number of consecutive failed calls. */
  failures: number;
  /** The time on the application's clock until which the server is skipped. */
  awayUntil: Micros;
}

const NONE_DOWN: ReadonlySet<string> = new Set();

function downAt(health: ReadonlyMap<string, ServerHealth>, now: Micros): ReadonlySet<string> {
  const down = new Set<string>();
  for (const [id, { awayUntil }] of health) if (awayUntil > now) down.add(id);
  return down;
}

interface EvaluationOptions {
  health: Map<string, ServerHealth>;
}

/** Holds configuration only, no simulation state. */
export class TierHealth {
  private readonly tier: CacheTier;
  private readonly failures: number;
  private readonly awayFor: Micros;
  private readonly reader: number | undefined;

  constructor(tier: CacheTier, failures: number, awayFor: Micros, reader: number | undefined) {
    this.tier = tier;
    this.failures = failures;
    this.awayFor = awayFor;
    this.reader = reader;
  }

  holders<S extends EvaluationOptions>(key: string, ctx: Inner<S>): readonly CacheServerRef[] {
    const { health } = ctx.state;
    const down = health.size === 0 ? NONE_DOWN : downAt(health, ctx.clock.monotonic);
    return this.tier.holders(key, down, this.reader ?? ctx.self.index, ctx.clock.monotonic);
  }

  /** Performs a call to `server` and updates its health. Returns undefined if the call failed. */
  *ask<S extends EvaluationOptions, R>(server: CacheServerRef, call: Op<R>, ctx: Inner<S>): Flow<R | undefined> {
    try {
      const reply = yield* call;
      if (ctx.state.health.has(server.id)) ctx.update((state) => state.health.delete(server.id));
      return reply;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.update((state) => this.failed(state, server.id, ctx));
      return undefined;
    }
  }

  /** Returns how many of 100 sample keys have another first holder without this server. */
  private movedPercent(id: string, now: Micros): number {
    const down = new Set([id]);
    const holder = (i: number, away: ReadonlySet<string>): CacheServerRef | undefined =>
      this.tier.holders(`key ${i}`, away, this.reader ?? i, now)[0];
    let moved = 0;
    for (let i = 0; i < 100; i++) if (holder(i, NONE_DOWN) !== holder(i, down)) moved++;
    return moved;
  }

  private failed<S extends EvaluationOptions>(state: S, id: string, ctx: Inner<S>): void {
    const failures = (state.health.get(id)?.failures ?? 0) + 1;
    const isDown = failures >= this.failures;
    if (isDown) ctx.count('away');
    if (failures === this.failures)
      ctx.note(
        `marks ${id} as down: the tier is ${this.tier.name}, so about ${this.movedPercent(id, ctx.clock.monotonic)} % of the keys move`,
      );
    state.health.set(id, { failures, awayUntil: isDown ? ctx.clock.monotonic + this.awayFor : 0 });
  }
}
