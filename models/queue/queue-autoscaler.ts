/**
 * Scales workers by the depth of their queue, as KEDA does through a Horizontal Pod Autoscaler. The depth counts
 * waiting messages and those in progress, like KEDA's scaler for SQS. It can scale to zero.
 *
 * It is not on the path of messages. While it is down or the queue does not respond, the number of workers stays as it
 * is. KEDA's separate polling interval and cooldown period for the step between zero and one are not modelled.
 */
import { CallError, checkOptions, ConfigError, defineModel, reject, s, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { readDurable, writeDurable } from '../deployment/durable-value.ts';
import {
  HorizontalAutoscaler,
  type AutoscaleOptions,
  type Recommendations,
} from '../deployment/horizontal-autoscaler.ts';
import type { ControllerProtocol } from '../deployment/service-controller.ts';
import { succeeds } from '../base/attempt.ts';
import type { QueueDepthProtocol, QueueProtocol } from './queue-protocol.ts';
import type { ScalableWorkerProtocol } from './scalable-worker.ts';

export interface QueueAutoscalerOptions extends Pick<
  AutoscaleOptions,
  'max' | 'every' | 'stabilise' | 'step' | 'replaceDown'
> {
  /** The `workQueue` that the workers consume. */
  readonly queue: NodeRef<QueueProtocol>;
  /** One `scalableWorker` for each instance that can run, at least `max`. They are started in this order. */
  readonly workers: readonly NodeRef<ScalableWorkerProtocol>[];
  /** The number of workers that run at the start. */
  readonly instances: number;
  /**
   * The minimum number of workers, at least 0.
   * @defaultValue `1`
   */
  readonly min?: number;
  /**
   * The target number of messages per worker, at least 1.
   * @defaultValue `5`
   */
  readonly depth?: number;
}

const OPTIONS: OptionFields<QueueAutoscalerOptions> = {
  queue: 'a work queue',
  workers: 'a list of scalable workers',
  instances: 'the number of workers that run at the start',
  min: true,
  max: 'the maximum number of workers',
  depth: true,
  every: true,
  stabilise: true,
  step: true,
  replaceDown: true,
};

export interface QueueAutoscalerState {
  /** The desired number of workers, and the number that the last `scale` message asked for. It survives a crash. */
  goal: { readonly instances: number; readonly floor: number };
  /** The number of desired workers that did not respond to their last order. */
  down: number;
  recommendations: Recommendations;
}

type ScalerContext = Context<QueueAutoscalerState>;
type Goal = QueueAutoscalerState['goal'];
type Protocol = Pick<ControllerProtocol, 'scale'>;

const FILE = 'goal';
const CALL = { timeout: s(1) };
const POLL = s(1);

/**
 * Creates a controller that starts and stops workers so that each has about `depth` messages. The message `scale` sets
 * its minimum. Counter: `scaled`.
 * @throws ConfigError if an option is invalid.
 */
export function queueAutoscaler(given: QueueAutoscalerOptions): Actor<QueueAutoscalerState, Protocol> {
  const { queue, workers, instances, depth = 5, ...bounds } = checkOptions(given, OPTIONS, 'queueAutoscaler');
  const concurrency = wholeNumber(depth, 'queueAutoscaler.depth');
  const autoscaler = new HorizontalAutoscaler({ ...bounds, concurrency }, 'queueAutoscaler', 0);
  if (workers.length < autoscaler.max)
    throw new ConfigError('queueAutoscaler.max', autoscaler.max, `at most the ${workers.length} workers`);
  wholeNumber(instances, 'queueAutoscaler.instances', { min: 0, max: workers.length });
  const boot = (at: Micros, goal: Goal = { instances, floor: 0 }): QueueAutoscalerState => ({
    goal: { ...goal },
    down: 0,
    recommendations: [{ at, instances: goal.instances }],
  });
  return defineModel<QueueAutoscalerState, Protocol>({
    role: 'controller',
    controlMessages: ['health', 'scale'],
    init: (ctx) => boot(ctx.clock.monotonic),
    recover: (_disk, ctx) => boot(ctx.clock.monotonic, readDurable<Goal>(ctx, FILE)),
    start(_state, ctx) {
      ctx.spawn(reconcile(workers, ctx));
      ctx.spawn(autoscale(queue as NodeRef as NodeRef<QueueDepthProtocol>, autoscaler, ctx));
    },
    flows: {
      *scale({ instances: wanted }, ctx) {
        if (!Number.isInteger(wanted) || wanted < 0 || wanted > workers.length)
          throw reject('bad-count', `expected 0 to ${workers.length} instances`);
        yield* setGoal({ instances: wanted, floor: wanted }, ctx);
      },
    },
    phase: ({ goal }) => `${goal.instances} instances`,
  });
}

function* setGoal(goal: Goal, ctx: ScalerContext): Flow {
  ctx.update((state) => void (state.goal = { ...goal }));
  ctx.signal(FILE);
  yield* writeDurable(ctx, FILE, goal);
}

function* autoscale(queue: NodeRef<QueueDepthProtocol>, autoscaler: HorizontalAutoscaler, ctx: ScalerContext): Flow {
  autoscaler.report(ctx);
  for (;;) {
    yield* ctx.sleep(autoscaler.every);
    try {
      const inFlight = yield* ctx.call(queue, 'depth', {}, CALL);
      const { instances, floor } = ctx.state.goal;
      const load = { cpu: 0, inFlight, down: ctx.state.down };
      autoscaler.report(ctx, instances, load);
      const next = ctx.update(({ recommendations }) =>
        autoscaler.decide(instances, load, floor, recommendations, ctx.clock.monotonic),
      );
      if (next === instances) continue;
      ctx.count('scaled');
      ctx.note(`scales from ${instances} to ${next} instances for ${inFlight} messages`);
      yield* setGoal({ instances: next, floor }, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  }
}

/** Repeats its orders, because a worker may have missed one or lost its disk. */
function* reconcile(workers: QueueAutoscalerOptions['workers'], ctx: ScalerContext): Flow {
  for (;;) {
    const { instances } = ctx.state.goal;
    const responses = yield* ctx.all(workers.map((worker, i) => order(worker, i < instances, ctx)));
    ctx.update((state) => void (state.down = responses.filter((responds, i) => i < instances && !responds).length));
    if (ctx.state.goal.instances === instances) yield* signalWithin(FILE, POLL, ctx);
  }
}

/** Returns whether the worker responded. */
function* order(worker: NodeRef<ScalableWorkerProtocol>, running: boolean, ctx: ScalerContext): Flow<boolean> {
  return yield* succeeds(ctx.call(worker, 'setRunning', { running, ifChanged: true }, CALL));
}
