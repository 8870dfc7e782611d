/**
 * The coordinator of consumer groups. It tracks membership, partition assignment and committed offsets (Kafka's group
 * coordinator, with the protocol of KIP-62 and server-side assignment as in KIP-848).
 *
 * Within a generation each partition has one owner, and only members of the current generation can commit. A consumer
 * whose session has expired therefore has its commits rejected. The previous owner may still be running, however: if it
 * was paused while processing a message, it continues when it resumes, while the new owner processes the message again.
 * Generations and offsets are durable before they take effect.
 *
 * Rebalancing is eager: all members give up their partitions, rejoin and get a new assignment (see assignor.ts).
 * Simplifications: there is one coordinator, with its own disk instead of the replicated `__consumer_offsets` topic.
 * Static membership (KIP-345) and cooperative rebalancing (KIP-429) are not modelled.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  parseDuration,
  parsePeriod,
  reject,
  checkMethods,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  byName,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import type { Assignor } from './assignor.ts';
import { rangeAssignor } from './range-assignor.ts';
import {
  allJoined,
  groupIn,
  GROUPS,
  recoveredGroups,
  type ConsumerGroup,
  type CoordinatorContext,
  type GroupCoordinatorState,
  type GroupMember,
  takeOffsets,
  type GroupRecord,
  type MemberTimeouts,
  type Offsets,
  type TransactionEnd,
  type TransactionOffsets,
} from './group-state.ts';
import { endOffsets, holdOffsets } from './group-transactions.ts';

export interface Membership {
  readonly group: string;
  readonly member: string;
  readonly generation: number;
}

interface JoinRequest extends Membership {
  readonly topics: readonly string[];
  readonly timeouts?: MemberTimeouts;
}

export interface Joined {
  readonly generation: number;
  readonly partitions: readonly string[];
  /** The next offset to process in each partition. */
  readonly committed: Readonly<Record<string, number>>;
  /**
   * The leader epoch of the last processed record in each partition, or 0 for none. The member must not read from a
   * leader of an earlier epoch.
   */
  readonly epochs: Readonly<Record<string, number>>;
}

/** The messages of a consumer group coordinator. */
export interface GroupCoordinatorProtocol {
  /**
   * Joins the group and waits for the next generation. `generation` is the member's previous generation, initially 0.
   */
  join(request: JoinRequest): Joined;
  /**
   * Renews the member's session. Rejects with `rebalance-in-progress`, `illegal-generation` or `unknown-member` if the
   * member must rejoin.
   */
  heartbeat(request: Membership): void;
  /** Commits offsets. Rejects with `illegal-generation` or `unknown-member`. */
  commit(request: Membership & Offsets): void;
  /** Returns the group's committed offsets. */
  committed(request: { readonly group: string; readonly partitions: readonly string[] }): Offsets;
  /**
   * Adds offsets to a transaction, so that they take effect when it commits. The caller must be the latest instance of
   * the transactional id, but need not be a group member. Rejects with `producer-fenced`.
   */
  commitInTransaction(request: TransactionOffsets): void;
  /** Reports the outcome of a transaction. The transaction coordinator repeats it until it gets a response. */
  transactionEnded(request: TransactionEnd): void;
  /** Removes a member and reassigns its partitions immediately. This is a one-way message. */
  leave(request: Membership): void;
}

/** A reference to a `groupCoordinator` node. */
export type CoordinatorRef = NodeRef<GroupCoordinatorProtocol>;

export interface GroupCoordinatorOptions {
  /** The number of partitions of each topic. */
  readonly topics: Readonly<Record<string, number>>;
  /**
   * The partition assignment strategy.
   * @defaultValue `rangeAssignor`, as in Kafka.
   */
  readonly assignor?: Assignor;
  /**
   * The time without a heartbeat after which a member is removed. It must be positive, and should exceed the members'
   * heartbeat interval.
   * @defaultValue `'1s'` (Kafka: 45 s)
   */
  readonly sessionTimeout?: Duration;
  /**
   * The time that members have to rejoin during a rebalance. Must be positive.
   * @defaultValue `'2s'` (Kafka: `max.poll.interval.ms`, 5 minutes)
   */
  readonly rebalanceTimeout?: Duration;
  /**
   * The time for which a new group waits for more members before its first rebalance.
   * @defaultValue `'300ms'` (Kafka: 3 s)
   */
  readonly initialDelay?: Duration;
}

