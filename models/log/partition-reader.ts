/**
 * Reads a partition for a consumer group member: chooses the broker and the offset, and filters the fetched records.
 */
import { byName, CallError, ms, type Context, type Flow, type Micros } from '../../sim/index.ts';
import type { LogMessage, LogRecord } from './log-record.ts';
import {
  askForLeaders,
  findLeader,
  emptyLeaderCache,
  refreshLeaders,
  RETRY_BACKOFF,
  type Brokers,
  type LeaderCache,
} from './partition-leaders.ts';
import { commonEnd, knownEpoch, type ReadPosition } from './read-position.ts';

/** The offset after a record, and the leader epoch of that record. */
export interface Position {
  readonly offset: number;
  readonly epoch: number;
}

export interface PartitionCursor extends ReadPosition {
  /** The next offset to process. All lower offsets are done. */
  processed: number;
  /** The offset that the coordinator has confirmed as committed. */
  committed: number;
  /**
   * Whether the start offset is known. With `offsetReset: 'latest'`, it is false until the end of the partition is
   * found.
   */
  placed: boolean;
  /** The time at which processing of the current batch began, on the monotonic clock, or null while fetching. */
  busySince: number | null;
  /** For a processor with `threads`, the position up to which its outputs are written. */
  written?: Position;
  /** The id of a poison message that is retried without a limit. */
  blockedBy?: string;
}

export interface LogConsumerState extends LeaderCache {
  /** The member id of this consumer until its next crash. */
  session: string;
  /** The member's generation, or 0 before it has joined. */
  generation: number;
  /** Whether the partitions were revoked. Readers then stop as soon as possible, and the member rejoins. */
  revoked: boolean;
  /** The partitions that the member owns in its generation. */
  partitions: Record<string, PartitionCursor>;
  /** For each partition whose leader is unreachable, the follower to read from instead (KIP-392). */
  detours: Record<string, string>;
  /** The number of partition readers that are still running. */
  readers: number;
  /** The number of messages whose processing has started. */
  handled: number;
  /** For a processor with `threads`, the partitions that have a thread, followed by those that wait for one. */
  turns?: string[];
}

/** Returns the state of a member that has not joined yet. */
export const newMember = (session: string): LogConsumerState => ({
  session,
  ...emptyLeaderCache(),
  generation: 0,
  revoked: false,
  partitions: byName(),
  detours: byName(),
  readers: 0,
  handled: 0,
});

/** Returns a cursor at the group's committed offset. `epoch` is the leader epoch of the last processed record. */
export const cursorAt = (at: number, epoch: number, { offsetReset }: ReaderSettings): PartitionCursor => ({
  processed: at,
  committed: at,
  epoch,
  validIn: epoch,
  placed: at > 0 || offsetReset === 'earliest',
  busySince: null,
});

export interface ReaderSettings {
  readonly brokers: Brokers;
  readonly maxPoll: number;
  readonly offsetReset: 'earliest' | 'latest';
  readonly fetchWait: Micros;
  readonly fetchTimeout: Micros;
  readonly isolation: 'uncommitted' | 'committed';
  /** Returns whether a message matches the group's filter. */
  readonly fits: (message: LogMessage) => boolean;
}

export interface Batch {
  readonly records: readonly LogRecord[];
  /** The offsets to skip: transaction markers, aborted messages, and messages that the filter excludes. */
  readonly passed: readonly number[];
}

const NOTHING: Batch = { records: [], passed: [] };

export type ConsumerContext = Context<LogConsumerState>;
export const REQUEST_TIMEOUT = ms(500);

/** Returns the cursor of a partition whose reader is still running. */
export const cursorIn = ({ partitions }: LogConsumerState, partition: string): PartitionCursor =>
  partitions[partition] as PartitionCursor;

export function* poll(partition: string, settings: ReaderSettings, ctx: ConsumerContext): Flow<Batch> {
  const { brokers, fetchWait, maxPoll, isolation } = settings;
  const detour = brokers.find(({ id }) => id === ctx.state.detours[partition]);
  const from = detour ?? (yield* findLeader(partition, brokers, ctx));
  try {
    if (from !== undefined && (yield* validated(partition, settings, ctx))) {
      const cursor = cursorIn(ctx.state, partition);
      // Without a start offset, fetch beyond the end: the error reports the end offset.
      const offset = cursor.placed ? cursor.processed : Number.MAX_SAFE_INTEGER;
      const leaderEpoch = knownEpoch(ctx.state, partition, cursor);
      const request = {
        partition,
        offset,
        wait: fetchWait,
        leaderEpoch,
        ...(isolation === 'committed' && { isolation }),
      };
      const { records, aborted = [] } = yield* ctx.call(from, 'fetch', request, {
        timeout: fetchWait + settings.fetchTimeout,
      });
      ctx.update((state) => void (cursorIn(state, partition).validIn = leaderEpoch));
      // A follower with no new records may be lagging, so go back to the leader.
      if (records.length === 0) {
        ctx.update((state) => void delete state.detours[partition]);
        yield* refreshLeaders(brokers, ctx);
      }
      const others = records
        .filter(({ message }) => message.marker !== undefined || !settings.fits(message))
        .map(({ offset: at }) => at);
      return { records: records.slice(0, maxPoll), passed: [...others, ...aborted] };
    }
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (error.code === 'offset-out-of-range') {
      const { end } = error.detail as { readonly end: number };
      ctx.update((state) => reset(cursorIn(state, partition), end, settings));
      ctx.note(`${partition} ends at ${end}: resuming at ${cursorIn(ctx.state, partition).processed}`);
      return NOTHING;
    }
    ctx.update((state) => {
      delete state.detours[partition];
      if (error.kind !== 'rejected' && detour === undefined) state.detours[partition] = ctx.random.pick(brokers).id;
    });
    yield* askForLeaders(brokers, ctx);
  }
  yield* ctx.sleep(RETRY_BACKOFF);
  return NOTHING;
}

/** Validates the read position against a new leader's log. Returns false if the partition has no leader. */
function* validated(partition: string, { brokers }: ReaderSettings, ctx: ConsumerContext): Flow<boolean> {
  const common = yield* commonEnd(partition, cursorIn(ctx.state, partition), brokers, ctx);
  if (common === undefined || common === 'known') return common === 'known';
  ctx.update((state) => {
    const cursor = cursorIn(state, partition);
    cursor.validIn = common.validIn;
    if (common.offset >= cursor.processed) return;
    ctx.note(`${partition} diverges at ${common.offset}: rewinding from ${cursor.processed}`);
    cursor.processed = common.offset;
    cursor.epoch = common.epoch;
  });
  return true;
}

/** Resets an offset that is missing or out of range. */
function reset(cursor: PartitionCursor, end: number, { offsetReset }: ReaderSettings): void {
  cursor.processed = offsetReset === 'latest' ? end : 0;
  cursor.placed = true;
}
