/**
 * Lets an operator take a worker out of service and put it back, which is how a pool of workers scales. A worker that is
 * stopped finishes its jobs, as after SIGTERM, unless its option `grace` cuts them off. A receive request that is already
 * waiting can still bring it one more.
 */
import { checkOptions, defineModel, parseDuration } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import { readDurable, writeDurable } from '../deployment/durable-value.ts';
import { SWITCHED } from './worker-lifecycle.ts';

export interface ScalableWorkerProtocol {
  /** Starts or stops the worker. The order survives a restart. With `ifChanged`, a repeated order costs no disk write. */
  setRunning(order: { readonly running: boolean; readonly ifChanged?: boolean }): void;
}

export interface ScalableWorkerOptions<S> {
  /** A `queueWorker` or an `inboxWorker`. */
  readonly worker: Actor<S, Record<never, never>>;
  /**
   * Whether the worker runs until its first order.
   * @defaultValue `true`
   */
  readonly running?: boolean;
  /**
   * The time from an order to start until the worker takes a job.
   * @defaultValue `0`
   */
  readonly startUp?: Duration;
}

const OPTIONS: OptionFields<ScalableWorkerOptions<never>> = {
  worker: 'an actor, such as queueWorker(…)',
  running: 'true or false',
  startUp: true,
};

interface Switched {
  isStopped?: boolean;
  /** The time at which a starting worker becomes ready. */
  readyAt?: Micros;
}

const FILE = 'running';

function switchTo<S extends Switched>(running: boolean, ctx: Context<S>): void {
  if (ctx.state.isStopped === running) ctx.connections.closePools(running);
  ctx.update((state) => {
    state.isStopped = !running;
    delete state.readyAt;
  });
  ctx.gauge('running', Number(running));
  ctx.signal(SWITCHED);
}

function* startAfter<S extends Switched>(startUp: Micros, ctx: Context<S>): Flow {
  const readyAt = ctx.update((state) => (state.readyAt = ctx.clock.monotonic + startUp));
  yield* ctx.sleep(startUp);
  if (ctx.state.readyAt === readyAt) switchTo(true, ctx);
}

/**
 * Wraps a worker so that it accepts the message `setRunning`. Gauge: `running`, which is 0 or 1.
 * @throws ConfigError if an option is invalid.
 */
export function scalableWorker<S extends object>(
  given: ScalableWorkerOptions<S>,
): Actor<S & Switched, ScalableWorkerProtocol> {
  const { worker, running = true } = checkOptions(
    given,
    OPTIONS as OptionFields<ScalableWorkerOptions<S>>,
    'scalableWorker',
  );
  const startUp = parseDuration(given.startUp ?? 0, 'scalableWorker.startUp');
  const inner = worker as unknown as Actor<S & Switched, Record<never, never>>;
  return defineModel<S & Switched, ScalableWorkerProtocol>({
    ...(inner as Actor<S & Switched, ScalableWorkerProtocol>),
    init: (ctx) => ({ ...inner.init(ctx), isStopped: !running }),
    recover: (disk, ctx) => ({
      ...(inner.recover?.(disk, ctx) ?? inner.init(ctx)),
      isStopped: !(readDurable<boolean>(ctx, FILE) ?? running),
    }),
    start(state, ctx) {
      ctx.gauge('running', Number(state.isStopped !== true));
      inner.start?.(state, ctx);
    },
    flows: {
      *setRunning(order, ctx) {
        const isOn = (): boolean => ctx.state.isStopped !== true || ctx.state.readyAt !== undefined;
        if (order.ifChanged === true && order.running === isOn()) return;
        yield* writeDurable(ctx, FILE, order.running);
        if (!order.running || startUp === 0) switchTo(order.running, ctx);
        else if (!isOn()) ctx.spawn(startAfter(startUp, ctx));
      },
    },
    controlMessages: ['health', 'setRunning'],
  });
}