const VOCABULARY = {
  hidden: ['heardAt', 'durableGeneration'],
  messages: {
    heartbeat: 'heartbeat',
    join: 'request to join[ {group}]',
    commit: 'offset commit',
    commitInTransaction: 'offset commit',
    committed: 'offset lookup',
  },
};

const GROUP_COORDINATOR_OPTIONS: OptionFields<GroupCoordinatorOptions> = {
  topics: 'the number of partitions of each topic',
  assignor: true,
  sessionTimeout: true,
  rebalanceTimeout: true,
  initialDelay: true,
};

interface Settings {
  readonly topics: Readonly<Record<string, number>>;
  readonly assignor: Assignor;
  readonly sessionTimeout: Micros;
  readonly rebalanceTimeout: Micros;
  readonly initialDelay: Micros;
}

const changed = (group: string): string => `group/${group}`;

/**
 * Creates a consumer group coordinator that tracks members, rebalances partitions and stores committed offsets.
 *
 * @throws ConfigError if an option is invalid.
 */
export function groupCoordinator(
  options: GroupCoordinatorOptions,
): Actor<GroupCoordinatorState, GroupCoordinatorProtocol> {
  checkOptions(options, GROUP_COORDINATOR_OPTIONS, 'groupCoordinator');
  const { topics, assignor = rangeAssignor } = options;
  checkMethods(assignor, ['assign'], 'groupCoordinator.assignor', 'an assignor such as rangeAssignor');
  const sessionTimeout = parsePeriod(options.sessionTimeout ?? '1s', 'groupCoordinator.sessionTimeout');
  const rebalanceTimeout = parsePeriod(options.rebalanceTimeout ?? '2s', 'groupCoordinator.rebalanceTimeout');
  const initialDelay = parseDuration(options.initialDelay ?? '300ms', 'groupCoordinator.initialDelay');
  const settings: Settings = { topics, assignor, sessionTimeout, rebalanceTimeout, initialDelay };
  return defineModel<GroupCoordinatorState, GroupCoordinatorProtocol>({
    role: 'coordinator',
    vocabulary: VOCABULARY,
    init: () => ({ groups: byName(), broken: false }),
    recover: recoveredGroups,
    start: (_state, ctx) => ctx.setTimer('sessions', Math.ceil(sessionTimeout / 4)),
    on: {
      heartbeat(state, request, ctx) {
        const { group, own } = memberIn(state, request);
        own.heardAt = ctx.clock.monotonic;
        if (group.phase === 'preparing') throw reject('rebalance-in-progress');
      },
      leave(state, { group: name, member, generation }, ctx) {
        const group = groupIn(state, name);
        if (state.broken || group.members[member] === undefined || generation !== group.generation) return;
        ctx.note(`${name}: ${member} leaves`);
        delete group.members[member];
        shrunk(name, group, settings, ctx);
      },
    },
    flows: {
      join: (request, ctx) => join(request, settings, ctx),
      *commit(request, ctx) {
        ctx.update((state) => commit(state, request, ctx));
        yield* durable(ctx);
      },
    },
    optionalFlows: {
      *committed({ group, partitions }, ctx) {
        // Only return offsets that a crash cannot undo.
        yield* durable(ctx);
        return offsetsOf(ctx.state.groups[group], partitions);
      },
      *commitInTransaction(request, ctx) {
        ctx.update((state) => holdOffsets(alive(state), copyOf(request), ctx));
        yield* durable(ctx);
      },
      *transactionEnded(request, ctx) {
        ctx.update((state) => endOffsets(alive(state), request, ctx));
        yield* durable(ctx);
      },
    },
    timers: {
      sessions(state, ctx) {
        ctx.setTimer('sessions', Math.ceil(sessionTimeout / 4));
        if (state.broken) return;
        for (const [name, group] of Object.entries(state.groups)) expire(name, group, settings, ctx);
      },
    },
    phase: (state) => (state.broken ? 'broken' : 'coordinator'),
  });
}

