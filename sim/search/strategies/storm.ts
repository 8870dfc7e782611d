/**
 * A storm is a pilot that is hostile for the whole run, as the simulators of FoundationDB and TigerBeetle are. Its faults
 * are short, so that the system keeps making progress, and its result is an ordinary schedule.
 *
 * It uses the moves and the arena of the reactive strategy, so the same limits apply.
 */
import type { Micros } from '../../base/time.ts';
import { duplicate, loss, reorder } from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { LiveFaults, OpenList } from '../../faults/inject/live-faults.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { backgroundFaults } from '../../faults/nemesis/background.ts';
import { faultPointFaults } from '../../faults/nemesis/fault-points.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import { CRASH, type Move } from '../../faults/nemesis/moves.ts';
import { bootingIn, pickPeer, possibleMoves, weightAfter } from '../../faults/nemesis/reactor.ts';
import { StepKinds, weightedIndex, type StepKind } from '../../faults/nemesis/step-kinds.ts';
import { mayEnd, TargetedArena, type Setting, type Situation } from '../../faults/nemesis/targeted-arena.ts';
import { addAdmitted, admitted, changingSkew, standingSkew } from '../../faults/nemesis/timing.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Pilot } from '../../run/pilot.ts';
import type { NodeStep } from '../../world/recording/steps.ts';
import type { World } from '../../world/world.ts';
import type { SlowMix } from '../slow/slow-mix.ts';
import { beginSlowWorld, listsMessages } from '../slow/slow-world.ts';
import type { StormMix } from './storm-mix.ts';

/** Everything that determines a storm, except for the seed of its run. */
export interface StormPlan {
  readonly setting: Setting;
  readonly mix: StormMix;
  /** Returns the permanent form of a fault, if the scenario's limits allow one. */
  readonly permanent: (fault: Fault) => Fault | undefined;
}

type Aim = Pick<Situation, 'now' | 'node' | 'peer' | 'hasUnsynced'>;

/** The number of attempts to find a fault that the limits allow. */
const ATTEMPTS = 4;
/** A rule applies about once in this many lengths of a fault. */
const RULE_PERIOD = 2;
/** A partition is this many times as long as other faults, so that it usually lasts until the next one replaces it. */
const PARTITION_FACTOR = 6;

/** Names a kind of step in the same way in every run. */
const nameOf = ({ node, from, actions }: NodeStep, { hasUnsynced }: StepKind): string =>
  [node.role, from, hasUnsynced, ...new Set(actions.map(({ verb, name }) => `${verb} ${name}`))]
    .join()
    .replaceAll(/\d+/g, '#');

export class Storm implements Pilot {
  readonly until: Micros;
  readonly most: number;
  readonly hasOpenLists: boolean;
  isDone = false;
  private readonly plan: StormPlan;
  private readonly random: RandomStream;
  private readonly kinds = new StepKinds();
  private readonly rules = new Map<StepKind, Move | false>();
  /** The number of faults after each kind of step. */
  private readonly hits = new Map<StepKind, number>();
  /** The persistent rule, with the end of its last fault. Until it has applied, `expires` says when to choose another. */
  private persistent: { readonly kind: StepKind; readonly move: Move; busyUntil: Micros; expires: Micros } | undefined;
  private nextChurn: Micros = Infinity;
  private permanentFrom: Micros;
  private readonly hasRules: boolean;
  private readonly isPersistent: boolean;
  private watchSlowWorld: ((step: NodeStep) => void) | undefined;
  /** The number of messages that a slow world has lost or delayed. */
  private listed = 0;
  private readonly skew: readonly Fault[];
  private world!: World;

  constructor(plan: StormPlan, seed: string) {
    const { heal, minDuration } = plan.setting.limits;
    this.plan = plan;
    this.random = new RandomStream(seed, 'storm');
    this.until = heal - minDuration - 2;
    this.hasRules = plan.mix.parts.includes('rules');
    this.isPersistent = plan.mix.parts.includes('persistent');
    this.permanentFrom = plan.mix.permanentFrom;
    const { setting, mix } = plan;
    this.hasOpenLists = mix.slow !== undefined && listsMessages(mix.slow);
    const sample = mix.skew === 'changing' ? changingSkew : standingSkew;
    this.skew = mix.skew === 'none' ? [] : sample(setting, new RandomStream(mix.seed, 'skew'));
    this.most = Math.min(mix.most + this.skew.length, setting.limits.maxFaults ?? Infinity);
  }

