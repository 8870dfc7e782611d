/**
 * External failover, as performed by orchestrators, Redis Sentinel or people. A separate node monitors the group and
 * promotes a replica: on a schedule (a switchover), when no primary has served for a while, or on an alert from a
 * monitor.
 *
 * The operator first fences the nodes, so that they reject earlier terms, and collects their log positions. With
 * `freshest` it promotes the node with the most recent log. If updates are acknowledged on k disks and all but k − 1
 * nodes respond, one of those has every acknowledged update. Nothing acknowledged is then lost, whatever the old
 * primary, the network or the operator do, because any two terms share a node. With fewer responses, or with `rank`
 * (the first node in the list), updates that the chosen node lacks are later truncated, even if they were acknowledged.
 *
 * The previous primary is chosen only if there are too few responses without it (MHA and Redis Sentinel never choose
 * it). Otherwise a primary in a crash loop would be the freshest node at every failover, and crash again before
 * serving. If the primary is the only node that responds, no promotion would help, so the operator waits for the
 * others.
 *
 * With `replication`, the operator manages a group with `onReplicaLoss`, whose primary can serve alone. It then starts
 * a failover only if enough nodes respond to finish it. For a synchronous group it stores the in-sync members on its
 * disk and promotes only one of them (in-sync-members.ts). A primary that restarts before a failover is due resumes in
 * a new term, as under Patroni, unless a replica has entries that it lost in the crash.
 */
import {
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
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
} from '../../sim/internal.ts';
import { triggersAction, type AlertProtocol } from '../monitoring/monitor.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { attempt } from '../base/attempt.ts';
import { recoverLog } from '../base/recover-log.ts';
import { sameMembers, writeQuorum } from './in-sync-members.ts';
import type { ReplicationMode, ReplicationProtocol, ReplicaStatus } from './replica-protocol.ts';
import { advanceSwitchover, requestSwitchover, type Switchover, type SwitchoverRequest } from './switchover.ts';

/** The messages of a failover operator. */
export interface FailoverOperatorProtocol extends AlertProtocol {
  /**
   * Promotes one of the given nodes once it has caught up, and returns its id (switchover.ts). Rejects with
   * `not-caught-up`, `switchover-in-progress` or `unknown-node`.
   */
  switchover(request: SwitchoverRequest): { readonly primary: string };
  /**
   * Returns the serving primary, or '' if there is none, the length of its log, and the number of those entries that
   * each other responding node has yet to apply.
   */
  replicationLag(request: Record<never, never>): {
    readonly primary: string;
    readonly head: number;
    readonly behind: Readonly<Record<string, number>>;
  };
}

export interface FailoverOperatorOptions {
  /** The group's nodes in order of rank, without duplicates. */
  readonly nodes: readonly NodeRef<ReplicationProtocol>[];
  /**
   * Which responding node to promote: the one with the most recent log (`freshest`) or the first in `nodes` (`rank`).
   * @defaultValue `'freshest'`
   */
  readonly choose?: 'freshest' | 'rank';
  /**
   * The number of nodes that must be fenced before a promotion, from 1 to N.
   * @defaultValue N − 1, which suits `semi-sync` replication.
   */
  readonly minResponses?: number;
  /**
   * How long the operator must observe no serving primary before it starts a failover. `'never'` disables this trigger.
   * @defaultValue `'500ms'`
   */
  readonly failoverAfter?: Duration | 'never';
  /**
   * The times of scheduled switchovers, on the operator's clock.
   * @defaultValue No switchovers.
   */
  readonly at?: readonly Duration[];
  /**
   * The interval between status polls. It must be positive.
   * @defaultValue `'100ms'`
   */
  readonly every?: Duration;
  /**
   * The timeout of each call to a node. It must exceed the round-trip time.
   * @defaultValue The value of `every`.
   */
  readonly timeout?: Duration;
  /**
   * The names of the alerts that trigger a failover.
   * @defaultValue Any alert that the operator receives.
   */
  readonly alerts?: readonly string[];
  /**
   * The group's replication mode. Set it only if the nodes use `onReplicaLoss`. It determines the number of nodes to
   * fence, so `minResponses` must be omitted.
   * @defaultValue Unset, for a group without `onReplicaLoss`.
   */
  readonly replication?: ReplicationMode;
}

