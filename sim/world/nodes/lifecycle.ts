/** The node lifecycle: boot, crash, restart, pause, resume, disk wipe and permanent loss. */
import { guarded } from '../../base/guarded.ts';
import { instantText, NEVER } from '../../base/time.ts';
import { giveUpStreamsOf, hangUp } from '../connections/broken-connection.ts';
import { EventKind } from '../event-kind.ts';
import { CallOp } from '../calls/call.ts';
import type { DiskLoss } from '../disk/disk.ts';
import type { Effect } from '../effect.ts';
import { restoreSendOrder } from '../network/held-segments.ts';
import type { Node } from './node.ts';
import { orderHeldEvents } from './resume-order.ts';
import { Silence } from '../connections/silence.ts';
import { loseUnsent, sendUnsent } from '../network/unsent-messages.ts';
import { OperationWithheld } from '../clients/operation-limits.ts';
import type { World } from '../world.ts';

/** Creates the state and runs `start`. `fresh` is true on first boot. Otherwise the state is recovered from disk. */
export function boot(world: World, node: Node, fresh: boolean): void {
  world.guards.probe?.enter(node);
  world.booting = node;
  guarded(
    () => `${node.id} (${node.actor.spec.role}), booting at ${instantText(world.now)},`,
    () => bootUnguarded(world, node, fresh),
    (error) => error instanceof OperationWithheld,
  );
  world.booting = undefined;
}

function bootUnguarded(world: World, node: Node, fresh: boolean): void {
  const { spec } = node.actor;
  const { queue } = world;
  const before = queue.currentCause;

  // Bring the node up.
  node.status = 'up';
  node.processStarted();
  node.reconsider();
  if (world.trace !== undefined) queue.currentCause = world.trace.at('boot', node, spec.role, before);
  world.steps?.note(node, 'boots', spec.role);
  node.silence?.end();
  node.silence = undefined;
  if (world.trace !== undefined) tracePartialCrash(world, node);

  // Create its state, and run its first step.
  const lostState = fresh ? undefined : node.state;
  node.state = !fresh && spec.recover !== undefined ? spec.recover(node.disk, node.ctx) : spec.init(node.ctx);
  if (node.guard !== undefined) world.guards.sharedState.adopt(node);
  world.recorder?.replaced(node, queue.currentCause, lostState);
  const { start } = spec;
  if (start !== undefined) world.begin(node, (state) => start.call(spec, state, node.ctx));
  world.drain();
  world.guards.sharedState.handled(node);
  if (fresh && node.ntp !== undefined) pollNtp(world, node);

  // Notify the observers.
  world.trace?.phase(node, queue.currentCause);
  if (node.watched && !fresh) for (const observer of world.observers) observer.handled(node);
  queue.currentCause = before;
}

/** The note is not in the process's log, because the process cannot know. A program's files have no readable names here. */
function tracePartialCrash({ trace, queue }: World, node: Node): void {
  const { disk } = node.used;
  if (disk?.partialCrash === undefined) return;
  if (node.actor.spec.process === undefined) trace?.at('note', node, disk.partialCrash, queue.currentCause);
  disk.partialCrash = undefined;
}

function pollNtp(world: World, node: Node): void {
  const ntp = node.ntp;
  if (ntp === undefined || node.status === 'gone') return;
  if (node.status !== 'crashed') {
    const settleAfter = ntp.poll();
    if (settleAfter !== undefined && settleAfter < ntp.every) world.after(settleAfter, { fire: () => ntp.settle() });
  }
  world.after(ntp.every, { fire: () => pollNtp(world, node) });
}

/** What the peers of a crashed node notice. A `reset` stands for a failing process, whose machine keeps responding. */
export type CrashSign = 'silence' | 'reset';

/** Crashes a node, which loses all volatile state. Returns false if it was already down. */
export function crash(world: World, node: Node, by?: Effect, sign: CrashSign = 'silence'): boolean {
  if (node.status === 'gone') return false;
  if (sign === 'silence') node.silence ??= new Silence();
  if (node.status !== 'crashed') {
    node.hasExited = false;
    reportPowerLoss(world, node, endProcess(world, node, 'machine'), by);
    return true;
  }
  if (!node.hasExited) return false;
  // The process had already exited, and now the machine is down too. The supervisor must not restart the process.
  node.hasExited = false;
  reportPowerLoss(world, node, node.used.disk?.crash() ?? ALL_LOST, by);
  return true;
}

/** Ends a process whose actor does not model the machine separately. The node is down, but all its writes survive. */
export function abandonProcess(world: World, node: Node, why: string): void {
  world.note(node, `exits: ${why}`);
  reportLoss(world, node, endProcess(world, node, 'process'), undefined);
}

/** Stops everything on a node. Returns the disk's loss, which is nothing if only the process ended. */
function endProcess(world: World, node: Node, down: 'machine' | 'process'): DiskLoss {
  // End the incarnation.
  const wasPaused = node.status === 'paused';
  node.status = 'crashed';
  node.life++;
  node.reconsider();
  world.trace?.at('crash', node, node.actor.spec.role, world.queue.currentCause);

  // Discard what was in its memory.
  world.disarm(node);
  node.used.cpu?.reset();
  node.meters.forget();
  world.logs?.forget(node);
  const { disk } = node.used;
  const loss = down === 'machine' ? disk?.crash() : disk?.abandon();
  node.signals.clear();
  node.resetPools();

  // End its calls, connections and operations.
  for (const flow of node.flows.drop()) {
    const call = flow.end?.caller;
    if (call instanceof CallOp && call.callerNode !== node) hangUp(world, call, node);
  }
  giveUpStreamsOf(world, node);
  loseUnsent(world, node);
  if (wasPaused) releaseHeld(world, node);
  node.pauses = 0;
  node.pauseEffects.length = 0;
  abandonOperations(world, node);

  // Notify the observers.
  world.trace?.phase(node, world.queue.currentCause);
  if (node.watched) for (const observer of world.observers) observer.handled(node);
  return loss ?? ALL_LOST;
}