  begin(live: LiveFaults, world: World): void {
    const { random } = this;
    const { setting, mix } = this.plan;
    this.world = world;
    if (mix.from > this.until) return;
    if (mix.slow !== undefined) this.slowDown(mix.slow, live);
    // The mix's seed chooses these, so that a second search has the same ones.
    const lasting = new RandomStream(mix.seed, 'lasting');
    this.add(this.skew, live);
    if (mix.hasFaultPoints) for (const fault of faultPointFaults(setting, lasting)) this.add([fault], live);
    for (const family of this.most > 1 ? mix.background : [])
      this.add(backgroundFaults(setting, mix.from, lasting, [family]), live);
    if (mix.parts.includes('churn')) this.nextChurn = mix.from + random.between(0, mix.gap);
    if (mix.network.length > 0) this.degradeNetwork(live);
  }

  idle(next: Micros, live: LiveFaults): boolean {
    if (this.nextChurn >= next) return false;
    const { random } = this;
    const { setting, mix } = this.plan;
    while (this.nextChurn < next && this.nextChurn <= this.until) {
      const now = this.nextChurn;
      this.nextChurn += 3 + random.between(0, 2 * mix.gap);
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const node = random.pick(setting.topology.nodes);
        const other = random.pick(setting.topology.nodes);
        const move = mix.churn[weightedIndex(random, mix.churn, ({ weight }) => weight)] as Move;
        if (this.inject(move, { now, node, peer: other === node ? undefined : other, hasUnsynced: false }, live))
          return true;
      }
    }
    return false;
  }

  step(step: NodeStep, live: LiveFaults): void {
    this.watchSlowWorld?.(step);
    if (!this.hasRules && !this.isPersistent) return;
    if (this.hasRules || step.node.actor.spec.process === undefined) return this.react(step, live);
    // A retry sends the same call in another kind of step, such as after a new handshake. So the rule waits for one action.
    for (const action of step.actions) this.react({ ...step, actions: [action] }, live);
  }

  private react(step: NodeStep, live: LiveFaults): void {
    const kind = this.kinds.count(step);
    if (step.at < this.plan.mix.from || step.at > this.until) return;
    if (this.hasRules) this.applyRule(step, kind, live);
    else this.applyPersistentRule(step, kind, live);
  }

  private slowDown(slow: SlowMix, live: LiveFaults): void {
    const { world, random } = this;
    const { setting, mix } = this.plan;
    const { topology, limits, profile } = setting;
    const length = Math.min(limits.maxDuration, limits.heal - mix.from);
    const from = random.between(mix.from, limits.heal - length);
    const mayCrash = possibleMoves(setting).includes(CRASH);
    this.watchSlowWorld = beginSlowWorld({
      ...slow,
      setting,
      arena: new Arena(topology, limits, profile.unrestricted),
      world,
      seed: mix.seed,
      random,
      from,
      until: from + length,
      add: (fault) => void this.add([fault], live),
      addList: (fault) => this.addList(fault, slow, live),
      crashAfter: ({ at: now, node: { index } }) => {
        const aim = { now, node: topology.nodes[index] as NemesisNode, peer: undefined, hasUnsynced: true };
        if (mayCrash && now >= from && now <= this.until) this.inject(CRASH, aim, live);
      },
    });
  }

  private addList(fault: Fault, { mostMessages }: SlowMix, live: LiveFaults): OpenList | undefined {
    const form = live.faults.length < this.most ? admitted(fault, live.faults, this.plan.setting) : undefined;
    if (form === undefined) return undefined;
    const list = live.addOpenList({ ...form, id: `F${live.faults.length + 1}` });
    return (from, to, index) => {
      const isListed = this.listed < mostMessages && list(from, to, index);
      if (isListed) this.listed++;
      return isListed;
    };
  }

  private degradeNetwork(live: LiveFaults): void {
    const { topology, limits, profile } = this.plan.setting;
    const { network, parts, from } = this.plan.mix;
    const arena = new Arena(topology, limits, profile.unrestricted);
    const length = Math.min(limits.maxDuration, limits.heal - from);
    const at = this.random.between(from, limits.heal - length);
    for (const { kind, probability, delay } of network) {
      const ends = arena.all(kind) ? '*' : idsOf(arena.targets(kind));
      const common = { at, for: length, from: ends, to: ends, probability };
      if (kind !== 'reorder') {
        this.add([{ loss, duplicate }[kind](common)], live);
        continue;
      }
      // The last delayed message must arrive before the time for recovery starts.
      const window = arena.whole(Math.min(delay, Math.floor(length / 2)), 1);
      const sending = Math.min(length, limits.heal - at - window);
      if (sending >= limits.minDuration) this.add([reorder({ ...common, for: sending, window })], live);
    }
    this.isDone ||= parts.length === 1 && this.watchSlowWorld === undefined;
  }

  private applyRule(step: NodeStep, kind: StepKind, live: LiveFaults): void {
    const { seed, moves, length, rules } = this.plan.mix;
    // A frequent kind of step gets no more faults than a rare one.
    if (!this.random.chance(Math.min(1, (1 + step.at / (RULE_PERIOD * length)) / kind.seen))) return;
    const sample = (random: RandomStream, share: number): Move | false =>
      random.chance(share) && (moves[weightedIndex(random, moves, weightAfter(kind))] as Move);
    const share = kind.isAtRisk ? rules.shareAtRisk : rules.share * kind.weight;
    const hits = this.hits.get(kind) ?? 0;
    const move = rules.isFixed
      ? this.rules.getOrInsertComputed(kind, () => sample(new RandomStream(seed, nameOf(step, kind)), share))
      : sample(this.random, share / (1 + hits));
    if (move !== false && this.inject(move, this.aimAt(step, kind), live)) this.hits.set(kind, hits + 1);
  }

  private applyPersistentRule(step: NodeStep, kind: StepKind, live: LiveFaults): void {
    const { moves, gap } = this.plan.mix;
    if (this.persistent === undefined || step.at > this.persistent.expires) {
      // A kind that has not occurred before is rare, and may not come back before the rule expires.
      const wanted = kind.seen === 1 && this.random.chance(0.5) ? kind : this.kinds.pick(this.random);
      const move = moves[weightedIndex(this.random, moves, weightAfter(wanted))] as Move;
      this.persistent = { kind: wanted, move, busyUntil: -1, expires: step.at + 2 * gap };
    }
    const rule = this.persistent;
    if (rule.kind !== kind || step.at <= rule.busyUntil || !this.inject(rule.move, this.aimAt(step, kind), live))
      return;
    const last = live.faults.at(-1) as Fault;
    rule.busyUntil = last.at + (last.for ?? 0);
    rule.expires = Infinity;
  }

  private aimAt(step: NodeStep, { hasUnsynced }: StepKind): Aim {
    const { nodes } = this.plan.setting.topology;
    const peer = pickPeer(step, this.random);
    return { now: step.at, node: nodes[step.node.index] as NemesisNode, peer: peer && nodes[peer.index], hasUnsynced };
  }

  /** Returns whether the limits allowed the move. */
  private inject(move: Move, aim: Aim, live: LiveFaults): boolean {
    if (this.isDone) return false;
    const { random } = this;
    const { setting, mix, permanent } = this.plan;
    const faults = live.faults.filter((fault) => aim.now <= fault.at + (fault.for ?? Infinity));
    const arena = new TargetedArena(setting, {
      now: aim.now,
      node: aim.node,
      peer: aim.peer,
      hasUnsynced: aim.hasUnsynced,
      random,
      faults,
      booting: bootingIn(this.world),
      room: this.most - live.faults.length,
      isLasting: false,
      length: this.sampleLength(move),
    });
    const made = move.make(arena, setting.profile);
    if (made.length === 0 || arena.displaced !== undefined) return false;
    const lasting = aim.now >= this.permanentFrom && made.length === 1 ? permanent(made[0] as Fault) : undefined;
    if (!this.add(lasting === undefined ? made : [lasting], live)) return false;
    if (lasting !== undefined) {
      this.permanentFrom = Infinity;
      this.isDone ||= mix.endsWithPermanent;
    }
    // A new partition replaces the old one, so that some majority can usually make progress.
    if (move.family === 'partition')
      for (const old of mayEnd(faults, aim.now, setting.limits))
        if (old.kind === 'partition' || old.kind === 'isolate') live.shorten(old, aim.now + 1);
    return true;
  }

  private sampleLength({ family }: Move): Micros {
    const { holdsFaults, restartsAtOnce, length } = this.plan.mix;
    if (holdsFaults) return Infinity;
    if (family === 'crash' && restartsAtOnce) return 0;
    return this.random.between(0, 2 * length * (family === 'partition' ? PARTITION_FACTOR : 1));
  }

  private add(faults: readonly Fault[], live: LiveFaults): boolean {
    if (!allowsKinds(this.plan.setting.limits, faults) || live.faults.length + faults.length > this.most) return false;
    const added = faults.filter((fault) => addAdmitted(fault, live, this.plan.setting));
    this.isDone = live.faults.length >= this.most;
    return added.length === faults.length;
  }
}
