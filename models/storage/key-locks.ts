/**
 * Locks and conditional writes for the generic requests of a store.
 *
 * A read with `lockFor` locks its key, like SELECT … FOR UPDATE, until the write that names the lock has finished or
 * the time is up. Other locking reads and writes wait in the order of their arrival, and plain reads do not wait.
 * Locks are in memory, so a restart or a failover loses them. The holder's write must therefore be conditional too.
 *
 * Simplification: the store does not notice that a holder has crashed, so its lock lasts until the time is up.
 */
import { hours, reject, type CallError, type Context, type Flow, type Micros } from '../../sim/index.ts';
import { CONFLICT, type ComponentRequest, type ComponentResponse } from '../base/component-request.ts';
import { signalBefore } from '../base/wait-for-signal.ts';

interface KeyLocks {
  /** By key, the ticket of the holder, followed by those of the waiting requests. */
  readonly queues: Map<string, number[]>;
  /** The tickets of the holders that have read, and whose write has not arrived. */
  readonly idle: Set<number>;
  tickets: number;
  waiting: number;
}

export interface LockingState {
  /** Absent until the first locking read. */
  keyLocks?: KeyLocks;
}

type LockContext = Context<Required<LockingState>>;

export type WriteCondition = Pick<ComponentRequest, 'previous' | 'ifUnchanged'>;

/** The longest wait of a write without a lock of its own. */
const MAX_WAIT = hours(1);

export const isConflict = ({ previous, ifUnchanged }: WriteCondition, current: unknown): boolean =>
  ifUnchanged === true && (current ?? null) !== previous;

/** Counts a conflict, and returns its rejection. */
export function conflictOn(key: string, ctx: Pick<Context, 'count'>): CallError {
  ctx.count('update-conflicts');
  return reject(CONFLICT, `${key} has changed since it was read`);
}

/** Serves a request when the lock of its key allows it. Counters: `lock-waits` and `locks-expired`. */
export function withKeyLock<S>(
  request: ComponentRequest,
  serve: () => Flow<ComponentResponse>,
  ctx: Context<S>,
): Flow<ComponentResponse> {
  const hasLocks = (ctx.state as LockingState).keyLocks !== undefined;
  const needsLock = request.op === 'read' ? request.lockFor !== undefined : hasLocks;
  return needsLock ? serveLocked(request, serve, ctx as unknown as LockContext) : serve();
}

function* serveLocked(
  { operation = '', key = operation, lockFor, lock }: ComponentRequest,
  serve: () => Flow<ComponentResponse>,
  ctx: LockContext,
): Flow<ComponentResponse> {
  const deadline = ctx.clock.monotonic + (lockFor ?? MAX_WAIT);
  const ticket = ctx.update((state) => enqueue(state, key, lock));
  let isKept = false;
  try {
    if (!isHolder(key, ticket, ctx)) yield* waitForLock(key, ticket, deadline, ctx);
    const response = yield* serve();
    if (lockFor === undefined) return response;
    isKept = true;
    ctx.narrator?.say(`locks ${key}${ctx.narrator.forSender}`);
    ctx.update(({ keyLocks }) => void keyLocks.idle.add(ticket));
    ctx.spawn(expire(key, ticket, deadline, ctx));
    return { ...response, lock: ticket };
  } finally {
    if (!isKept) release(key, ticket, ctx);
  }
}

/** Returns the ticket of a request, which is `lock` if it still holds that. */
function enqueue(state: LockingState, key: string, lock: number | undefined): number {
  state.keyLocks ??= { queues: new Map(), idle: new Set(), tickets: 0, waiting: 0 };
  const { queues, idle } = state.keyLocks;
  const queue = queues.get(key) ?? [];
  if (lock !== undefined && queue[0] === lock && idle.delete(lock)) return lock;
  const ticket = ++state.keyLocks.tickets;
  queues.set(key, [...queue, ticket]);
  return ticket;
}

const isHolder = (key: string, ticket: number, { state }: LockContext): boolean =>
  state.keyLocks.queues.get(key)?.[0] === ticket;

function* waitForLock(key: string, ticket: number, deadline: Micros, ctx: LockContext): Flow {
  ctx.count('lock-waits');
  ctx.narrator?.say(`waits for the lock on ${key}${ctx.narrator.forSender}`);
  ctx.update(({ keyLocks }) => keyLocks.waiting++);
  try {
    while (!isHolder(key, ticket, ctx))
      if (!(yield* signalBefore(`lock ${ticket} granted`, deadline, ctx)))
        throw reject('lock-timeout', `${key} is locked by another request`);
  } finally {
    ctx.update(({ keyLocks }) => keyLocks.waiting--);
  }
}

function* expire(key: string, ticket: number, deadline: Micros, ctx: LockContext): Flow {
  yield* signalBefore(`lock ${ticket} released`, deadline, ctx);
  if (!ctx.update(({ keyLocks }) => keyLocks.idle.delete(ticket))) return;
  ctx.count('locks-expired');
  ctx.narrator?.say(`releases the expired lock on ${key}`);
  release(key, ticket, ctx);
}

function release(key: string, ticket: number, ctx: LockContext): void {
  const wasHolder = isHolder(key, ticket, ctx);
  const rest = (ctx.state.keyLocks.queues.get(key) ?? []).filter((other) => other !== ticket);
  ctx.update(({ keyLocks: { queues } }) => void (rest.length === 0 ? queues.delete(key) : queues.set(key, rest)));
  ctx.signal(`lock ${ticket} released`);
  if (wasHolder && rest.length > 0) ctx.signal(`lock ${rest[0]} granted`);
}
