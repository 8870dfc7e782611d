/**
 * Failover from outside, as orchestrators, sentinels and people do it: a node that is no replica watches the group and promotes one of
 * the replicas, on a schedule (a switchover), when nobody has served for a while, or when a monitor tells it of an alert.
 *
 * First it fences: it asks nodes to follow no earlier term any more, and learns what their logs have. With `freshest` it promotes the one
 * whose log ends last, among so many answers that every acknowledged update is in one of them: where an update is acknowledged
 * on k disks, all nodes but k − 1. Then nothing acknowledged is lost, whatever the old primary, the network and the
 * operator itself do meanwhile: no two terms can be won without a node that is in both. With fewer answers, or `rank`, which takes the
 * first in line, the updates that had not reached the chosen one are cut off later, acknowledged or not.
 *
 * The one that served last is chosen only if the answers do not suffice without its own (MHA and Redis Sentinel never choose it): a primary
 * that crashes again and again is back, and freshest, whenever the operator asks, and gone before it has served.
 *
 * A primary that nobody else is there for cannot serve, and no promotion would change that: the operator waits for the others.
 *
 * With `replication` it manages a group with `onReplicaLoss`, whose primary can serve alone. It then begins a failover only if enough nodes
 * respond to finish it. For a synchronous group it keeps the in-sync members on its disk and promotes only one of them (in-sync-members.ts).
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  copyOf,
  defineActor,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type DiskView,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Waitable,
} from '../../sim/index.ts';
import { triggersAction, type AlertProtocol } from '../monitoring/monitor.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { sameMembers, writeQuorum } from './in-sync-members.ts';
import type { ReplicationMode, ReplicationProtocol, ReplicaStatus } from './replica-protocol.ts';

export interface FailoverOperatorOptions {
  /** The group's nodes, each once, in order of their rank. */
  readonly nodes: readonly NodeRef<ReplicationProtocol>[];
  /** Which of the nodes that answer it promotes. Default `freshest`. */
  readonly choose?: 'freshest' | 'rank';
  /** How many nodes it must have fenced before it promotes one, 1…N. Default: all but one, which suits `semi-sync`. */
  readonly answers?: number;
  /** Nobody has served for this long, by what it hears: it promotes. `never`: only on schedule. Default 500 ms. */
  readonly silence?: Duration | 'never';
  /** When it promotes in any case, on its own clock. Default: never. */
  readonly at?: readonly Duration[];
  /** Between two rounds of questions, and how long it waits for answers to one; above 0. Default 100 ms. */
  readonly every?: Duration;
  /** Alerts on which it promotes. Default: any that it is told of. */
  readonly alerts?: readonly string[];
  /** The replication mode of a group whose nodes have `onReplicaLoss`. `answers` then follows from it. Default: the group has no such option. */
  readonly replication?: ReplicationMode;
}

const FAILOVER_OPERATOR_OPTIONS: OptionFields<FailoverOperatorOptions> = {
  nodes: 'a list of nodes',
  choose: true,
  answers: true,
  silence: true,
  at: true,
  every: true,
  alerts: true,
  replication: true,
};

export interface FailoverOperatorState {
  /** The highest term that it has heard of or begun. */
  term: number;
  /** Who serves, by what it last heard; '' for nobody. */
  primary: string;
  /** The last one that served, or was asked to; '' for nobody. */
  lastPrimary: string;
  /** When it last heard of somebody who serves, on its monotonic clock. */
  servedAt: number;
  /** Promotions that were accepted. */
  promoted: number;
  /** How many of the scheduled promotions are done. */
  scheduled: number;
  /** An alert has called for a promotion that is not begun. */
  isCalled?: boolean;
  /** The in-sync members, once they have changed. Until then all nodes are members. */
  members?: string[];
}

/** What the operator of a synchronous group must remember across a crash. Appended, so that a torn write keeps the previous record. */
type GroupRecord = Pick<FailoverOperatorState, 'term' | 'members'>;
const RECORDS = 'group';

type OperatorContext = Context<FailoverOperatorState>;

interface Settings {
  readonly nodes: readonly NodeRef<ReplicationProtocol>[];
  readonly choose: 'freshest' | 'rank';
  readonly answers: number;
  readonly silence: Micros;
  readonly at: readonly Micros[];
  readonly every: Micros;
  readonly replication: ReplicationMode | undefined;
  readonly tracksMembers: boolean;
}

