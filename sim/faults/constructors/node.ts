/** Faults of nodes: each stops or slows one machine. */
import type { Duration } from '../../base/time.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import type { FaultOf } from '../core/fault.ts';
import type { InstantOnNode, TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

export interface CrashOptions extends TimedOnNode {
  /** False: the node does not restart when `for` is over, but stays down until a `restart`. Default true, when there is a `for`. */
  readonly restart?: boolean;
}

/**
 * Crashes a node: `crash({ node: store, at: '4s', for: '1s' })`.
 *
 * Its state, timers, flows and CPU work are lost. Its disk keeps what was synced; what becomes of other writes is drawn, unless the
 * node's `disk.crashKeeps` says it. What is under way from it still arrives. What reaches it while it is down is lost: callers time
 * out, or over a stream get `reset`.
 *
 * When `for` is over it boots (`bootTime`, 100 ms by default) and recovers from its disk. Without `for` it stays down until a
 * `restart`. Where several faults hold a node down, it restarts when the last of them ends.
 */
export const crash = (fault: CrashOptions): FaultOf<'crash'> => plan('crash', fault);

/**
 * Crashes a node and restarts it at once: it loses what `crash` takes, boots and recovers. It also starts a node that a `crash` without
 * `for` has left down; one that another fault holds down until its end stays down.
 */
export const restart = (fault: InstantOnNode): FaultOf<'restart'> => plan('restart', fault);

/**
 * Crashes a node that comes back with an empty disk, as after a volume that was lost or a machine that was replaced under its old name:
 * `wipe({ node: 'n2', at: '4s', for: '1s' })`. It is a `crash` otherwise. The actor's `recover` finds nothing, as after a crash before its
 * first `fsync`, so what it has promised to others is forgotten: votes, tokens, acknowledged writes.
 */
export const wipe = (fault: TimedOnNode): FaultOf<'wipe'> => plan('wipe', fault);

export interface CrashLoopOptions extends TimedOnNode {
  /** From one crash to the next, at least 1 ms. */
  readonly every: Duration;
  /**
   * How long the node is down each time, at least 1 ms and shorter than `every`. It boots in what is left of `every`: when that is
   * shorter than its `bootTime` (100 ms by default), it does not come up before the end of the fault.
   */
  readonly down: Duration;
}

/**
 * Crashes a node again and again, first at `at`, as a process that fails soon after each start:
 * `crashLoop({ node, at: '2s', for: '5s', every: '1s', down: '200ms' })`. Each is a `crash`; at the end of the fault the node restarts.
 */
export const crashLoop = (fault: CrashLoopOptions): FaultOf<'crash-loop'> => plan('crash-loop', fault);

/**
 * Stops everything on a node, as a long garbage collection or a frozen virtual machine does, and nothing is lost: messages that arrive
 * and timers that fall due wait, and happen in their order when it ends; work in progress is done that much later. Its clocks go on. A
 * crash ends the pause, and what had waited is lost.
 */
export const pause = (fault: TimedOnNode): FaultOf<'pause'> => plan('pause', fault);

/**
 * Stops a node between deciding and sending: `stall({ node: holder, at: '4s', for: '2s' })`. From `at` on the node works until a step
 * sends something to another node. There it stops, as in a `pause`, to the end of the fault; then what that step has sent leaves, late, and
 * the node goes on. So it can write under a lease that has ended since it looked, which no `pause` brings about: a step takes no time.
 *
 * It stops once. What the step does besides sending is done before it stops. A crash ends the stop, and what was not sent is lost.
 */
export const stall = (fault: TimedOnNode): FaultOf<'stall'> => plan('stall', fault);

export interface SlowOptions extends TimedOnNode {
  /** CPU work takes this many times as long, also what is left of the work in progress: 0.001 to 1,000,000. Default 1. */
  readonly factor?: number;
  /**
   * How long each arriving message, answers included, waits before it is handled: a duration or a distribution. It is drawn for each
   * message, so that one may overtake another, also on a stream. Default: none.
   */
  readonly delay?: Distribution;
}

/** Makes a node slow by a `factor`, a `delay`, or both: `slow({ node, at: '5s', for: '10s', factor: 20 })`. */
export const slow = (fault: SlowOptions): FaultOf<'slow'> => plan('slow', fault);

/** Loses a node and its disk for ever: nothing starts it again, and what is sent to it vanishes. The run then owes no recovery. */
export const destroy = (fault: InstantOnNode): FaultOf<'destroy'> => plan('destroy', fault);