const FAILOVER_OPERATOR_OPTIONS: OptionFields<FailoverOperatorOptions> = {
  nodes: 'a list of nodes',
  choose: true,
  minResponses: true,
  failoverAfter: true,
  at: true,
  every: true,
  timeout: true,
  alerts: true,
  replication: true,
};

export interface FailoverOperatorState {
  /** The highest term that the operator has seen or started. */
  term: number;
  /** The serving primary according to the last poll, or '' if there is none. */
  primary: string;
  /** The last node that served or was promoted, or '' if there is none. */
  lastPrimary: string;
  /** The time at which the operator last saw a serving primary, on its monotonic clock. */
  servedAt: number;
  /** The number of successful promotions. */
  promoted: number;
  /** The number of scheduled switchovers that have been triggered. */
  scheduled: number;
  /** Whether an alert has requested a failover that has not started yet. */
  isCalled?: boolean;
  /** The in-sync members, once they have changed. Until then all nodes are members. */
  members?: string[];
  /** The planned switchover in progress, if there is one. */
  switchover?: Switchover;
}

/**
 * The state that the operator of a synchronous group persists. Records are appended, so a torn write leaves the
 * previous one intact.
 */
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
  readonly timeout: Micros;
  readonly replication: ReplicationMode | undefined;
  readonly tracksMembers: boolean;
}

/**
 * Creates a failover operator, an external node that monitors a primary-replica group, fences it and promotes a
 * replica.
 * @throws ConfigError if an option is invalid.
 */
export function failoverOperator(
  options: FailoverOperatorOptions,
): Actor<FailoverOperatorState, FailoverOperatorProtocol> {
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
    const records = recoverLog<GroupRecord>(RECORDS, disk, ctx);
    return { ...init(ctx), ...copyOf(records.at(-1)) };
  };
  return defineModel<FailoverOperatorState, FailoverOperatorProtocol>({
    role: 'operator',
    init,
    ...(settings.tracksMembers ? { recover } : {}),
    start: (_state, ctx) => ctx.spawn(watch(settings, ctx)),
    on: {
      alert(state, reported) {
        if (triggersAction(reported, options.alerts)) state.isCalled = true;
      },
    },
    optionalFlows: {
      switchover: (request, ctx) => requestSwitchover(request, settings.nodes, ctx),
      replicationLag: (_request, ctx) => replicationLag(settings, ctx),
    },
  });
}

function settingsOf(options: FailoverOperatorOptions): Settings {
  const { nodes, choose = 'freshest', minResponses: answers = Math.max(1, nodes.length - 1), at = [] } = options;
  if (nodes.length === 0) throw new ConfigError('failoverOperator.nodes', nodes, 'at least one node');
  checkDistinctNodes(nodes, 'failoverOperator.nodes');
  wholeNumber(answers, 'failoverOperator.minResponses', { max: nodes.length });
  const { failoverAfter: silence = ms(500), replication } = options;
  if (replication !== undefined) {
    oneOf(replication, ['sync', 'semi-sync', 'async'], 'failoverOperator.replication');
    if (options.minResponses !== undefined)
      throw new ConfigError(
        'failoverOperator.minResponses',
        answers,
        'no value, because it follows from `replication`',
      );
  }
  return {
    replication,
    tracksMembers: replication !== undefined && replication !== 'async',
    nodes,
    choose: oneOf(choose, ['freshest', 'rank'], 'failoverOperator.choose'),
    answers,
    silence: silence === 'never' ? Infinity : parseDuration(silence, 'failoverOperator.failoverAfter'),
    at: at.map((instant) => parseDuration(instant, 'failoverOperator.at')),
    every: parsePeriod(options.every ?? ms(100), 'failoverOperator.every'),
    timeout: parsePeriod(options.timeout ?? options.every ?? ms(100), 'failoverOperator.timeout'),
  };
}

const poll = (settings: Settings, ctx: OperatorContext): Flow<ReplicaStatus[]> =>
  answersOf(settings, ctx, (node) => ctx.call(node, 'status', {}, { timeout: settings.timeout }));

