/** The moves of the reactive nemesis: faults that are aimed at one step of a node, and at the peer in that step. */
import { ms, s } from '../../base/time.ts';
import {
  clockStep,
  clog,
  connectionClose,
  connectionReset,
  crash,
  duplicate,
  fsyncFail,
  isolate,
  kill,
  loss,
  partition,
  partitionOneWay,
  pause,
  restart,
  tornWrite,
} from '../constructors/index.ts';
import type { Fault } from '../core/fault.ts';
import type { TargetedArena } from './targeted-arena.ts';
import type { FaultFamily } from '../core/family.ts';
import { KILL_SHARE, sometimesFailover } from './generate-nodes.ts';
import { idsOf } from './generator.ts';
import { generatorFor } from './generators.ts';
import type { NemesisProfile } from './profile.ts';
import type { StepKind } from './step-kinds.ts';
import type { NemesisNode } from './topology.ts';

export interface Move {
  /** The family that a profile and the limits must allow. */
  readonly family: FaultFamily;
  /** Whether it needs a profile with `allKinds`, a program, or nodes that use the web's APIs. */
  readonly isExtra?: true;
  /** How often it is chosen, relative to other moves. */
  readonly weight: number;
  /** Returns a factor for the weight after a kind of step. */
  readonly suitability?: (kind: StepKind) => number;
  /** Returns the faults, or none if the step or the limits do not allow them. */
  make(arena: TargetedArena, profile: NemesisProfile): readonly Fault[];
}

function down(arena: TargetedArena, node: NemesisNode | undefined, family: 'crash' | 'pause'): Fault[] {
  if (node === undefined || !arena.mayHit(node, family)) return [];
  const window = arena.window();
  if (!arena.claim([node], window)) return [];
  const mayKill = node.hasProcess === true || node.hasStreams === true || arena.usesWeb;
  const fault = family === 'pause' ? pause : mayKill && arena.random.chance(KILL_SHARE) ? kill : crash;
  // The spread comes last, because V8 is slow to add a field after one.
  return [fault({ node: node.id, ...window })];
}

type Link = { readonly from: string[]; readonly to: string[] };

/** A move on the link to the peer (`out`), or on the link on which its reply comes (`back`). */
const onLink = (
  family: FaultFamily,
  weight: number,
  way: 'out' | 'back',
  make: (link: Link, arena: TargetedArena) => Fault,
): Move => ({
  family,
  weight,
  suitability: ({ sends }) => (sends ? 1.5 : 0.3),
  make(arena) {
    const { node, peer } = arena;
    if (peer === undefined || !arena.mayHit(node, family) || !arena.mayHit(peer, family)) return [];
    const [from, to] = way === 'out' ? [node, peer] : [peer, node];
    return [make({ from: [from.id], to: [to.id] }, arena)];
  },
});

/** Separates some nodes from the others of their role. Clients still reach both sides. */
function apart(arena: TargetedArena, side: readonly NemesisNode[]): Fault[] {
  const others = arena.sameRole('partition').filter((node) => !side.includes(node));
  if (others.length === 0 || !side.every((node) => arena.mayHit(node, 'partition'))) return [];
  return [partition({ groups: [idsOf(side), idsOf(others)], ...arena.window() })];
}

/** The random generator of a family, limited to the step's node and time. */
const generated = (family: FaultFamily, weight: number, applies = (_arena: TargetedArena): boolean => true): Move => ({
  family,
  weight,
  make(arena, profile) {
    if (!applies(arena) || !arena.mayHit(arena.node, family)) return [];
    return generatorFor(family, profile)({ arena: arena, random: arena.random, severity: 1, room: arena.room });
  },
});

/** For programs, some resets are the clean close of one connection. Either end can be its server. */
const reset = onLink('loss', 2, 'out', (link, { at, node, random }) => {
  if (node.hasSockets !== true || random.chance(0.6)) return connectionReset({ at, ...link });
  const ends = [...link.from, ...link.to];
  return connectionClose({ at, from: ends, to: ends });
});

/** The code of an async node has its own path for a write that fails. */
const FAILED_WRITE_SHARE = 0.4;

type Hit = { readonly node: string } & ReturnType<TargetedArena['window']>;

const failedWrite = (hit: Hit): Fault[] => [fsyncFail(hit), restart({ node: hit.node, at: hit.at + hit.for })];

/** A move that takes a node down while it has a write that is not durable. */
const onWrite = (make: (hit: Hit, arena: TargetedArena) => readonly Fault[]): Move => ({
  family: 'disk',
  weight: 4,
  make(arena) {
    const { node, hasUnsynced, room } = arena;
    if (!hasUnsynced || room < 2 || !arena.mayHit(node, 'disk') || !arena.mayHit(node, 'crash')) return [];
    const window = arena.window();
    return arena.claim([node], window) ? make({ node: node.id, ...window }, arena) : [];
  },
});

