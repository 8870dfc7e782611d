/**
 * Limits on client operations. The shrinker uses them to find out which operations a failure needs.
 *
 * A client that tries to start a withheld operation stops at that point: a flow never continues, and a step ends. No
 * other random values change. A client that runs in a single flow therefore stops permanently, while one that starts a
 * flow per operation loses only those operations.
 *
 * Removing an operation from the middle of a loop takes more. Library clients and async nodes follow a plan
 * (kept-operations.ts). In any other loop, the operation is skipped: it is not recorded, and its calls are rejected without
 * being sent, as the loop must expect under faults anyway.
 */
import type { Micros } from '../../base/time.ts';
import { Digest } from '../../trace/digest.ts';
import type { Choices } from '../../trace/exercise-record.ts';
import { StateDigest } from '../../trace/state-digest.ts';
import { CallError } from '../calls/call-error.ts';
import { ClientPlan, type KeptOperation } from './kept-operations.ts';
import type { Node } from '../nodes/node.ts';

/** Limits on the operations that clients may start. */
export interface OperationLimits {
  /**
   * No operation starts at or after this virtual time.
   * @defaultValue No limit.
   */
  readonly before?: Micros;
  /**
   * The maximum number of operations for each client node, by name, across restarts.
   * @defaultValue No limit.
   */
  readonly perClient?: Readonly<Record<string, number>>;
  /**
   * The only operations that each of these client nodes performs, as the shrinker has listed them.
   * @defaultValue All operations.
   */
  readonly only?: Readonly<Record<string, readonly KeptOperation[]>>;
  /**
   * Whether background jobs are exempt. A withheld job stops its worker, which is a fault and not less load.
   * @defaultValue `false`
   */
  readonly keepsJobs?: boolean;
  /**
   * For an exercise, its only calls, waits, failures and cancellations.
   * @defaultValue They are generated from the seed.
   */
  readonly choices?: Choices;
}

/** Aborts the handler that tried to start a withheld operation. Actors must not catch it. */
export class OperationWithheld extends Error {}

/** The id of a skipped operation. */
export const SKIPPED = -1;

export const skippedError = (): CallError =>
  new CallError('rejected', 'skipped', 'shrinking has removed this operation', true);

/** What the engine knows of a client that follows no plan. */
interface Loop {
  readonly life: number;
  /** The flow that has started the last operation. */
  flow: object | undefined;
  /** The client's clock and draws when the last operation ended. */
  end: Pick<KeptOperation, 'at' | 'draws'>;
  isSkipping: boolean;
}

export class Withholding {
  /** By the name of their node. */
  readonly plans = new Map<string, ClientPlan>();
  /** The entry of a plan to which each recorded operation belongs, by its id. */
  readonly origins = new Map<number, KeptOperation | undefined>();
  /** Set if a skipped operation may have had an effect, so that the run proves nothing. */
  hasLeaked = false;
  readonly limits: OperationLimits;
  private readonly left: Map<string, number>;
  private readonly loops = new Map<Node, Loop>();
  /** The digest of each client's state when a removed operation was rejected, until its next operation completes. */
  private readonly rejected = new Map<Node, string>();
  private readonly reacted = new Set<Node>();

  constructor(limits: OperationLimits) {
    this.limits = limits;
    this.left = new Map(Object.entries(limits.perClient ?? {}));
  }

  /** Returns the plan of a client that follows it by itself. */
  followedBy(node: Node): ClientPlan {
    return Object.assign(this.planOf(node), { isFollowed: true });
  }

  /**
   * Counts an operation that `node` is about to start. Returns false if it is skipped.
   * @throws OperationWithheld if it exceeds a limit.
   */
  admit(node: Node, isJob = false): boolean {
    const { before = Infinity, keepsJobs = false } = this.limits;
    if (isJob && keepsJobs) return true;
    const left = this.left.get(node.id);
    if (node.world.now >= before || left === 0) throw withheld(node);
    if (left !== undefined) this.left.set(node.id, left - 1);
    return isJob || this.planOf(node).isFollowed || this.admitUnplanned(node);
  }

