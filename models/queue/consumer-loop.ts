/** The receive, process and acknowledge loop that all consumers of a work queue share. */
import { CallError, ms, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { Delivered } from './queue-state.ts';
import { changeActive, isStopped, untilStarted } from './worker-lifecycle.ts';
import type { QueueProtocol } from './work-queue.ts';

/** The time allowed for a round trip to the broker, in addition to any long-poll time. */
const ROUND_TRIP = ms(200);

/** The parts of the loop that differ between consumers. */
export interface ConsumerLoop {
  readonly queue: NodeRef<QueueProtocol>;
  /** Identifies this loop to the broker, which uses it to detect duplicated receive requests. */
  readonly session: string;
  /** The long-poll time of a receive request. */
  readonly wait: Micros;
  /**
   * The timeout for an acknowledgement.
   * @defaultValue 200 ms
   */
  readonly ackTimeout?: Micros;
  /** The interval at which the visibility timeout is restarted while a message is processed, if it is. */
  readonly extendEvery?: Micros | undefined;
  /**
   * Returns whether to receive another message.
   * @defaultValue The loop never ends.
   */
  readonly isRunning?: () => boolean;
  /**
   * Processes a message. `done` acknowledges it. `skipped` and `failed` leave it to be redelivered, and `failed` also
   * pauses the loop. A CallError counts as `failed`.
   */
  readonly process: (message: Delivered) => Flow<ProcessOutcome>;
  /** Is called after each failure to receive, process or acknowledge, and returns the time to pause. */
  readonly onFailure: () => Micros;
}

export type ProcessOutcome = 'done' | 'skipped' | 'failed';

type LoopContext = Pick<Context, 'self' | 'call' | 'send' | 'race' | 'sleep' | 'state' | 'wait' | 'update' | 'signal'>;

function* keepHidden(
  { id, receipt }: Delivered,
  { queue }: ConsumerLoop,
  every: Micros,
  ctx: LoopContext,
): Flow<never> {
  for (;;) {
    yield* ctx.sleep(every);
    ctx.send(queue, 'extend', { id, receipt });
  }
}

/** Consumes messages one at a time. A consumer runs one such loop for each message that it processes concurrently. */
export function* consume(loop: ConsumerLoop, ctx: LoopContext): Flow {
  const { queue, session, wait, extendEvery, ackTimeout = ROUND_TRIP } = loop;
  for (let seq = 1; loop.isRunning?.() ?? true; seq++) {
    if (isStopped(ctx)) yield* untilStarted(ctx);
    changeActive(1, ctx);
    try {
      const request = { consumer: ctx.self.id, wait, asks: { session, seq } };
      const message = yield* ctx.call(queue, 'receive', request, { timeout: wait + ROUND_TRIP });
      if (message === undefined) continue;
      const { id, receipt } = message;
      const job = loop.process(message);
      const outcome = yield* extendEvery === undefined
        ? job
        : ctx.race([job, keepHidden(message, loop, extendEvery, ctx)]);
      if (outcome === 'done') yield* ctx.call(queue, 'acknowledge', { id, receipt }, { timeout: ackTimeout });
      if (outcome !== 'failed') continue;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    } finally {
      changeActive(-1, ctx);
    }
    yield* ctx.sleep(loop.onFailure());
  }
}
