/** Generates faults on single nodes: crashes, pauses, slowdowns, disk faults and permanent failures. */
import { ms } from '../../base/time.ts';
import { KEEPS_QUORUM_FROM } from '../core/family.ts';
import {
  bitRot,
  brownOut,
  crash,
  crashLoop,
  destroy,
  diskFull,
  diskSlow,
  failover,
  fsyncFail,
  kill,
  lostWrites,
  noisyNeighbour,
  pause,
  restart,
  rollingRestart,
  slow,
  stall,
  terminate,
  tornWrite,
  wipe,
} from '../constructors/index.ts';
import type { Fault } from '../core/fault.ts';
import { idsOf, randomSubset, pickBySeverity, type GeneratorContext, type FaultGenerator } from './generator.ts';
import type { FaultFamily } from '../core/family.ts';
import type { Window } from './arena.ts';
import type { NemesisNode } from './topology.ts';

/** The share of crashes that end only the process, where peers can notice the difference. */
export const KILL_SHARE = 0.3;

interface Hit extends Window {
  readonly node: string;
}

/** Samples a target node and an interval. If the fault takes the node `down`, the limits must allow that. */
function pickTarget(
  { arena, random, severity }: GeneratorContext,
  family: FaultFamily,
  options: { down: boolean; least?: number },
) {
  const node: NemesisNode = random.pick(arena.targets(family));
  const window = arena.window(random, severity, options.least);
  if (window === undefined || (options.down && !arena.claim([node], window))) return undefined;
  const hit: Hit = { node: node.id, ...window };
  return { node, hit, window };
}

/** Replaces some crashes with a failover. Many are short, so that the old primary returns while clients still use its address. */
export function sometimesFailover({ arena, random, severity }: Omit<GeneratorContext, 'room'>): Fault[] | undefined {
  const services = arena.failoverTargets().filter(({ elects }) => elects !== true);
  if (services.length === 0 || !random.chance(0.4)) return undefined;
  const node = random.pick(services);
  const window = arena.window(random, random.pick([0, severity]));
  if (window === undefined || !arena.claim([node], window)) return undefined;
  return [failover({ ...window, node: node.id, mode: random.pick(['crash', 'terminate', 'pause'] as const) })];
}

export const generateCrash: FaultGenerator = (draw) => {
  const { arena, random } = draw;
  const instead = sometimesFailover(draw);
  if (instead !== undefined) return instead;
  const loops = random.chance(0.25);
  const target = pickTarget(draw, 'crash', { down: true, least: loops ? ms(20) : 1 });
  if (target === undefined) return [];
  const { hit } = target;
  if (target.node.hasProcess === true && random.chance(0.4))
    return random.chance(0.5) ? [kill(hit)] : shutdown(draw, target.node, hit);
  if (!loops) return [target.node.hasStreams === true && random.chance(KILL_SHARE) ? kill(hit) : crash(hit)];
  const every = arena.whole(Math.floor(hit.for / random.between(2, 5)), ms(2));
  return [crashLoop({ ...hit, every, down: arena.whole(Math.floor(every / random.between(2, 4)), ms(1)) })];
};

export const generateShutdown: FaultGenerator = (draw) => {
  const target = pickTarget(draw, 'shutdown', { down: true });
  return target === undefined ? [] : shutdown(draw, target.node, target.hit);
};

/** Generates SIGTERM to a node, or a rolling restart that starts with it and has signalled all nodes by the end of `hit`. */
function shutdown({ arena, random }: GeneratorContext, first: NemesisNode, hit: Hit): Fault[] {
  const others = arena.targets('shutdown').filter((node) => node !== first && node.role === first.role);
  if (others.length === 0 || random.chance(0.5)) return [terminate(hit)];
  const nodes = [first, ...randomSubset(random, others, others.length)];
  const stagger = arena.whole(Math.floor(hit.for / nodes.length), 1);
  // The first node has claimed the whole interval, and the nodes go down one after the other.
  return [rollingRestart({ at: hit.at, nodes: idsOf(nodes), stagger })];
}

export const generatePause: FaultGenerator = (draw) => {
  const target = pickTarget(draw, 'pause', { down: true });
  return target === undefined ? [] : [pause(target.hit)];
};

/** Generates either a pause or a stall. */
export const generatePauseOrStall: FaultGenerator = (draw) => {
  const target = pickTarget(draw, 'pause', { down: true });
  if (target === undefined) return [];
  return [draw.random.chance(0.5) ? pause(target.hit) : stall(target.hit)];
};