/** The loss of a node that has no disk, or is destroyed. */
const ALL_LOST: DiskLoss = { lostSince: 0, diskFaults: [] };

function reportLoss(world: World, node: Node, loss: DiskLoss, by: Effect | undefined): void {
  const crashFaults = by?.id === undefined ? [] : [by.id];
  for (const observer of world.observers) observer.crashed?.(node, { ...loss, crashFaults });
}

/** Like `reportLoss`, and also records on the fault that a program lost writes only because it had not synced them. */
function reportPowerLoss(world: World, node: Node, loss: DiskLoss, by: Effect | undefined): void {
  const hasFiles = node.actor.spec.process !== undefined && node.used.disk !== undefined;
  if (by !== undefined && hasFiles && loss.lostSince < NEVER && loss.diskFaults.length === 0)
    (by.lostWritesOn ??= new Set()).add(node.id);
  reportLoss(world, node, loss, by);
}

/** Completes the open operations of a crashed client as `info`, because it never learns their outcome. */
function abandonOperations(world: World, node: Node): void {
  for (const id of node.openOperations.sorted()) world.complete(node, id, 'info', 'client crashed', undefined);
}

/** Restarts a node after its boot time. Returns false if it is not crashed. */
export function restart(world: World, node: Node): boolean {
  if (node.status !== 'crashed') return false;
  node.hasExited = false;
  node.status = 'restarting';
  world.trace?.at('restart', node, node.actor.spec.role, world.queue.currentCause);
  world.trace?.phase(node, world.queue.currentCause);
  const { life } = node;
  const cause = world.queue.currentCause;
  world.after(node.bootTime, {
    fire: () => {
      if (node.life !== life || node.status !== 'restarting') return;
      node.assertInvariants();
      world.queue.currentCause = cause;
      boot(world, node, false);
    },
  });
  return true;
}

/** Suspends a node until `resume`. Pauses nest. Returns false if the node was not running. */
export function pause(world: World, node: Node, effect: Effect): boolean {
  if (node.status !== 'up' && node.status !== 'paused') return false;
  node.pauseEffects.push(effect);
  node.pauses++;
  if (node.status === 'paused') return true;
  node.status = 'paused';
  node.pausedAt = world.now;
  node.reconsider();
  world.trace?.at('pause', node, node.actor.spec.role, world.queue.currentCause);
  return true;
}

/** Ends one pause. After the last one, the node resumes and handles all held events. */
export function resume(world: World, node: Node, effect?: Effect): void {
  if (effect !== undefined) {
    const at = node.pauseEffects.indexOf(effect);
    if (at < 0) return;
    node.pauseEffects.splice(at, 1);
  }
  if (node.status !== 'paused') return;
  node.pauses--;
  if (node.pauses > 0) return;
  node.status = 'up';
  node.reconsider();
  node.pausedTotal += world.now - node.pausedAt;
  const detail = orderHeldEvents(node, effect) ? 'timers first' : undefined;
  world.trace?.at('resume', node, node.actor.spec.role, world.queue.currentCause, detail);
  sendUnsent(world, node);
  const senders = node.held.filter(({ kind }) => kind <= EventKind.response).map(({ b }) => b);
  releaseHeld(world, node);
  restoreSendOrder(node, senders);
}

function releaseHeld(world: World, node: Node): void {
  const { queue } = world;
  const before = queue.currentCause;
  const held = node.held;
  node.held = [];
  for (const event of held) {
    queue.currentCause = event.cause;
    // A crash discards held timers and wake-ups.
    if (node.status === 'crashed' && event.kind >= EventKind.timer) continue;
    const handle = queue.push(world.now, event.kind, node.index, event.a, event.b, event.c, event.payload);
    if (event.kind === EventKind.timer) world.timers.set(event.b, handle);
  }
  queue.currentCause = before;
}

/** Destroys a node and its disk permanently. Returns false if it was already destroyed. */
export function destroy(world: World, node: Node, by?: Effect): boolean {
  if (node.status === 'gone') return false;
  crash(world, node, by);
  node.status = 'gone';
  node.used.disk?.wipe();
  node.reconsider();
  world.trace?.at('gone', node, node.actor.spec.role, world.queue.currentCause);
  world.trace?.phase(node, world.queue.currentCause);
  reportLoss(world, node, ALL_LOST, by);
  return true;
}

/** Crashes the node, unless it is already down, and erases its disk. Returns false if there was nothing to lose. */
export function wipe(world: World, node: Node, by?: Effect): boolean {
  if (node.status === 'gone') return false;
  // A node that is still booting has not read its disk yet.
  const hasCrashed = crash(world, node, by);
  const { disk } = node.used;
  if (disk === undefined || disk.isEmpty) return hasCrashed;
  disk.wipe();
  reportLoss(world, node, { lostSince: 0, diskFaults: by?.id === undefined ? [] : [by.id] }, by);
  return true;
}