function* replicationLag(
  settings: Settings,
  ctx: OperatorContext,
): Flow<ReturnType<FailoverOperatorProtocol['replicationLag']>> {
  const heard = yield* poll(settings, ctx);
  const [primary] = heard.filter(({ serving }) => serving).toSorted((a, b) => b.term - a.term);
  if (primary === undefined) return { primary: '', head: 0, behind: {} };
  const behind = heard
    .filter((status) => status !== primary)
    .map(({ id, last, applied = last.index }) => [id, Math.max(0, primary.last.index - applied)] as const);
  return { primary: primary.id, head: primary.last.index, behind: Object.fromEntries(behind) };
}

function* watch(settings: Settings, ctx: OperatorContext): Flow {
  for (;;) {
    yield* ctx.sleep(settings.every);
    const heard = yield* poll(settings, ctx);
    const now = ctx.clock.monotonic;
    const isOrdered = ctx.update((state) => {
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
      return scheduled || isCalled;
    });
    const primary = heard.find(({ id }) => id === ctx.state.primary);
    if (primary !== undefined) yield* recordMembers(primary, settings, ctx);
    const target = yield* advanceSwitchover(eligibleAmong(heard, ctx.state), settings, ctx);
    if (!canFailOver(heard, settings, ctx.state)) continue;
    if (isOrdered || target !== undefined) yield* failOver(settings, ctx, target);
    else yield* endOutage(heard, now - ctx.state.servedAt, settings, ctx);
  }
}

/** Lets a restarted primary resume, or else promotes a replica, once no primary has served for long enough. */
function* endOutage(heard: readonly ReplicaStatus[], outage: Micros, settings: Settings, ctx: OperatorContext): Flow {
  const isDue = outage >= settings.silence;
  if (!isDue && outage < RESUME_AFTER) return;
  const restarted = settings.replication === undefined ? undefined : restartedPrimary(heard, settings, ctx.state);
  if (restarted !== undefined) yield* failOver(settings, ctx, restarted, true);
  else if (isDue) yield* failOver(settings, ctx);
}

/** The outage after which a primary resumes, unless a failover is due sooner. It leaves time for a promotion in progress to finish. */
const RESUME_AFTER = ms(500);

/** Returns the last primary if it responds, has kept its log, and no longer leads. */
function restartedPrimary(
  heard: readonly ReplicaStatus[],
  { nodes }: Settings,
  state: FailoverOperatorState,
): string | undefined {
  const { term, lastPrimary } = state;
  if (term === 0 || heard.some((one) => one.leads && one.term === term)) return undefined;
  const eligible = eligibleAmong(heard, state);
  // An operator that has restarted too must infer the primary. Term 1 belongs to the first node.
  const inferred = term === 1 ? nodes[0] : heard.length === nodes.length ? freshestOf(eligible) : undefined;
  const own = eligible.find(({ id }) => id === (lastPrimary || inferred?.id));
  return own !== undefined && heard.every(({ last }) => last.term <= own.last.term) ? own.id : undefined;
}

/** An operator that reaches no node knows nothing about the primary, so that time does not count as an outage. */
const isCutOff = (heard: readonly ReplicaStatus[], { replication }: Settings): boolean =>
  replication !== undefined && heard.length === 0;

/** Returns the statuses of the nodes that may be promoted. */
const eligibleAmong = (
  statuses: readonly ReplicaStatus[],
  { members }: FailoverOperatorState,
): readonly ReplicaStatus[] => statuses.filter(({ id }) => members?.includes(id) ?? true);

/**
 * Returns the number of eligible nodes to fence: enough to overlap every write quorum, or one for an asynchronous
 * group.
 */
function answersNeeded({ answers, replication, nodes }: Settings, { members }: FailoverOperatorState): number {
  if (replication === undefined) return answers;
  const size = members?.length ?? nodes.length;
  return replication === 'async' ? 1 : size - writeQuorum(replication, size) + 1;
}

/**
 * Returns whether enough nodes respond to finish a failover. Fencing would depose an unreachable primary, so it must
 * not start unless a successor can be promoted.
 */
const canFailOver = (heard: readonly ReplicaStatus[], settings: Settings, state: FailoverOperatorState): boolean =>
  settings.replication === undefined || eligibleAmong(heard, state).length >= answersNeeded(settings, state);

