/** The life cycle of a node's process on a machine that keeps running: signals, exit and restart. */
import type { Signal } from '../actors/actor.ts';
import { abandonProcess, restart } from './lifecycle.ts';
import type { Node } from './node.ts';
import type { World } from '../world.ts';

/** How often a paused machine is checked for whether its process can start, in µs. */
const PAUSE_POLL = 10_000;

/** Sends a signal that stops the process. Returns false if no process is running. */
export function signal(world: World, node: Node, name: Signal): boolean {
  if ((node.status !== 'up' && node.status !== 'paused') || node.hasExited) return false;
  node.isStopping = true;
  if (name === 'SIGKILL') node.eventLoop?.onKill?.();
  const { process } = node.actor.spec;
  if (process === undefined) exit(world, node, name);
  else {
    world.note(node, `receives ${name}`);
    act(world, node, (state) => process.signal(state, name, node.ctx));
  }
  return true;
}

/** One process as an agent on its machine sees it, without the network. */
export interface ProcessHandle {
  /** Returns `ended` once this process is gone, even if another has replaced it. */
  status(): 'up' | 'paused' | 'ended';
  /** Ends the process even if it is paused. The node's supervisor, if any, restarts it. */
  kill(why: string): void;
}

/** Returns the current process of a node whose actor does not model the machine separately. */
export function processOf(world: World, node: Node): ProcessHandle {
  const { life } = node;
  const status: ProcessHandle['status'] = () =>
    node.life === life && (node.status === 'up' || node.status === 'paused') ? node.status : 'ended';
  return { status, kill: (why) => void world.after(0, { fire: () => status() !== 'ended' && exit(world, node, why) }) };
}

/** Starts a process that has exited, or a machine that is down, after the node's boot time. */
export function restartProcess(world: World, node: Node): void {
  const { process } = node.actor.spec;
  if (node.status === 'crashed') return void restart(world, node);
  // A program that has finished by itself stays finished.
  if (
    process === undefined ||
    !node.hasExited ||
    !(node.isStopping || node.supervisor !== undefined || node.restartsAtOnce?.())
  )
    return;
  const { processes } = node;
  const cause = world.queue.currentCause;
  world.after(node.bootTime, {
    fire: () => {
      if (node.processes !== processes || !node.hasExited || node.isHeld) return;
      // A paused machine starts nothing.
      if (node.status === 'paused') return void world.after(PAUSE_POLL, { fire: () => restartProcess(world, node) });
      world.queue.currentCause = cause;
      node.processStarted();
      world.note(node, 'starts a new process');
      world.steps?.note(node, 'boots', node.role);
      act(world, node, (state) => process.start(state, node.ctx));
    },
  });
}

/**
 * Resets the connections that machines implement themselves, such as the TCP connections of programs, on the matching
 * links in both directions. Returns the number of affected sockets.
 */
export function resetSockets(world: World, applies: (from: Node, to: Node) => boolean): number {
  let count = 0;
  for (const node of world.nodes) {
    node.connections?.closeIdle((caller) => applies(node, caller) || applies(caller, node));
    const { process } = node.actor.spec;
    if (process?.resetConnections === undefined || (node.status !== 'up' && node.status !== 'paused')) continue;
    const isAffected = (name: string): boolean => {
      const peer = world.named(name);
      return peer !== node && (applies(node, peer) || applies(peer, node));
    };
    act(world, node, (state) => void (count += process.resetConnections?.(state, isAffected, node.ctx) ?? 0));
  }
  return count;
}

/** Makes each server close one of the connections that it has accepted on the matching links. Returns their number. */
export function closeSockets(world: World, applies: (client: Node, server: Node) => boolean): number {
  let count = 0;
  for (const node of world.nodes) {
    const { process } = node.actor.spec;
    if (process?.closeConnection === undefined || (node.status !== 'up' && node.status !== 'paused')) continue;
    const isAffected = (client: string): boolean => applies(world.named(client), node);
    act(world, node, (state) => void (process.closeConnection?.(state, isAffected, node.ctx) === true && count++));
  }
  return count;
}

/** Runs a step outside the handling of a message or timer. */
function act(world: World, node: Node, step: (state: unknown) => void): void {
  world.steps?.touch(node);
  const { host } = world.guards;
  if (host === undefined) world.begin(node, step);
  else host.runOn(node, () => world.begin(node, step));
  world.drain();
  world.guards.sharedState.handled(node);
  world.trace?.phase(node, world.queue.currentCause);
  if (node.watched) for (const observer of world.observers) observer.handled(node);
}

/**
 * Exits the process. The machine keeps running, so all writes survive. The process restarts if a signal stopped
 * it, or else when its supervisor, if any, decides. A fault that holds the node down prevents both.
 */
export function exit(world: World, node: Node, why: string): void {
  const { isStopping, processes } = node;
  const { process } = node.actor.spec;
  if (process === undefined) abandonProcess(world, node, why);
  node.hasExited = true;
  const isAtOnce = isStopping || node.restartsAtOnce?.() === true;
  if (!isAtOnce && process?.mayRestart?.(node.state) === false) return;
  const wait = isAtOnce ? 0 : node.supervisor?.exited(world.now);
  if (wait === undefined) return;
  node.awaitsRestart = true;
  world.after(wait, {
    fire: () => node.hasExited && node.processes === processes && !node.isHeld && restartProcess(world, node),
  });
}