const CLOCK_STEPS = [ms(100), ms(500), s(2), s(10)] as const;

const MOVES = {
  crash: {
    family: 'crash',
    weight: 4,
    suitability: ({ hasUnsynced }) => (hasUnsynced ? 3 : 1),
    make: (arena) =>
      sometimesFailover({ arena, random: arena.random, severity: 1 }) ?? down(arena, arena.node, 'crash'),
  },
  crashPeer: { family: 'crash', weight: 2, make: (arena) => down(arena, arena.peer, 'crash') },
  pause: { family: 'pause', weight: 2, make: (arena) => down(arena, arena.node, 'pause') },
  isolate: {
    family: 'partition',
    weight: 2,
    make: (arena) =>
      arena.mayHit(arena.node, 'partition') ? [isolate({ node: arena.node.id, ...arena.window() })] : [],
  },
  leaveRole: { family: 'partition', weight: 2, make: (arena) => apart(arena, [arena.node]) },
  leaveWithPeer: {
    family: 'partition',
    weight: 2,
    make: (arena) => (arena.peer?.role === arena.node.role ? apart(arena, [arena.node, arena.peer]) : []),
  },
  cut: onLink('partition', 2, 'out', ({ from, to }, arena) => partitionOneWay({ from, to, ...arena.window() })),
  hold: onLink('clog', 2, 'out', ({ from, to }, arena) => clog({ from, to, ...arena.window() })),
  loseReply: onLink('loss', 1, 'back', (link, arena) => loss({ probability: 1, ...link, ...arena.window() })),
  // A reset is the only way in which a TCP connection loses a response, and it leaves the caller in doubt.
  reset: {
    ...reset,
    isExtra: true,
    suitability: ({ sends, usesTcp }) => (sends ? 1.5 : 0.3) * (usesTcp ? 4 : 1),
    make: (arena, profile) =>
      profile.allKinds === true || arena.node.hasProcess === true || arena.usesWeb ? reset.make(arena, profile) : [],
  },
  // The step's own messages are already in flight, so the duplicates are those that its receiver sends on.
  duplicate: {
    family: 'duplicate',
    weight: 1,
    make(arena) {
      const from = arena.peer ?? arena.node;
      // TCP removes the duplicates of programs.
      if (from.hasProcess === true || !arena.mayHit(from, 'duplicate')) return [];
      return [duplicate({ from: [from.id], to: arena.everyTarget('duplicate'), probability: 1, ...arena.window() })];
    },
  },
  tear: onWrite((hit, { node, random }) =>
    node.isAsync === true && random.chance(FAILED_WRITE_SHARE) ? failedWrite(hit) : [tornWrite(hit), crash(hit)],
  ),
  disk: generated('disk', 2, (arena) => arena.hasUnsynced),
  clockStep: {
    family: 'clock',
    weight: 1,
    make(arena) {
      const { node, random } = arena;
      const by = random.pick(CLOCK_STEPS) * random.pick([1, -1]);
      return arena.mayHit(node, 'clock') ? [clockStep({ node: node.id, by, ...arena.window() })] : [];
    },
  },
  clock: generated('clock', 0.5),
  slow: generated('slow', 0.25),
  shutdown: generated('shutdown', 2),
  corruption: generated('corruption', 2, (arena) => arena.hasUnsynced),
  permanent: generated('permanent', 1),
} as const satisfies Readonly<Record<string, Move>>;

export const CRASH: Move = MOVES.crash;

/** The moves that take the step's own node out of the system, and so start a recovery or an election. */
export const OUTAGE_MOVES: readonly Move[] = [MOVES.crash, MOVES.tear, MOVES.isolate];

/** The moves of dense churn. A cut is listed twice, so that it has twice the weight. */
export const CHURN_MOVES: readonly Move[] = [MOVES.crash, MOVES.cut, MOVES.cut, MOVES.isolate];

/** Fails the call of the step at once, so that the other calls on its link can succeed. */
export const FAIL_CALL: Move = onLink('loss', 1, 'out', (link, { at }) => connectionReset({ at, ...link }));

/** Makes the write of an async node's step reject. */
export const FAIL_WRITE: Move = onWrite((hit, { node }) => (node.isAsync === true ? failedWrite(hit) : []));

/** Returns the moves that a profile allows. */
export const movesOf = ({ families, allKinds = false }: NemesisProfile, usesTcp = false): readonly Move[] =>
  Object.values<Move>(MOVES).filter(
    ({ family, isExtra }) => families.includes(family) && (allKinds || usesTcp || !isExtra),
  );
