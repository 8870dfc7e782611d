/**
 * Triggers checkpoints by inserting a barrier into the log of each source. It only starts a checkpoint once all sources
 * have the previous barrier.
 *
 * It has no durable state. After a crash, it continues from the highest barrier in the sources.
 */
import { CallError, checkOptions, ConfigError, defineModel, ms, parsePeriod } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { EventSourceProtocol } from './stream-protocol.ts';

export interface CheckpointCoordinatorOptions {
  /** The `eventSource` nodes that receive the barriers. */
  readonly sources: readonly NodeRef<EventSourceProtocol>[];
  /**
   * The interval between checkpoints. Must be positive.
   * @defaultValue `'500ms'`
   */
  readonly every?: Duration;
}

const OPTIONS: OptionFields<CheckpointCoordinatorOptions> = { sources: 'a list of event sources', every: true };

export interface CheckpointCoordinatorState {
  /** The last checkpoint whose barrier is in all sources. */
  checkpoint: number;
}

/**
 * Creates a checkpoint coordinator that periodically inserts barriers into the sources of a stream (asynchronous
 * barrier snapshotting).
 *
 * Counter: `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function checkpointCoordinator(
  options: CheckpointCoordinatorOptions,
): Actor<CheckpointCoordinatorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'checkpointCoordinator');
  if (options.sources.length === 0)
    throw new ConfigError('checkpointCoordinator.sources', options.sources, 'at least one source');
  const every = parsePeriod(options.every ?? ms(500), 'checkpointCoordinator.every');
  return defineModel<CheckpointCoordinatorState, Record<never, never>>({
    role: 'coordinator',
    init: () => ({ checkpoint: 0 }),
    start: (_state, ctx) => ctx.spawn(begins(options.sources, every, ctx)),
  });
}

function* begins(
  sources: readonly NodeRef<EventSourceProtocol>[],
  every: Micros,
  ctx: Context<CheckpointCoordinatorState>,
): Flow {
  for (let checkpoint = 0; ;) {
    let highest = checkpoint;
    for (const source of sources) highest = Math.max(highest, yield* barrierIn(source, checkpoint, ctx));
    if (highest > checkpoint) {
      checkpoint = highest;
      continue;
    }
    ctx.update((state) => void (state.checkpoint = checkpoint));
    yield* ctx.sleep(every);
    checkpoint++;
  }
}

function* barrierIn(source: NodeRef<EventSourceProtocol>, checkpoint: number, ctx: Context): Flow<number> {
  for (;;) {
    try {
      return yield* ctx.call(source, 'barrier', { checkpoint }, { timeout: ms(200) });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      yield* ctx.sleep(ms(20));
    }
  }
}