/** Throws ConfigError naming the option. */
export function failoverOperator(options: FailoverOperatorOptions): Actor<FailoverOperatorState, AlertProtocol> {
  checkOptions(options, FAILOVER_OPERATOR_OPTIONS, 'failoverOperator');
  const settings = settingsOf(options);
  const init = (ctx: Pick<OperatorContext, 'clock'>): FailoverOperatorState => ({
    term: 0,
    primary: '',
    lastPrimary: '',
    servedAt: ctx.clock.monotonic,
    promoted: 0,
    scheduled: 0,
  });
  const recover = (disk: DiskView, ctx: OperatorContext): FailoverOperatorState => {
    const records = disk.log<GroupRecord>(RECORDS);
    ctx.disk.truncate(RECORDS, records.length);
    return { ...init(ctx), ...copyOf(records.at(-1)) };
  };
  return defineActor<FailoverOperatorState, AlertProtocol>({
    role: 'operator',
    init,
    ...(settings.tracksMembers ? { recover } : {}),
    start: (_state, ctx) => ctx.spawn(watch(settings, ctx)),
    on: {
      alert(state, told) {
        if (triggersAction(told, options.alerts)) state.isCalled = true;
      },
    },
  });
}

function settingsOf(options: FailoverOperatorOptions): Settings {
  const { nodes, choose = 'freshest', answers = Math.max(1, nodes.length - 1), at = [] } = options;
  if (nodes.length === 0) throw new ConfigError('failoverOperator.nodes', nodes, 'at least one node');
  checkDistinctNodes(nodes, 'failoverOperator.nodes');
  wholeNumber(answers, 'failoverOperator.answers', { most: nodes.length });
  const { silence = ms(500), replication } = options;
  if (replication !== undefined) {
    oneOf(replication, ['sync', 'semi-sync', 'async'], 'failoverOperator.replication');
    if (options.answers !== undefined)
      throw new ConfigError('failoverOperator.answers', answers, 'no value, because it follows from `replication`');
  }
  return {
    replication,
    tracksMembers: replication !== undefined && replication !== 'async',
    nodes,
    choose: oneOf(choose, ['freshest', 'rank'], 'failoverOperator.choose'),
    answers,
    silence: silence === 'never' ? Infinity : parseDuration(silence, 'failoverOperator.silence'),
    at: at.map((instant) => parseDuration(instant, 'failoverOperator.at')),
    every: parsePeriod(options.every ?? ms(100), 'failoverOperator.every'),
  };
}

function* watch(settings: Settings, ctx: OperatorContext): Flow {
  for (;;) {
    yield* ctx.sleep(settings.every);
    const heard: ReplicaStatus[] = yield* answersOf(settings, ctx, (node) =>
      ctx.call(node, 'status', {}, { deadline: settings.every }),
    );
    const now = ctx.clock.monotonic;
    const due = ctx.update((state) => {
      state.term = Math.max(state.term, ...heard.map(({ term }) => term));
      const serving = heard.find(({ serving: serves, term }) => serves && term === state.term);
      state.primary = serving?.id ?? '';
      if (serving !== undefined) {
        state.lastPrimary = serving.id;
        state.servedAt = now;
      } else if (standsAlone(heard, state) || isCutOff(heard, settings)) state.servedAt = now;
      const scheduled = now >= (settings.at[state.scheduled] ?? Infinity);
      if (scheduled) state.scheduled++;
      const isCalled = state.isCalled === true;
      if (isCalled) state.isCalled = false;
      return scheduled || isCalled || now - state.servedAt >= settings.silence;
    });
    const primary = heard.find(({ id }) => id === ctx.state.primary);
    if (primary !== undefined) yield* recordMembers(primary, settings, ctx);
    if (due && canFailOver(heard, settings, ctx.state)) yield* failOver(settings, ctx);
  }
}

/** An operator that reaches no node knows nothing about the primary, so that time does not count as an outage. */
const isCutOff = (heard: readonly ReplicaStatus[], { replication }: Settings): boolean =>
  replication !== undefined && heard.length === 0;

/** The statuses of nodes that may be promoted. */
const eligibleAmong = (
  statuses: readonly ReplicaStatus[],
  { members }: FailoverOperatorState,
): readonly ReplicaStatus[] => statuses.filter(({ id }) => members?.includes(id) ?? true);

/** How many eligible nodes must be fenced: enough to overlap every write quorum, or any one of an asynchronous group. */
function answersNeeded({ answers, replication, nodes }: Settings, { members }: FailoverOperatorState): number {
  if (replication === undefined) return answers;
  const size = members?.length ?? nodes.length;
  return replication === 'async' ? 1 : size - writeQuorum(replication, size) + 1;
}

/** Fencing deposes a primary that the operator cannot see, so it is not begun without a chance to promote a successor. */
const canFailOver = (heard: readonly ReplicaStatus[], settings: Settings, state: FailoverOperatorState): boolean =>
  settings.replication === undefined || eligibleAmong(heard, state).length >= answersNeeded(settings, state);

