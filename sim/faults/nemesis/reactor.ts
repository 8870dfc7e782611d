/**
 * The reactive nemesis watches a run and injects a fault just after a rare step.
 *
 * A kind of step that the run has seldom shown is likely to get a fault, so a recovery weighs as much as all heartbeats
 * together. The steps that a fault causes are new and attract the next fault, so chains of faults grow within one run.
 */
import type { Micros } from '../../base/time.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { NodeStep } from '../../world/recording/steps.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { targetsOf } from '../core/targets.ts';
import type { LiveFaults } from '../inject/live-faults.ts';
import { TargetedArena, logUniform, mayEnd, type Setting, type Situation } from './targeted-arena.ts';
import { Arena } from './arena.ts';
import { backgroundFaults } from './background.ts';
import { allowsKinds } from './limits.ts';
import { movesOf, type Move } from './moves.ts';
import { StepKinds, weightedIndex, type StepKind } from './step-kinds.ts';
import { drawTactics, type Tactics } from './tactics.ts';
import { addAdmitted, admitted, standingSkew } from './timing.ts';
import type { NemesisNode } from './topology.ts';

/** A kind of step that has occurred more often gets a fault only if it is a turn, or the wanted kind. */
const RARE = 8;
/** The probability that a step ends a fault instead of starting one. */
const HEALS = 0.1;
/** The share of the runs of programs that wait for a rare step, and the number of times that it may have occurred. */
const PATIENT_SHARE = 0.4;
const VERY_RARE = 3;
/** The most kinds of such steps that pass before the fault. A periodic task has several, and each should get its share. */
const MAX_SKIPPED = 3;

/**
 * The period in which only a very rare step gets the first fault. A periodic task of a program, such as a compaction,
 * would never start if early faults kept restarting its timer.
 */
interface Patience {
  readonly from: Micros;
  readonly until: Micros;
  /** The number of very rare kinds of step that pass without a fault, and those that have. */
  readonly skips: number;
  readonly skipped: Set<StepKind>;
}

/** Returns the moves that the profile and the limits allow on at least one node. */
export function possibleMoves({ topology, profile, limits, usesWeb }: Setting): Move[] {
  const arena = new Arena(topology, limits, profile.unrestricted);
  const usesTcp = topology.nodes.some(({ hasProcess }) => hasProcess === true) || usesWeb?.() === true;
  return movesOf(profile, usesTcp).filter(({ family }) => arena.offers(family));
}

export const weightAfter =
  (kind: StepKind) =>
  ({ weight, suitability }: Move): number =>
    weight * (suitability?.(kind) ?? 1);

/** Picks a node with which the step has exchanged a message, preferably a receiver. */
export function pickPeer({ node, actions }: NodeStep, random: RandomStream): Node | undefined {
  const links = actions.filter(({ peer }) => peer !== undefined && peer !== node);
  const outgoing = links.filter(({ verb }) => verb !== 'receives' && verb !== 'resumes');
  return links.length === 0 ? undefined : random.pick(outgoing.length > 0 ? outgoing : links).peer;
}

export const bootingIn = ({ nodes }: World): string[] =>
  nodes.filter((one) => one.status === 'restarting' || (one.hasExited && one.isStopping)).map(({ id }) => id);

export class Reactor {
  /** The latest time of a step after which a fault still fits into the run. */
  readonly until: Micros;
  /** With this many faults, it adds no more. */
  readonly most: number;
  isDone = false;
  private readonly setting: Setting;
  private readonly random: RandomStream;
  private readonly tactics: Tactics;
  private readonly skew: readonly Fault[];
  private readonly kinds = new StepKinds();
  /** The last move after each kind of step. */
  private readonly lastMoves = new Map<StepKind, Move>();
  /** If no step has attracted a fault by `forceFaultAt`, the next step of the `wanted` kind gets one. */
  private forceFaultAt: Micros;
  private wanted: StepKind | undefined;
  /** The target of the last fault. */
  private victim: string | undefined;
  private hasBegun = false;
  private patience: Patience | undefined;

  constructor(setting: Setting, random: RandomStream) {
    const { profile, limits } = setting;
    this.setting = setting;
    this.random = random;
    this.tactics = drawTactics(random, possibleMoves(setting), limits);
    this.skew = standingSkew(setting, new RandomStream(random.seed, `${random.name}/skew`));
    this.most = Math.min(profile.maxFaults + this.skew.length, limits.maxFaults ?? Infinity);
    this.forceFaultAt = this.tactics.from;
    this.until = limits.heal - limits.minDuration - 2;
    if (setting.topology.nodes.some(({ hasSockets }) => hasSockets === true) && random.chance(PATIENT_SHARE)) {
      const after = (share: number): Micros => limits.begin + Math.floor(share * (limits.heal - limits.begin));
      this.patience = {
        from: after(0.2 + 0.3 * random.next()),
        until: after(0.8),
        skips: random.between(0, MAX_SKIPPED),
        skipped: new Set(),
      };
    }
  }

  begin(live: LiveFaults): void {
    for (const fault of this.skew) addAdmitted(fault, live, this.setting);
  }

