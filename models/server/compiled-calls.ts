/** Validates a node's downstream calls, and assigns their policy states, connection pools and idempotency keys. */
import {
  checkFraction,
  checkOptions,
  compile,
  ConfigError,
  oneOf,
  parseDuration,
  wholeNumber,
  type Micros,
  type NodeRef,
  type Sampler,
} from '../../sim/index.ts';
import type { ServiceRequest } from '../base/service-protocol.ts';
import { ASIDE_OPTIONS, Aside } from '../cache/cache-aside-core.ts';
import { ROUTINGS } from '../client/routing.ts';
import { sharedShardIndex } from '../hashing/shard-index.ts';
import { bulkhead } from '../resilience/bulkhead.ts';
import { PolicyChain } from '../resilience/chain.ts';
import type { Policy } from '../resilience/policy.ts';
import { callCandidates, type CallCandidates } from './call-candidates.ts';
import { callFilter } from './call-filter.ts';
import {
  CALL_OPTIONS,
  POOL_OPTIONS,
  PROPAGATIONS,
  UPDATES,
  type DownstreamCall,
  type PoolOptions,
} from './call-options.ts';

/** The connection pool of one target. */
export interface Pool {
  readonly chain: PolicyChain;
  /** The index of its state among the node's pools. */
  readonly index: number;
  readonly targets: readonly NodeRef[];
  readonly size: number;
  readonly label: string;
}

export interface Call extends DownstreamCall {
  readonly targets: readonly NodeRef[];
  readonly attemptTimeout: Micros;
  readonly chance: number;
  readonly wants: ((request: ServiceRequest) => boolean) | undefined;
  readonly chain: PolicyChain | undefined;
  readonly aside: Aside | undefined;
  /** The index of this call's policy states in the node's state. */
  readonly place: number;
  /** The prefix of the metrics and signals of its policies. */
  readonly label: string;
  /** The number of earlier calls to the same target. Each call needs its own idempotency key. */
  readonly nth: number;
  /** The number of times that each request makes this call, if it is repeated. */
  readonly times?: number;
  /** It repeats the call before it, and is made if and only if that one is. */
  readonly isRepeat: boolean;
  /** The suffix that a repeat adds to the key and the idempotency key. It is empty for the first of the `times`. */
  readonly suffix: string;
  /** For a repeated call to a shard, returns whether the shard holds the key of this repeat. */
  readonly ownsKey: ((request: ServiceRequest) => boolean) | undefined;
  /** The number of its stage: a call and the `parallel` calls that follow it. */
  readonly stage: number;
  readonly delay: Sampler | undefined;
  readonly connections: Pool | undefined;
  /** The pool of which it holds a connection although it does not use it. */
  readonly held: Pool | undefined;
  /** The compiled fallback. */
  readonly substitute: Call | undefined;
}

interface CompiledCalls {
  readonly calls: readonly Call[];
  readonly candidates: CallCandidates;
  /** The calls that own policy states, in the order of those states. */
  readonly stateful: readonly Call[];
  readonly pools: readonly Pool[];
}

const MAX_TIMES = 10_000;

/**
 * `firstPlace` is the index of the first call's policy states in the node's state, and `firstPool` that of the first pool.
 * @throws ConfigError if a call is invalid.
 */