  invoked(node: Node, id: number): void {
    this.origins.set(id, this.plans.get(node.id)?.started.at(-1));
  }

  /** Notes that an operation of `node` fails only because it is removed. */
  rejects(node: Node): void {
    if (!this.rejected.has(node)) this.rejected.set(node, stateDigestOf(node));
  }

  /**
   * Notes that a check reads the state of `node`. A client that has changed it after such a rejection may believe in an
   * operation that never happened, for example because its operations retry and so cannot fail.
   */
  isRead(node: Node): void {
    this.hasLeaked ||= this.hasReacted(node);
  }

  private hasReacted(node: Node): boolean {
    const before = this.rejected.get(node);
    if (before !== undefined && !this.reacted.has(node) && stateDigestOf(node) !== before) this.reacted.add(node);
    return this.reacted.has(node);
  }

  completed(node: Node, id: number, isOk: boolean): void {
    if (id !== SKIPPED && !this.hasReacted(node)) this.rejected.delete(node);
    const loop = this.loopOf(node);
    if (loop === undefined) return;
    const plan = this.planOf(node);
    if (id === SKIPPED) {
      loop.isSkipping = false;
      this.hasLeaked ||= isOk;
      plan.draws = plan.kept?.get(plan.count)?.draws ?? plan.draws;
    }
    loop.end = { at: node.clock.monotonic, draws: plan.draws };
  }

  /** Returns the time after which a call that `node` starts now is rejected, or undefined if it is sent. */
  rejectionDelay(node: Node): Micros | undefined {
    const loop = this.loopOf(node);
    if (loop?.isSkipping !== true || loop.flow !== node.world.runningFlow) return undefined;
    const plan = this.planOf(node);
    // The last skipped operation ends when it did with its calls, so that the next one keeps its time.
    return Math.max(0, (plan.kept?.get(plan.count)?.at ?? 0) - node.clock.monotonic);
  }

  /** Notes that `node` sends a message. */
  sends(node: Node): void {
    this.hasLeaked ||= this.loopOf(node)?.isSkipping === true;
  }

  private loopOf(node: Node): Loop | undefined {
    const loop = this.loops.get(node);
    return loop?.life === node.life ? loop : undefined;
  }

  private planOf({ id }: Node): ClientPlan {
    const { only = {} } = this.limits;
    const plan = this.plans.get(id) ?? new ClientPlan(Object.hasOwn(only, id) ? only[id] : undefined);
    this.plans.set(id, plan);
    return plan;
  }

  /** An operation has a time if the same flow has completed the one before, which shows that the client is a loop. */
  private admitUnplanned(node: Node): boolean {
    const plan = this.planOf(node);
    const n = plan.count++;
    const flow = node.openOperations.sorted().length === 0 ? node.world.runningFlow : undefined;
    const earlier = this.loopOf(node);
    this.hasLeaked ||= earlier?.isSkipping === true;
    const loop: Loop = { life: node.life, flow, end: {}, isSkipping: false };
    this.loops.set(node, loop);
    plan.track(node.random);
    if (plan.kept?.has(n) !== false) {
      plan.start({ n, ...(flow !== undefined && flow === earlier?.flow && earlier.end) });
      return true;
    }
    const isLoop = [...plan.kept.values()].some((one) => one.n > n && one.at !== undefined);
    if (flow === undefined || !isLoop) throw withheld(node);
    loop.isSkipping = true;
    this.rejects(node);
    return false;
  }
}

const withheld = ({ id }: Node): Error => new OperationWithheld(`an operation of ${id} is withheld`);

function stateDigestOf(node: Node): string {
  const digest = new Digest();
  const { guards } = node.world;
  const { isObserving } = guards;
  guards.isObserving = true;
  new StateDigest(digest).foldPlainFields(node.state ?? {});
  guards.isObserving = isObserving;
  return digest.hex();
}
