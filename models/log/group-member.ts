/** The client side of a consumer group: joining, heartbeats, reading the assigned partitions and committing offsets. */
import {
  CallError,
  byName,
  durationText,
  s,
  type Context,
  type Flow,
  type Micros,
  type Sampler,
} from '../../sim/index.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';
import type { LogRecord } from './log-record.ts';
import { succeeds } from '../base/attempt.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { isStopped, SWITCHED, untilStarted } from '../queue/worker-lifecycle.ts';
import type { CoordinatorRef, Joined, Membership } from './group-coordinator.ts';
import type { MemberTimeouts } from './group-state.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import {
  cursorAt,
  cursorIn,
  REQUEST_TIMEOUT,
  type ConsumerContext,
  type LogConsumerState,
  type ReaderSettings,
} from './partition-reader.ts';

const STOPPED = 'reader-stopped';
/**
 * The timeout for a join request. The member then retries, in case the coordinator has crashed; a rebalance in progress
 * is not affected.
 */
const JOIN_TIMEOUT = s(1);

export interface MemberSettings extends ReaderSettings {
  readonly coordinator: CoordinatorRef;
  readonly group: string;
  readonly topics: readonly string[];
  readonly maxPollInterval: Micros;
  readonly heartbeatEvery: Micros;
  readonly timeouts?: MemberTimeouts;
  readonly work: Sampler;
}

/** Reads a partition for as long as the member owns it in that generation. */
export type Reading = (partition: string, generation: number) => Flow;

export const owns = ({ generation, revoked }: LogConsumerState, expected: number): boolean =>
  generation === expected && !revoked;
const membership = ({ session, generation }: LogConsumerState, { group }: MemberSettings): Membership => ({
  group,
  member: session,
  generation,
});

/**
 * Keeps the node in the group, and starts one flow for each assigned partition. If a `scalableWorker` stops it, it commits
 * and leaves.
 */
export function* runMember(settings: MemberSettings, reading: Reading, ctx: ConsumerContext): Flow {
  for (;;) {
    yield* untilStarted(ctx);
    const joined = yield* join(settings, ctx);
    ctx.update((state) => enter(state, joined, settings));
    for (const partition of joined.partitions) ctx.spawn(read(partition, joined.generation, reading, ctx));
    let standing: Standing = 'member';
    while (standing === 'member' && !isStopped(ctx)) {
      const { heartbeatEvery } = settings;
      yield* 'isStopped' in ctx.state ? signalWithin(SWITCHED, heartbeatEvery, ctx) : ctx.sleep(heartbeatEvery);
      standing = yield* heartbeat(settings, ctx);
    }
    ctx.update((state) => void (state.revoked = true));
    // Keep sending heartbeats until all readers have stopped, so that the session does not expire before the rejoin.
    while (ctx.state.readers > 0)
      if (!(yield* stopped(settings, ctx)) && standing !== 'gone') standing = yield* heartbeat(settings, ctx);
    ctx.update((state) => void (state.partitions = {}));
    if (isStopped(ctx)) ctx.send(settings.coordinator, 'leave', membership(ctx.state, settings));
  }
}

function* read(partition: string, generation: number, reading: Reading, ctx: ConsumerContext): Flow {
  yield* reading(partition, generation);
  ctx.update((state) => state.readers--);
  ctx.signal(STOPPED);
}

function* join(settings: MemberSettings, ctx: ConsumerContext): Flow<Joined> {
  const { coordinator, topics, timeouts } = settings;
  for (;;) {
    try {
      return yield* ctx.call(
        coordinator,
        'join',
        { ...membership(ctx.state, settings), topics, ...(timeouts && { timeouts }) },
        { timeout: JOIN_TIMEOUT },
      );
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(RETRY_BACKOFF);
    }
  }
}

function enter(
  state: LogConsumerState,
  { generation, partitions, committed: offsets, epochs }: Joined,
  settings: MemberSettings,
): void {
  state.generation = generation;
  state.revoked = false;
  state.readers = partitions.length;
  state.partitions = byName(
    Object.fromEntries(partitions.map((one) => [one, cursorAt(offsets[one] ?? 0, epochs[one] ?? 0, settings)])),
  );
}

/** The status of a member. `rebalancing` means that it must rejoin, and `gone` that the group has removed it. */
type Standing = 'member' | 'rebalancing' | 'gone';

/**
 * Sends a heartbeat and returns the member's status. If the coordinator does not respond, the consumer keeps reading.
 */
function* heartbeat(settings: MemberSettings, ctx: ConsumerContext): Flow<Standing> {
  const { coordinator, maxPollInterval } = settings;
  const own = membership(ctx.state, settings);
  const latest = ctx.clock.monotonic - maxPollInterval;
  const stuck = Object.entries(ctx.state.partitions).find(
    ([, { busySince }]) => busySince !== null && busySince < latest,
  );
  if (stuck !== undefined) {
    ctx.note(`leaves ${settings.group}: processing ${stuck[0]} exceeded its poll interval`);
    ctx.narrator?.say(
      `exceeds its max poll interval of ${durationText(maxPollInterval)} on ${stuck[0]}, and leaves its group`,
    );
    ctx.count('poll-intervals.exceeded');
    ctx.send(coordinator, 'leave', own);
    return 'gone';
  }
  try {
    yield* ctx.call(coordinator, 'heartbeat', own, { timeout: REQUEST_TIMEOUT });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (error.code === 'rebalance-in-progress') return 'rebalancing';
    if (error.code === 'illegal-generation' || error.code === 'unknown-member') return 'gone';
  }
  return 'member';
}

/** Waits for a reader to stop. Returns false if the next heartbeat is due first. */
function* stopped({ heartbeatEvery }: MemberSettings, ctx: ConsumerContext): Flow<boolean> {
  try {
    yield* ctx.wait(STOPPED, heartbeatEvery);
    return true;
  } catch (error) {
    if (!(error instanceof CallError && error.kind === 'timeout')) throw error;
    return false;
  }
}

/** Logs that a backlog is committed before it is processed. A member that keeps up gets one record at a time. */
export function noteCommittedAhead(
  partition: string,
  records: readonly LogRecord[],
  ctx: Pick<Context, 'note' | 'narrator'>,
): void {
  if (ctx.narrator)
    for (const { message } of records)
      ctx.narrator.say(`commits the offset of ${sentKeyOf(message.id)} before processing it`);
  if (records.length < NOTED_BACKLOG) return;
  const { offset } = records.at(-1) as LogRecord;
  const last = records.slice(-NOTED_BACKLOG).map(({ message }) => message.id);
  ctx.note(
    `${partition}: commits offset ${offset + 1} before it processes ${records.length} records, ending with ${last.join(', ')}`,
  );
}

const NOTED_BACKLOG = 5;

/** Commits an offset. Returns false if the coordinator rejects it or does not respond. */
export function* committed(
  partition: string,
  generation: number,
  { offset, epoch }: { readonly offset: number; readonly epoch: number },
  { coordinator, group }: MemberSettings,
  ctx: ConsumerContext,
): Flow<boolean> {
  const { session } = ctx.state;
  const request = {
    group,
    member: session,
    generation,
    offsets: { [partition]: offset },
    epochs: { [partition]: epoch },
  };
  if (!(yield* succeeds(ctx.call(coordinator, 'commit', request, { timeout: REQUEST_TIMEOUT })))) {
    yield* ctx.sleep(RETRY_BACKOFF);
    return false;
  }
  ctx.update((state) => {
    const cursor = cursorIn(state, partition);
    cursor.committed = offset;
  });
  return true;
}