export function compileCalls(
  given: readonly DownstreamCall[],
  firstPlace: number,
  where: string,
  firstPool: number,
): CompiledCalls {
  if (!Array.isArray(given)) throw new ConfigError(where, given, 'a list of calls');
  const checked = (given as readonly DownstreamCall[]).map((call, i) =>
    checkOptions(call, CALL_OPTIONS, `${where}[${i}]`),
  );
  const compiler = new Compiler(firstPlace, firstPool, where);
  // Pools come first, because a call can hold a connection of a later one.
  for (const [i, call] of checked.entries()) compiler.poolOf(call, `${where}[${i}]`);
  const calls: Call[] = [];
  const byTarget = new Map<string, Call[]>();
  let stage = 0;
  let callee = '';
  for (const [i, options] of checked.entries()) {
    const call = compiler.compile(options, `${where}[${i}]`);
    const times = wholeNumber(call.times ?? 1, `${where}[${i}].times`, { max: MAX_TIMES });
    const { id } = call.targets[0] as NodeRef;
    const sameTarget = byTarget.getOrInsert(id, []);
    const earlier = sameTarget.filter((other) => mayBothBeMade(other, call)).length;
    if (startsStage(options, checked[i - 1])) stage++;
    const isFurtherShard = times > 1 && isNextShard(options, checked[i - 1]);
    // The suffix names the callee, so that repeats at two levels of a chain never derive the same key.
    if (!isFurtherShard) callee = id;
    const first = { ...call, ...(times > 1 && filtersOfRepeats(call, where, compiler)), stage, nth: earlier };
    for (let n = 0; n < times; n++)
      calls.push({ ...first, isRepeat: n > 0 || isFurtherShard, suffix: n === 0 ? '' : `/${callee}:${n}` });
    sameTarget.push(...calls.slice(-times));
  }
  const candidates = callCandidates(calls, compiler.shardIndex);
  return { calls, candidates, stateful: compiler.stateful, pools: [...compiler.pools.values()] };
}

const isNextShard = ({ only, times, share }: DownstreamCall, previous: DownstreamCall | undefined): boolean =>
  previous?.only?.shard !== undefined &&
  only?.shard?.nth === previous.only.shard.nth + 1 &&
  times === previous.times &&
  share === previous.share;

/** The request decides whether the repeats are made, and the key of each repeat decides on its shard. */
function filtersOfRepeats({ only = {} }: Call, where: string, { shardIndex }: Compiler): Partial<Call> {
  const { shard, ...others } = only;
  return shard === undefined
    ? {}
    : { wants: callFilter(others, where), ownsKey: callFilter({ shard }, where, shardIndex) };
}

/** The calls to the shards of one component count as one call. */
const startsStage = ({ parallel, only }: DownstreamCall, previous: DownstreamCall | undefined): boolean =>
  (parallel !== true && (only?.shard?.nth ?? 0) === 0) || only?.endpoint !== previous?.only?.endpoint;

const mayBothBeMade = ({ only: a }: Call, { only: b }: Call): boolean =>
  a?.endpoint === undefined || b?.endpoint === undefined || a.endpoint === b.endpoint;

const labelOf = ([first, second]: readonly NodeRef[]): string => `${first?.id}${second === undefined ? '' : '…'}`;

class Compiler {
  readonly shardIndex = sharedShardIndex();
  readonly stateful: Call[] = [];
  /** The pools, by the id of their first target. */
  readonly pools = new Map<string, Pool>();
  /** The first call of each group, which owns the group's policy states. */
  private readonly owners = new Map<Call['group'], Call>();
  /** The number of stateful calls, by the id of their first target. */
  private readonly counts = new Map<string, number>();
  private readonly firstPlace: number;
  private readonly firstPool: number;
  private readonly where: string;

  constructor(firstPlace: number, firstPool: number, where: string) {
    this.firstPool = firstPool;
    this.firstPlace = firstPlace;
    this.where = where;
  }

  poolOf(call: DownstreamCall, where: string): Pool | undefined {
    const targets = targetsOf(call, where);
    if (call.fallback !== undefined) this.poolOf(call.fallback, `${where}.fallback`);
    const { id } = targets[0] as NodeRef;
    if (call.pool === undefined) return undefined;
    if (!this.pools.has(id))
      this.pools.set(id, {
        chain: poolChain(call.pool, targets, `${where}.pool`),
        index: this.firstPool + this.pools.size,
        targets,
        size: call.pool.size,
        label: labelOf(targets),
      });
    return this.pools.get(id);
  }