/** Records the in-sync members that the primary reports, and confirms a change once it is on disk. */
function* recordMembers(primary: ReplicaStatus, settings: Settings, ctx: OperatorContext): Flow {
  const { id, term, change, members: present } = primary;
  if (present === undefined) return;
  const { nodes, timeout } = settings;
  if (change === undefined && sameMembers(present, ctx.state.members ?? nodes.map((node) => node.id))) return;
  ctx.update((state) => void (state.members = [...(change?.members ?? present)]));
  const isSaved = yield* attempt(saveRecord(ctx));
  if (isSaved === undefined || change === undefined) return;
  const node = nodes.find((one) => one.id === id) as NodeRef<ReplicationProtocol>;
  yield* attempt(ctx.call(node, 'confirmMembers', { term, version: change.version }, { timeout }));
}

function* saveRecord(ctx: OperatorContext): Flow<true> {
  const { term, members } = ctx.state;
  ctx.disk.append(RECORDS, { term, ...(members === undefined ? {} : { members: [...members] }) } satisfies GroupRecord);
  yield* ctx.disk.fsync();
  return true;
}

/** Returns whether the only responding node is already the primary. */
const standsAlone = ([one, ...others]: readonly ReplicaStatus[], { term }: FailoverOperatorState): boolean =>
  one !== undefined && others.length === 0 && one.leads && one.term === term;

/** Calls all nodes in parallel, waits until each responds, fails or times out, and returns the successful responses. */
function* answersOf<T>(
  { nodes }: Settings,
  ctx: OperatorContext,
  ask: (node: NodeRef<ReplicationProtocol>) => Waitable<T>,
): Flow<T[]> {
  const answers: (T | undefined)[] = yield* ctx.all(nodes.map((node) => attempt(ask(node))));
  return answers.flatMap((answer) => (answer === undefined ? [] : [answer]));
}

/** `target` is the node that wins a tie. If it `isRequired`, no node is promoted without its response. */
function* failOver(settings: Settings, ctx: OperatorContext, target?: string, isRequired = false): Flow {
  const { timeout, nodes } = settings;
  // The first node may start term 1 by itself without the operator noticing.
  const term = ctx.update((state) => (state.term = Math.max(2, state.term + 1)));
  if (settings.tracksMembers && (yield* attempt(saveRecord(ctx))) === undefined) return;
  ctx.note(`fences the group for term ${term}`);
  const answered: ReplicaStatus[] = yield* answersOf(settings, ctx, (node) =>
    ctx.call(node, 'fence', { term }, { timeout }),
  );
  const fenced = eligibleAmong(answered, ctx.state);
  const needed = answersNeeded(settings, ctx.state);
  if (fenced.length < needed || (isRequired && !fenced.some(({ id }) => id === target))) {
    ctx.note(`only ${fenced.length} of ${nodes.length} nodes responded: no promotion`);
    return;
  }
  const leaseLeft = Math.max(...fenced.map((status) => status.leaseLeft ?? 0));
  if (leaseLeft > 0) yield* ctx.sleep(leaseLeft);
  const candidates =
    target === undefined
      ? candidatesOf(fenced, needed, ctx.state)
      : fenced.toSorted((a, b) => Number(b.id === target) - Number(a.id === target));
  const chosen = settings.choose === 'rank' && target === undefined ? candidates[0] : freshestOf(candidates);
  const node = nodes.find(({ id }) => id === chosen?.id);
  if (node === undefined) return;
  ctx.note(`promotes ${node.id} in term ${term}`);
  ctx.update((state) => {
    state.lastPrimary = node.id;
  });
  const promoted: true | undefined = yield* attempt(promotion(node, term, timeout, ctx));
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
  yield* ctx.call(
    node,
    'promote',
    { term, ...(members === undefined ? {} : { members: [...members] }) },
    { timeout: deadline },
  );
  return true;
}

/**
 * Returns the fenced nodes except the previous primary. If they are too few, it is added last, so that it loses ties.
 */
function candidatesOf(
  fenced: readonly ReplicaStatus[],
  answers: number,
  { lastPrimary }: FailoverOperatorState,
): readonly ReplicaStatus[] {
  const others = fenced.filter(({ id }) => id !== lastPrimary);
  return others.length >= answers ? others : [...others, ...fenced.filter(({ id }) => id === lastPrimary)];
}

/** Returns the node with the most recent log, or the first such node on a tie. */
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