/** Records the in-sync members that the primary reports, and confirms a change once it is on disk. */
function* recordMembers(primary: ReplicaStatus, settings: Settings, ctx: OperatorContext): Flow {
  const { id, term, change, members: present } = primary;
  if (present === undefined) return;
  const { nodes, every } = settings;
  if (change === undefined && sameMembers(present, ctx.state.members ?? nodes.map((node) => node.id))) return;
  ctx.update((state) => void (state.members = [...(change?.members ?? present)]));
  const isSaved = yield* orNothing(saveRecord(ctx));
  if (isSaved === undefined || change === undefined) return;
  const node = nodes.find((one) => one.id === id) as NodeRef<ReplicationProtocol>;
  yield* orNothing(ctx.call(node, 'confirmMembers', { term, version: change.version }, { deadline: every }));
}

function* saveRecord(ctx: OperatorContext): Flow<true> {
  const { term, members } = ctx.state;
  ctx.disk.append(RECORDS, { term, ...(members === undefined ? {} : { members: [...members] }) } satisfies GroupRecord);
  yield* ctx.disk.fsync();
  return true;
}

/** Whether the only node that answers is the primary already. */
const standsAlone = ([one, ...others]: readonly ReplicaStatus[], { term }: FailoverOperatorState): boolean =>
  one !== undefined && others.length === 0 && one.leads && one.term === term;

/** Asks all nodes at once, and waits until each has answered, refused, or kept silent for too long. */
function* answersOf<T>(
  { nodes }: Settings,
  ctx: OperatorContext,
  ask: (node: NodeRef<ReplicationProtocol>) => Waitable<T>,
): Flow<T[]> {
  const answers: (T | undefined)[] = yield* ctx.all(nodes.map((node) => orNothing(ask(node))));
  return answers.flatMap((answer) => (answer === undefined ? [] : [answer]));
}

function* orNothing<T>(asked: Waitable<T>): Flow<T | undefined> {
  try {
    return yield* asked;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return undefined;
  }
}

function* failOver(settings: Settings, ctx: OperatorContext): Flow {
  const { every, nodes } = settings;
  // The first node may begin term 1 by itself, unseen by the operator.
  const least = settings.replication === undefined ? 1 : 2;
  const term = ctx.update((state) => (state.term = Math.max(least, state.term + 1)));
  if (settings.tracksMembers && (yield* orNothing(saveRecord(ctx))) === undefined) return;
  ctx.note(`fences the group for term ${term}`);
  const answered: ReplicaStatus[] = yield* answersOf(settings, ctx, (node) =>
    ctx.call(node, 'fence', { term }, { deadline: every }),
  );
  const fenced = eligibleAmong(answered, ctx.state);
  const needed = answersNeeded(settings, ctx.state);
  if (fenced.length < needed) {
    ctx.note(`only ${fenced.length} of ${nodes.length} nodes have answered: promotes nobody`);
    return;
  }
  const leaseLeft = Math.max(...fenced.map((status) => status.leaseLeft ?? 0));
  if (leaseLeft > 0) yield* ctx.sleep(leaseLeft);
  const candidates = candidatesOf(fenced, needed, ctx.state);
  const chosen = settings.choose === 'rank' ? candidates[0] : freshestOf(candidates);
  const node = nodes.find(({ id }) => id === chosen?.id);
  if (node === undefined) return;
  ctx.note(`promotes ${node.id} in term ${term}`);
  ctx.update((state) => {
    state.lastPrimary = node.id;
  });
  const promoted: true | undefined = yield* orNothing(promotion(node, term, every, ctx));
  if (promoted === undefined) return;
  ctx.update((state) => {
    state.promoted++;
    state.servedAt = ctx.clock.monotonic;
  });
}

function* promotion(
  node: NodeRef<ReplicationProtocol>,
  term: number,
  deadline: Micros,
  ctx: OperatorContext,
): Flow<true> {
  const { members } = ctx.state;
  yield* ctx.call(node, 'promote', { term, ...(members === undefined ? {} : { members: [...members] }) }, { deadline });
  return true;
}

/** All but the last primary; if those are too few, it comes last, so that among equals another one is chosen. */
function candidatesOf(
  fenced: readonly ReplicaStatus[],
  answers: number,
  { lastPrimary }: FailoverOperatorState,
): readonly ReplicaStatus[] {
  const others = fenced.filter(({ id }) => id !== lastPrimary);
  return others.length >= answers ? others : [...others, ...fenced.filter(({ id }) => id === lastPrimary)];
}

/** The first of those whose logs end last. */
const freshestOf = (answers: readonly ReplicaStatus[]): ReplicaStatus | undefined =>
  answers.reduce<ReplicaStatus | undefined>(
    (best, one) =>
      best === undefined ||
      one.last.term > best.last.term ||
      (one.last.term === best.last.term && one.last.index > best.last.index)
        ? one
        : best,
    undefined,
  );