  compile(options: DownstreamCall, where: string): Call {
    const { fallback, group, holding, networkDelay } = options;
    const targets = targetsOf(options, where);
    const at = `${where}.fallback`;
    const substitute = fallback && this.compile(checkOptions(fallback, CALL_OPTIONS, at), at);
    const held = holding && this.pools.get(holding.id);
    if (holding !== undefined && (held === undefined || holding.id === targets[0]?.id))
      throw new ConfigError(`${where}.holding`, holding.id, 'the target of another call that has a pool');
    const owner = group === undefined ? undefined : this.owners.get(group);
    const { id } = targets[0] as NodeRef;
    const count = this.counts.get(id) ?? 0;
    // Signals are named after the label, so each group needs its own.
    const sameName = group === undefined ? 0 : count;
    const call: Call = {
      ...options,
      targets,
      attemptTimeout: parseDuration(options.timeout ?? '1s', `${this.where}.timeout`),
      chance: checkFraction(options.share ?? 1, `${this.where}.share`),
      wants: options.only && callFilter(options.only, `${where}.only`, this.shardIndex),
      chain: isPlain(options) ? undefined : new PolicyChain(options.policies ?? [], `${where}.policies`),
      aside: asideOf(options, `${where}.cached`),
      place: owner?.place ?? this.firstPlace + this.stateful.length,
      label: owner?.label ?? `${labelOf(targets)}${sameName === 0 ? '' : ` #${sameName + 1}`}`,
      nth: 0,
      isRepeat: false,
      suffix: '',
      ownsKey: undefined,
      stage: 0,
      delay: networkDelay === undefined ? undefined : compile(networkDelay, `${where}.networkDelay`),
      connections: this.poolOf(options, where),
      held,
      substitute,
    };
    if (owner === undefined) {
      this.stateful.push(call);
      this.owners.set(group, call);
      this.counts.set(id, count + 1);
    } else if (stateShape(owner) !== stateShape(call))
      throw new ConfigError(`${where}.group`, group, 'a group whose calls have the same policies and cache');
    return call;
  }
}

const stateShape = ({ chain, aside }: Call): string =>
  JSON.stringify([chain?.policies.map(({ name }) => name) ?? [], aside !== undefined]);

/** A pool is a bulkhead with an unbounded queue. */
function poolChain(options: PoolOptions, connectsTo: readonly NodeRef[], where: string): PolicyChain {
  const { size, maxWait = '30s' } = checkOptions(options, POOL_OPTIONS, where);
  const limit = wholeNumber(size, `${where}.size`);
  return new PolicyChain([bulkhead({ name: 'pool', limit, queue: Infinity, maxWait, connectsTo }) as Policy], where);
}

/**
 * Returns the targets of a call.
 * @throws ConfigError if an option is invalid.
 */
function targetsOf(call: DownstreamCall, where: string): readonly NodeRef[] {
  const { target, propagates, routing } = call;
  const targets = Array.isArray(target) ? (target as readonly NodeRef[]) : [target as NodeRef];
  if (targets.length === 0 || targets.some((one) => typeof one?.id !== 'string'))
    throw new ConfigError(`${where}.target`, target, 'a node, or a list of at least one');
  if (propagates !== undefined) oneOf(propagates, PROPAGATIONS, `${where}.propagates`);
  if (call.networkDelay !== undefined && call.retry !== undefined)
    throw new ConfigError(
      `${where}.retry`,
      call.retry,
      'a `retryPolicy` under `policies`, because the call has a `networkDelay`',
    );
  if (typeof call.async === 'string') oneOf(call.async, ['in-order'], `${where}.async`);
  if (call.update !== undefined) oneOf(call.update, UPDATES, `${where}.update`);
  if (routing !== undefined) oneOf(routing, ROUTINGS, `${where}.routing`);
  return targets;
}

/**
 * Creates the cache-aside logic of a call, if it has a cache.
 * @throws ConfigError if an option is invalid.
 */
function asideOf({ cached }: DownstreamCall, where: string): Aside | undefined {
  if (cached === undefined) return undefined;
  return new Aside(checkOptions(cached, ASIDE_OPTIONS, where), where);
}

/** Returns whether a call has one target and needs nothing but a timeout and retries. */
const isPlain = ({
  target,
  policies,
  cancels,
  propagates,
  pool,
  holding,
  networkDelay,
  expects,
  update,
}: DownstreamCall): boolean =>
  !Array.isArray(target) &&
  [policies, cancels, propagates, pool, holding, networkDelay, expects, update].every((option) => option === undefined);
