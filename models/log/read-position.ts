/**
 * Detects log truncation for readers: checks that the current leader's log still contains the records that a reader has
 * read (KIP-320).
 *
 * An unclean election can choose a leader that lacks records which readers have seen. Its log then reuses their
 * offsets, and a reader that simply continued would skip the new records. A reader that learns of a new leader epoch
 * therefore asks the leader where the epoch of its last record ends, and rewinds if that is before its own position.
 */
import { ms, type Context, type Flow } from '../../sim/index.ts';
import { findLeader, type Brokers, type LeaderCache } from './partition-leaders.ts';

export interface ReadPosition {
  /** The leader epoch of the last record read, or 0 if none was read. */
  epoch: number;
  /** The latest leader epoch whose log is known to contain the records read. */
  validIn: number;
}

const REQUEST_TIMEOUT = ms(500);

/** Returns the highest leader epoch that the reader knows, which it sends with each fetch. */
export const knownEpoch = ({ leaders }: LeaderCache, partition: string, { validIn }: ReadPosition): number =>
  Math.max(validIn, leaders[partition]?.leaderEpoch ?? 0);

/** The end of the log prefix that the reader shares with the leader of epoch `validIn`. */
export interface CommonEnd extends ReadPosition {
  readonly offset: number;
}

/**
 * Asks a new leader where its log diverges from the records read. Returns `known` if the position is already valid, and
 * undefined if there is no leader.
 * @throws CallError if the request fails.
 */
export function* commonEnd<S extends LeaderCache>(
  partition: string,
  position: ReadPosition,
  brokers: Brokers,
  ctx: Context<S>,
): Flow<CommonEnd | 'known' | undefined> {
  const { epoch } = position;
  if (epoch === 0 || knownEpoch(ctx.state, partition, position) <= position.validIn) return 'known';
  const leader = yield* findLeader(partition, brokers, ctx);
  if (leader === undefined) return undefined;
  const { leaderEpoch = 0 } = ctx.state.leaders[partition] ?? {};
  const request = { partition, leaderEpoch, epoch };
  const end = yield* ctx.call(leader, 'offsetForLeaderEpoch', request, { timeout: REQUEST_TIMEOUT });
  return { offset: end.endOffset, epoch: end.epoch, validIn: leaderEpoch };
}