export const generateSlow: FaultGenerator = (draw) => {
  const { random, severity } = draw;
  const target = pickTarget(draw, 'slow', { down: false });
  if (target === undefined) return [];
  const factor = pickBySeverity(random, severity, [2, 5, 10, 50]);
  const delay = {
    kind: 'exponential',
    mean: pickBySeverity(random, severity, [ms(1), ms(5), ms(20), ms(100)]),
  } as const;
  // Sometimes add a message delay, because it also affects nodes that do no CPU work.
  return [slow(random.chance(0.5) ? { ...target.hit, factor } : { ...target.hit, factor, delay })];
};

/** Generates either a slow node or a noisy neighbour that affects up to two nodes. */
export const generateSlowHost: FaultGenerator = (draw) => {
  const { arena, random, severity } = draw;
  if (random.chance(0.5)) return generateSlow(draw);
  const window = arena.window(random, severity);
  if (window === undefined) return [];
  const nodes = idsOf(randomSubset(random, arena.targets('slow'), 2));
  return [noisyNeighbour({ ...window, nodes, factor: pickBySeverity(random, severity, [5, 20, 100]) })];
};

const DISK_MODES = ['slow', 'full', 'fsync', 'torn'] as const;

/**
 * Generates a disk fault. A full disk, a failing `fsync` and a torn write count as taking the node down, because a
 * careful node stops after a failed write or sync. The node is therefore restarted when the fault ends. A failing
 * `fsync` may lose data, so it is generated only if a quorum survives without the node. The storage of an async
 * node loses only the writes that it rejects, so it needs no quorum.
 */
export const generateDisk: FaultGenerator = (draw) => {
  const { arena, random, severity, room } = draw;
  const mode = random.pick(DISK_MODES);
  const target = pickTarget(draw, 'disk', { down: mode !== 'slow', least: 4 });
  if (target === undefined) return [];
  const { node, hit, window } = target;
  if (mode === 'slow') return [diskSlow({ ...hit, factor: pickBySeverity(random, severity, [2, 10, 50, 200]) })];
  if (room < 2 || !arena.targets('crash').includes(node)) return [];
  if (mode === 'torn') {
    const { at, ...rest } = arena.within(window, 0.5, 1);
    return [tornWrite(hit), crash({ node: hit.node, at, ...rest })];
  }
  const again = restart({ node: hit.node, at: hit.at + hit.for });
  if (mode === 'full') return [diskFull(hit), again];
  const keepsData = node.isAsync === true || arena.sizeOf(node.role) >= KEEPS_QUORUM_FROM;
  return arena.unrestricted || keepsData ? [fsyncFail(hit), again] : [];
};

/**
 * Generates lost writes or bit rot, followed by a crash where allowed. Lost writes show only after a crash, and bit rot
 * shows at the latest when a restart reads the disk.
 */
export const generateCorruption: FaultGenerator = (draw) => {
  const { arena, random, severity, room } = draw;
  const target = pickTarget(draw, 'corruption', { down: true, least: 4 });
  if (target === undefined) return [];
  const { node, hit, window } = target;
  const impact: Fault = random.chance(0.5)
    ? lostWrites(hit)
    : bitRot({ node: hit.node, at: hit.at, probability: pickBySeverity(random, severity, [0.01, 0.1, 0.5, 1]) });
  if (room < 2 || !arena.targets('crash').includes(node)) return [impact];
  const { at, ...rest } = arena.within(window, 0.5, 1);
  return [impact, crash({ node: hit.node, at, ...rest })];
};

/** Generates either disk corruption or a wiped disk. */
export const generateAmnesia: FaultGenerator = (draw) => {
  if (draw.random.chance(0.5)) return generateCorruption(draw);
  const target = pickTarget(draw, 'corruption', { down: true });
  return target === undefined ? [] : [wipe(target.hit)];
};

/** Generates a permanent failure: a destroyed node, or a crash without a restart. */
export const generatePermanent: FaultGenerator = (draw) => {
  const target = pickTarget(draw, 'permanent', { down: true });
  if (target === undefined) return [];
  const { node, at } = target.hit;
  return [draw.random.chance(0.5) ? destroy({ node, at }) : crash({ node, at })];
};

export const generateBrownOut: FaultGenerator = (draw) => {
  const { random, severity } = draw;
  const target = pickTarget(draw, 'load', { down: false });
  if (target === undefined || target.node.role === 'client') return [];
  const probability = pickBySeverity(random, severity, [0.05, 0.2, 0.5, 0.9]);
  return [brownOut({ ...target.hit, probability, factor: pickBySeverity(random, severity, [1, 2, 5, 10]) })];
};
