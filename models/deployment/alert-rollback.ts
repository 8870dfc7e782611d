/**
 * Automatic rollback when a monitor reports an alert, like Amazon ECS deployment alarms. It applies during the release
 * and during the bake time after it.
 *
 * An alert that was firing before the release started is ignored, because the release may be the fix. If the rollout
 * learns of such an alert only later, or forgets it in a crash, it blames the release.
 */
import { parseDuration, type Context, type Duration, type Flow, type Micros } from '../../sim/index.ts';
import { triggersAction, type AlertNotification } from '../monitoring/monitor.ts';
import type { RolloutContext, RolloutState } from './rollout.ts';
import type { ReleaseEnd } from './strategy.ts';
import { FOR_EVER } from './background-analysis.ts';

export interface AlertRollbackOptions {
  /**
   * The names of the alerts that trigger a rollback.
   * @defaultValue Any alert that a monitor reports to the rollout.
   */
  readonly alerts?: readonly string[];
  /**
   * The bake time: how long after the last server is updated an alert still triggers a rollback. With a strategy, the
   * rollback is also enforced for this long, in case a delayed deployment reaches a server.
   * @defaultValue `0`
   */
  readonly bake?: Duration;
}

const CALLED = 'called off';

const keyOf = ({ name, labels = {} }: AlertNotification): string => JSON.stringify([name, labels]);

/** Holds configuration only, no simulation state. */
export class AlertRollback {
  private readonly alerts: readonly string[] | undefined;
  readonly bake: Micros;
  private readonly at: Micros;

  constructor({ alerts, bake = 0, at }: AlertRollbackOptions & { readonly at: Duration }) {
    this.alerts = alerts;
    this.bake = parseDuration(bake, 'rollout.bake');
    this.at = parseDuration(at, 'rollout.at');
  }

  hear(state: RolloutState, reported: AlertNotification, ctx: Pick<Context, 'clock' | 'signal'>): void {
    const { earlier = [] } = state;
    const key = keyOf(reported);
    if (earlier.includes(key)) {
      if (!reported.isFiring) state.earlier = earlier.filter((one) => one !== key);
    } else if (triggersAction(reported, this.alerts)) {
      if (ctx.clock.monotonic < this.at) state.earlier = [...earlier, key];
      else ctx.signal(CALLED, reported.name);
    }
  }

  /**
   * Runs the release and its bake time. Returns `bad` as soon as an alert fires, and otherwise the result of the
   * release.
   */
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
  ctx.note(`the alert ${String(alert)} aborts the release`);
  return 'bad';
}
