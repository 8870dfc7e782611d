/** Injects faults on single nodes and on groups of nodes. */
import { unreachable } from '../../base/assert.ts';
import type { KeyedRandom } from '../../random/keyed-random.ts';
import { compile, type Sampler } from '../../random/sampler.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Cpu } from '../../world/nodes/cpu.ts';
import type { Node, Slowdown } from '../../world/nodes/node.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';
import type { NodeFault } from '../kinds/node.ts';
import { stopBeforeSending } from './network.ts';
import type { Factors, Outages } from './outages.ts';

export function injectNodeFault(
  fault: NodeFault,
  force: ActiveFault,
  node: Node,
  outages: Outages,
  factors: Factors<Cpu>,
): void {
  switch (fault.kind) {
    case 'crash':
      return crashNode(fault, force, node, outages);
    case 'restart':
      return outages.reboot(node, force.effect);
    case 'wipe':
      return wipeNode(fault, force, node, outages);
    case 'crash-loop':
      return crashInLoop(fault, force, node, outages);
    case 'pause':
      return pauseNode(force, node, outages);
    case 'stall':
      return stallNode(force, node, outages);
    case 'slow':
      return slowNode(fault, force, node, factors);
    case 'destroy':
      return outages.destroy(node, force.effect);
    default:
      return unreachable(fault);
  }
}

function crashNode(fault: FaultOf<'crash'>, force: ActiveFault, node: Node, outages: Outages): void {
  if (fault.for === undefined || fault.restart === false) outages.leave(node, force.effect);
  else holdDown(force, node, outages);
}

/** Takes a node down and erases its disk. */
function wipeNode(fault: FaultOf<'wipe'>, force: ActiveFault, node: Node, outages: Outages): void {
  outages.wipe(node, force.effect);
  if (fault.for === undefined) outages.leave(node, force.effect);
  else holdDown(force, node, outages);
}

/** Holds a node down until the fault ends. */
export function holdDown(force: ActiveFault, node: Node, outages: Outages): void {
  outages.hold(node, force.effect);
  force.atEnd(() => outages.releaseHold(node, force.effect));
}

function crashInLoop(fault: FaultOf<'crash-loop'>, force: ActiveFault, node: Node, outages: Outages): void {
  const down = (): void => {
    outages.hold(node, force.effect, 'reset');
    force.after(fault.down, () => outages.releaseHold(node, force.effect));
    force.after(fault.every, down);
  };
  down();
  force.atEnd(() => outages.releaseHold(node, force.effect));
}

export function pauseNode(force: ActiveFault, node: Node, outages: Outages): void {
  outages.pause(node, force.effect);
  force.atEnd(() => outages.resume(node, force.effect));
}

function stallNode(force: ActiveFault, node: Node, outages: Outages): void {
  let hasStopped = false;
  stopBeforeSending(force, node, () => {
    // The host of a crashed process can still send messages on its behalf, which must not trigger the stall.
    if (hasStopped || (node.status !== 'up' && node.status !== 'paused')) return;
    hasStopped = true;
    outages.pause(node, force.effect);
  });
  force.atEnd(() => outages.resume(node, force.effect));
}

function slowNode(fault: FaultOf<'slow'>, force: ActiveFault, node: Node, factors: Factors<Cpu>): void {
  if (fault.factor !== undefined) slowCpu(fault.factor, force, node, factors);
  if (fault.delay === undefined) return;
  const draws = new Map<Node, KeyedRandom>();
  const drawsFor = (sender: Node): KeyedRandom => {
    return draws.getOrInsertComputed(sender, () => force.draws(sender, node));
  };
  const slowdown: Slowdown = { delay: compile(fault.delay), drawsFor, effect: force.effect };
  force.join(node.sluggish, slowdown);
  node.reconsider();
  force.atEnd(() => node.reconsider());
}

export function slowCpu(factor: number, force: ActiveFault, node: Node, factors: Factors<Cpu>): void {
  const { cpu } = node;
  // Register the effect first, so that slowing down work in progress counts as an effect.
  force.join(cpu.slowEffects, force.effect);
  cpu.slowdown = factors.add(cpu, factor);
  force.atEnd(() => {
    cpu.slowdown = factors.remove(cpu, factor);
  });
}

export function injectCorrelated(
  fault: FaultOf<'correlated'>,
  force: ActiveFault,
  nodes: readonly Node[],
  outages: Outages,
): void {
  const hit = fault.mode === 'crash' ? holdDown : pauseNode;
  for (const [i, node] of nodes.entries()) {
    if (i === 0 || fault.stagger === 0) hit(force, node, outages);
    else force.after(i * fault.stagger, () => hit(force, node, outages));
  }
}

/**
 * Injects random failures and repairs. All nodes start up, and each has its own random stream unless they fail
 * together.
 */
export function injectBreakdowns(
  { mtbf, mttr, together }: FaultOf<'breakdowns'>,
  force: ActiveFault,
  nodes: readonly Node[],
  outages: Outages,
): void {
  const [lives, repairs] = [mtbf, mttr].map((mean) => compile({ kind: 'exponential', mean })) as [Sampler, Sampler];
  const failing = (some: readonly Node[], random: RandomStream): void => {
    const fail = (): void => {
      for (const node of some) outages.hold(node, force.effect);
      force.after(1 + repairs.sample(random), () => {
        for (const node of some) outages.releaseHold(node, force.effect);
        force.after(1 + lives.sample(random), fail);
      });
    };
    force.after(1 + lives.sample(random), fail);
  };
  if (together) failing(nodes, force.stream());
  else for (const node of nodes) failing([node], force.stream(node.id));
  force.atEnd(() => {
    for (const node of nodes) outages.releaseHold(node, force.effect);
  });
}
