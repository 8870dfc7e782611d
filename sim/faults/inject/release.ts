/** Injects a bad version into nodes, and removes its effects when they switch to another version. */
import { oneOf } from '../../base/one-of.ts';
import type { Cpu } from '../../world/nodes/cpu.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { ErrorInjection } from '../../world/nodes/release.ts';
import type { FaultOf } from '../core/fault.ts';
import type { ActiveFault } from './active-fault.ts';
import type { Factors, Outages } from './outages.ts';

type BadVersion = FaultOf<'bad-version'>;

interface Shared {
  readonly outages: Outages;
  readonly cpus: Factors<Cpu>;
}

/**
 * Checks that some node can run the fault's version, if any actors declare their versions.
 * @throws ConfigError if none can.
 */
export function checkVersion({ version }: BadVersion, field: string, nodes: readonly Node[]): void {
  const known = [...new Set(nodes.flatMap(({ actor }) => actor.spec.versions ?? []))];
  if (version !== undefined && known.length > 0) oneOf(version, known, `${field}.version`);
}

export function injectBadVersion(fault: BadVersion, force: ActiveFault, nodes: readonly Node[], shared: Shared): void {
  for (const [i, node] of nodes.entries()) {
    const reach = (): void => follow(fault, force, node, shared);
    if (i === 0 || fault.stagger === 0) reach();
    else force.after(i * fault.stagger, reach);
  }
}

/** Applies the fault's effects whenever the node runs the bad version. */
function follow(fault: BadVersion, force: ActiveFault, node: Node, shared: Shared): void {
  const injection: ErrorInjection = {
    probability: fault.errors ?? 0,
    random: force.stream(node.id),
    effect: force.effect,
  };
  let stop: (() => void) | undefined;
  const look = (): void => {
    const isBad = fault.version === undefined || fault.version === node.release.version;
    if (isBad) stop ??= impact(fault, force, node, injection, shared);
    else {
      stop?.();
      stop = undefined;
    }
  };
  force.join(node.release.watchers, look);
  force.atEnd(() => stop?.());
  look();
}

/** Applies the effects of a bad version to a node. Returns a function that removes them. */
function impact(
  fault: BadVersion,
  force: ActiveFault,
  node: Node,
  injection: ErrorInjection,
  shared: Shared,
): () => void {
  const undoing: (() => void)[] = [];
  const { errorInjections } = node.release;
  if (injection.probability > 0) {
    errorInjections.push(injection);
    node.reconsider();
    undoing.push(() => {
      errorInjections.splice(errorInjections.indexOf(injection), 1);
      node.reconsider();
    });
  }
  if (fault.factor !== undefined) undoing.push(slowDown(fault.factor, force, node, shared.cpus));
  if (fault.diesAfter !== undefined) undoing.push(crashRepeatedly(fault.diesAfter, fault.down, force, node, shared));
  return () => {
    for (const undo of undoing) undo();
  };
}

function slowDown(factor: number, { effect }: ActiveFault, { cpu }: Node, cpus: Factors<Cpu>): () => void {
  cpu.slowEffects.push(effect);
  cpu.slowdown = cpus.add(cpu, factor);
  return () => {
    cpu.slowdown = cpus.remove(cpu, factor);
    cpu.slowEffects.splice(cpu.slowEffects.indexOf(effect), 1);
  };
}

function crashRepeatedly(after: number, down: number, force: ActiveFault, node: Node, { outages }: Shared): () => void {
  let isOver = false;
  const die = (): void => {
    if (isOver) return;
    outages.hold(node, force.effect, 'reset');
    force.after(down, start);
  };
  const start = (): void => {
    if (isOver) return;
    outages.releaseHold(node, force.effect);
    force.after(after, die);
  };
  force.after(after, die);
  return () => {
    isOver = true;
    outages.releaseHold(node, force.effect);
  };
}