function alive(state: GroupCoordinatorState): GroupCoordinatorState {
  if (state.broken) throw reject('disk-failed', 'the disk of the coordinator has failed', undefined, false);
  return state;
}

/**
 * Appends a record to the coordinator's log.
 * @throws CallError if the disk is full.
 */
const write = (record: GroupRecord, ctx: CoordinatorContext): void => ctx.disk.append(GROUPS, record);

function* durable(ctx: CoordinatorContext): Flow {
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  alive(ctx.state);
}

function memberIn(
  state: GroupCoordinatorState,
  { group: name, member, generation }: Membership,
): { readonly group: ConsumerGroup; readonly own: GroupMember } {
  const group = groupIn(alive(state), name);
  const own = group.members[member];
  if (own === undefined) throw reject('unknown-member', `${member} is not in ${name}`);
  if (generation !== group.generation)
    throw reject('illegal-generation', `${name} is in generation ${group.generation}`);
  return { group, own };
}

/** Commits offsets. Unlike over a TCP connection, commits can arrive out of order here, so stale ones are ignored. */
function commit(state: GroupCoordinatorState, request: Membership & Offsets, ctx: CoordinatorContext): void {
  const { group, own } = memberIn(state, request);
  own.heardAt = ctx.clock.monotonic;
  const offsets: Record<string, number> = byName();
  const epochs: Record<string, number> = byName();
  for (const [partition, offset] of Object.entries(request.offsets)) {
    const epoch = request.epochs[partition] ?? 0;
    const known = group.epochs[partition] ?? 0;
    // After an unclean election, a later epoch can continue below an offset that was committed in an earlier one.
    const isLater = epoch > known || (epoch === known && offset > (group.committed[partition] ?? 0));
    if (!own.assigned.includes(partition) || !isLater) continue;
    offsets[partition] = offset;
    epochs[partition] = epoch;
  }
  if (Object.keys(offsets).length === 0) return;
  write({ kind: 'commit', group: request.group, offsets, epochs }, ctx);
  if (ctx.narrator)
    for (const [partition, offset] of Object.entries(offsets))
      ctx.narrator.say(`commits offset ${offset} of ${partition}${ctx.narrator.forSender}`);
  takeOffsets(group, { offsets, epochs });
}

function* join(request: JoinRequest, settings: Settings, ctx: CoordinatorContext): Flow<Joined> {
  const { group: name, member } = request;
  ctx.update((state) => {
    const group = groupIn(alive(state), name);
    const known = group.members[member];
    // The member is already in the current generation; only the response was lost.
    if (group.phase === 'stable' && known !== undefined && request.generation < group.generation) return;
    const heardAt = ctx.clock.monotonic;
    group.members[member] = { topics: [...request.topics], heardAt, joined: true, assigned: known?.assigned ?? [] };
    if (request.timeouts !== undefined) group.members[member].timeouts = { ...request.timeouts };
    prepare(group, name, settings, ctx);
  });
  for (;;) {
    const group = groupIn(alive(ctx.state), name);
    const own = group.members[member];
    if (own === undefined) throw reject('unknown-member', `${member} is not in ${name}`);
    if (group.phase === 'stable' && !own.joined && group.durableGeneration === group.generation) {
      const partitions = [...own.assigned];
      const { offsets: committed, epochs } = offsetsOf(group, partitions);
      return { generation: group.generation, partitions, committed, epochs };
    }
    if (group.phase === 'empty') throw reject('rebalance-in-progress', `${name} has no generation yet`);
    yield* ctx.wait(changed(name), settings.rebalanceTimeout);
  }
}