  step(step: NodeStep, live: LiveFaults): void {
    const { random, tactics } = this;
    const { limits } = this.setting;
    const kind = this.kinds.count(step);
    const { at, node } = step;
    if (this.patience !== undefined && at < this.patience.until)
      return this.awaitRareStep(kind, step, live, this.patience);
    if (at < tactics.from || at > this.until) return;
    if (!this.hasBegun && tactics.hasBackground && this.most > 1)
      this.add(backgroundFaults(this.setting, at + 1, random), step, live);
    this.hasBegun = true;
    if (at >= this.forceFaultAt) {
      this.wanted = this.kinds.pick(random);
      this.forceFaultAt = at + Math.ceil(limits.maxDuration / 16);
      this.isDone = live.faults.length >= this.most && live.faults.every((one) => one.at + (one.for ?? 0) <= at);
    }
    if (kind.isTurn && random.chance(tactics.healChanceAtTurn))
      this.healOne(at, live, (fault) => targetsOf(fault, this.setting.topology.nodes).includes(node.id));
    const lastMove = kind.seen <= RARE ? this.lastMoves.get(kind) : undefined;
    const repeated = lastMove !== undefined && random.chance(tactics.habit) ? lastMove : undefined;
    if (repeated === undefined && !this.isAttracted(kind, step)) return;
    if (!this.act(kind, step, live, repeated)) return;
    this.wanted = undefined;
    this.forceFaultAt = at + logUniform(random, limits.minDuration * 2, Math.floor(limits.maxDuration / 10));
  }

  private awaitRareStep(kind: StepKind, step: NodeStep, live: LiveFaults, patience: Patience): void {
    if (step.at < patience.from || step.at > this.until || kind.seen > VERY_RARE || patience.skipped.has(kind)) return;
    if (patience.skipped.add(kind).size <= patience.skips) return;
    const all = possibleMoves(this.setting);
    // Only the end of its process interrupts a sequence of writes.
    const writes = step.actions.some(({ verb }) => verb === 'writes' || verb === 'syncs');
    const crashes = all.filter(({ family }) => family === 'crash');
    const moves = writes && crashes.length > 0 ? crashes : all;
    if (this.act(kind, step, live, moves[weightedIndex(this.random, moves, weightAfter(kind))]))
      this.patience = undefined;
  }

  private isAttracted(kind: StepKind, { node }: NodeStep): boolean {
    const { random } = this;
    const { injectionRate, focus } = this.tactics;
    const { seen, isTurn, weight } = kind;
    if (kind !== this.wanted) {
      if (!isTurn && seen > RARE) return false;
      const chance = isTurn
        ? Math.min(0.7, 4 * injectionRate) / Math.sqrt(seen)
        : (weight * injectionRate) / (seen * seen);
      if (!random.chance(chance)) return false;
    } else {
      // Nodes whose timers run in lock-step take this step in a fixed order. Each gets the same chance.
      const remaining = kind.tiedBefore - kind.tied + 1;
      if (remaining > 1 && !random.chance(1 / remaining)) return false;
    }
    return this.victim === undefined || this.victim === node.id || !random.chance(focus);
  }

  /** Starts or ends a fault, and returns whether that was possible. */
  private act(kind: StepKind, step: NodeStep, live: LiveFaults, repeated: Move | undefined): boolean {
    const { random } = this;
    if (live.faults.length >= this.most || (repeated === undefined && random.chance(HEALS)))
      return this.healOne(step.at, live);
    const left = repeated === undefined ? [...this.tactics.moves] : [repeated];
    while (left.length > 0) {
      const index = weightedIndex(random, left, weightAfter(kind));
      const [move] = left.splice(index, 1) as [Move];
      if (!this.make(move, kind, step, live)) continue;
      this.lastMoves.set(kind, move);
      return true;
    }
    return false;
  }

  private make(move: Move, kind: StepKind, step: NodeStep, live: LiveFaults): boolean {
    const targeted = new TargetedArena(this.setting, this.situation(kind, step, live.faults));
    const made = move.make(targeted, this.setting.profile);
    if (made.length === 0 || !allowsKinds(this.setting.limits, made)) return false;
    if (made.some((fault) => admitted(fault, live.faults, this.setting) === undefined)) return false;
    if (targeted.displaced !== undefined) live.shorten(targeted.displaced, step.at + 1);
    else if (this.random.chance(this.tactics.healChance)) this.healOne(step.at, live);
    this.add(made, step, live);
    return true;
  }

  private add(faults: readonly Fault[], step: NodeStep, live: LiveFaults): void {
    if (!allowsKinds(this.setting.limits, faults)) return;
    for (const fault of faults) {
      addAdmitted(fault, live, this.setting);
      this.victim = 'node' in fault ? fault.node : step.node.id;
    }
  }

  /** Ends a random active fault among those that match, and returns whether there was one. */
  private healOne(now: Micros, live: LiveFaults, matches = (_fault: Fault): boolean => true): boolean {
    const active = mayEnd(live.faults, now, this.setting.limits).filter(matches);
    if (active.length > 0) live.shorten(this.random.pick(active), now + 1);
    return active.length > 0;
  }

  private situation({ hasUnsynced }: StepKind, step: NodeStep, faults: readonly Fault[]): Situation {
    const { at, node } = step;
    const { random } = this;
    const { nodes } = this.setting.topology;
    const peer = pickPeer(step, random);
    return {
      random,
      now: at,
      node: nodes[node.index] as NemesisNode,
      peer: peer && nodes[peer.index],
      hasUnsynced,
      isLasting: this.tactics.isLasting,
      booting: bootingIn(node.world),
      faults,
      room: this.most - faults.length,
    };
  }
}
