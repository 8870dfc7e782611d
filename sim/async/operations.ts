/** Records the operations of one incarnation in the history. */
import type { Invocation } from '../history/history.ts';
import { SleepOp } from '../world/calls/call.ts';
import { CallError } from '../world/calls/call-error.ts';
import { OperationWithheld } from '../world/clients/operation-limits.ts';
import { removedOperation } from './errors.ts';
import { hangsOf, type Hangs } from './hangs.ts';
import type { NodeLoop } from './node-loop.ts';
import { copyObserved, isPromise } from './payloads.ts';
import { NEVER_SETTLES } from './storage.ts';

/** A check would see an operation without its argument, and report a violation or miss one. */
function checkInvocation(loop: NodeLoop, invocation: Invocation): void {
  const { input, longPoll = false } = invocation;
  if (typeof longPoll !== 'boolean') loop.reject('node.operation expects longPoll to be true or false');
  if (isPromise(input))
    loop.reject('the input of node.operation is a promise, whose value would be lost: await it first');
}

export class Operations {
  private readonly loop: NodeLoop;
  private readonly hangs: Hangs;
  /** Checks expect the operations of one client to be sequential, so concurrent ones get further sessions. */
  private readonly busySessions = new Set<number>();

  constructor(loop: NodeLoop) {
    this.loop = loop;
    this.hangs = hangsOf(loop.node.world);
  }

  async run<T>(invocation: Invocation, work: () => T | PromiseLike<T>): Promise<T> {
    const { loop, hangs, busySessions } = this;
    const { node } = loop;
    if (typeof invocation?.f !== 'string' || typeof work !== 'function')
      loop.reject("node.operation expects an invocation and a function, as in ({ f: 'read', key: 'x' }, () => …)");
    checkInvocation(loop, invocation);
    if (!loop.admits('invokes', invocation)) return NEVER_SETTLES();
    const plan = invocation.essential || invocation.background ? undefined : node.world.withholding?.followedBy(node);
    if (plan !== undefined) {
      const n = plan.count++;
      if (plan.isOver(n)) return NEVER_SETTLES();
      if (plan.kept?.has(n) === false) {
        node.world.withholding?.rejects(node);
        throw removedOperation();
      }
      const wait = (plan.kept?.get(n)?.at ?? 0) - node.clock.monotonic;
      if (wait > 0) await loop.wait(new SleepOp(wait));
      plan.start({ n, at: node.clock.monotonic });
    }
    let session = 1;
    while (busySessions.has(session)) session++;
    let id: number;
    try {
      id = node.world.invoke(node, copyObserved(loop, invocation), session === 1 ? undefined : String(session));
    } catch (error) {
      // The shrinker has removed the operation, so its client stops here.
      if (error instanceof OperationWithheld) return NEVER_SETTLES();
      throw error;
    }
    busySessions.add(session);
    const { effects } = loop;
    const hadNoEffect = loop.web?.watchEffects();
    if (!invocation.longPoll) hangs.begin(node, id);
    try {
      const output = await work();
      if (loop.admits('completes', output)) node.world.complete(node, id, 'ok', copyObserved(loop, output), undefined);
      return output;
    } catch (error) {
      // A full disk rejects one write, and says nothing about the other effects of the work.
      const hasOtherEffects = error instanceof CallError && error.kind === 'disk' && loop.effects > effects + 1;
      const isDefinite =
        error instanceof CallError
          ? error.definite && !hasOtherEffects
          : loop.effects === effects && hadNoEffect?.(error);
      const outcome = isDefinite ? 'fail' : 'info';
      if (loop.admits('fails'))
        node.world.complete(node, id, outcome, error instanceof CallError ? error.code : String(error), undefined);
      throw error;
    } finally {
      busySessions.delete(session);
      hangs.end(id);
    }
  }
}