function offsetsOf(group: ConsumerGroup | undefined, partitions: readonly string[]): Offsets {
  const theirs = (of: Readonly<Record<string, number>> = {}): Record<string, number> =>
    byName(Object.fromEntries(partitions.map((partition) => [partition, of[partition] ?? 0])));
  return { offsets: theirs(group?.committed), epochs: theirs(group?.epochs) };
}

/** Starts a rebalance, unless one is in progress. */
function prepare(group: ConsumerGroup, name: string, settings: Settings, ctx: CoordinatorContext): void {
  ctx.signal(changed(name));
  if (group.phase === 'preparing') return;
  const earliest = group.phase === 'empty' ? settings.initialDelay : 0;
  group.phase = 'preparing';
  ctx.narrator?.say(`starts a rebalance of ${name}`);
  ctx.spawn(rebalance(name, earliest, settings, ctx));
}

function* rebalance(name: string, earliest: number, settings: Settings, ctx: CoordinatorContext): Flow {
  if (earliest > 0) yield* ctx.sleep(earliest);
  const requested = Object.values(groupIn(ctx.state, name).members).map(({ timeouts }) => timeouts?.rebalance ?? 0);
  const latest = ctx.clock.monotonic + Math.max(settings.rebalanceTimeout, ...requested);
  for (;;) {
    const left = latest - ctx.clock.monotonic;
    if (left <= 0 || allJoined(groupIn(ctx.state, name))) break;
    yield* signalWithin(changed(name), left, ctx);
  }
  try {
    const generation = ctx.update((state) => assign(groupIn(state, name), name, settings, ctx));
    yield* durable(ctx);
    ctx.update((state) => {
      const group = groupIn(state, name);
      group.durableGeneration = Math.max(group.durableGeneration, generation);
    });
  } catch (error) {
    // The disk is full, so there is no new generation. The members will retry.
    if (!(error instanceof CallError)) throw error;
    ctx.update((state) => void (groupIn(state, name).phase = 'empty'));
  }
  ctx.signal(changed(name));
}

/** Starts the next generation with the members that have rejoined. */
function assign(group: ConsumerGroup, name: string, { assignor, topics }: Settings, ctx: CoordinatorContext): number {
  const generation = group.generation + 1;
  write({ kind: 'generation', group: name, generation }, ctx);
  group.generation = generation;
  for (const [member, { joined }] of Object.entries(group.members)) if (!joined) delete group.members[member];
  const members = Object.entries(group.members);
  group.phase = members.length === 0 ? 'empty' : 'stable';
  if (members.length === 0) return generation;
  const subscriptions = members.map(([member, { topics: names, assigned }]) => ({
    member,
    topics: [...names],
    owned: [...assigned],
  }));
  const assignment = assignor.assign(subscriptions, topics);
  for (const [member, own] of members) {
    own.assigned = [...(assignment[member] ?? [])];
    ctx.narrator?.say(`assigns ${own.assigned.join(', ') || 'no partition'} to ${member}`);
    own.joined = false;
    own.heardAt = ctx.clock.monotonic;
  }
  ctx.note(`${name}: generation ${generation}, ${members.map(([member]) => member).join(' ')}`);
  return generation;
}

/** Removes members whose session has expired. Members that are waiting for a generation need no heartbeats. */
function expire(name: string, group: ConsumerGroup, settings: Settings, ctx: CoordinatorContext): void {
  let gone = false;
  for (const [member, { heardAt, joined, timeouts }] of Object.entries(group.members)) {
    if (joined || ctx.clock.monotonic - heardAt <= (timeouts?.session ?? settings.sessionTimeout)) continue;
    ctx.note(`${name}: the session of ${member} expired`);
    delete group.members[member];
    gone = true;
  }
  if (gone) shrunk(name, group, settings, ctx);
}

/** Rebalances the group after a member has left. */
function shrunk(name: string, group: ConsumerGroup, settings: Settings, ctx: CoordinatorContext): void {
  if (Object.keys(group.members).length === 0 && group.phase === 'stable') group.phase = 'empty';
  else prepare(group, name, settings, ctx);
}
