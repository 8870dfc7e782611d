/**
 * Calls a release off when a monitor tells of an alert, as Amazon ECS does with the alarms of a deployment: while it goes on, and for as long as it bakes after that.
 *
 * An alert that fired before the release began says nothing of it: what is released may be what mends it. Who has heard of such an alert only later, or has forgotten it in a
 * crash, blames the release.
 */
import { parseDuration, type Context, type Duration, type Flow, type Micros } from '../../sim/index.ts';
import { isCalledBy, type AlertTold } from '../monitoring/monitor.ts';
import type { RolloutContext, RolloutState } from './rollout.ts';
import type { ReleaseEnd } from './strategy.ts';
import { FOR_EVER } from './background-analysis.ts';

export interface CalledOffOptions {
  /** Alerts that take the version back. Default: any of which a monitor tells it. */
  readonly alerts?: readonly string[];
  /**
   * How long after the last server has the version an alert still takes it back. With a strategy, servers to which it comes back so long after that get the old one too. Default 0.
   */
  readonly bake?: Duration;
}

const CALLED = 'called off';

const keyOf = ({ name, labels = {} }: AlertTold): string => JSON.stringify([name, labels]);

/** Holds options only. */
export class CalledOff {
  private readonly alerts: readonly string[] | undefined;
  readonly bake: Micros;
  private readonly at: Micros;

  constructor({ alerts, bake = 0, at }: CalledOffOptions & { readonly at: Duration }) {
    this.alerts = alerts;
    this.bake = parseDuration(bake, 'rollout.bake');
    this.at = parseDuration(at, 'rollout.at');
  }

  hear(state: RolloutState, told: AlertTold, ctx: Pick<Context, 'clock' | 'signal'>): void {
    const { earlier = [] } = state;
    const key = keyOf(told);
    if (earlier.includes(key)) {
      if (!told.isFiring) state.earlier = earlier.filter((one) => one !== key);
    } else if (isCalledBy(told, this.alerts)) {
      if (ctx.clock.monotonic < this.at) state.earlier = [...earlier, key];
      else ctx.signal(CALLED, told.name);
    }
  }

  /** `bad` as soon as an alert fires; else what the release comes to, once it has baked. */
  *unless(release: Flow<ReleaseEnd>, ctx: RolloutContext): Flow<ReleaseEnd> {
    return yield* ctx.race([this.baked(release, ctx), called(ctx)]);
  }

  private *baked(release: Flow<ReleaseEnd>, ctx: RolloutContext): Flow<ReleaseEnd> {
    const end = yield* release;
    if (end === 'bad' || this.bake === 0) return end;
    ctx.update((state) => void (state.stage = end === 'stuck' ? end : 'baking'));
    yield* ctx.sleep(this.bake);
    return end;
  }
}

function* called(ctx: RolloutContext): Flow<ReleaseEnd> {
  const alert = yield* ctx.wait(CALLED, FOR_EVER);
  ctx.note(`the alert ${String(alert)} calls the release off`);
  return 'bad';
}
