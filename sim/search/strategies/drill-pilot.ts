/**
 * Carries out a drill. It learns the distinct calls while the run shows them, and aims each stage at one that has had the
 * fewest faults. A stage waits for a call, so a client that is stuck gets no further fault that could release it.
 */
import type { Micros } from '../../base/time.ts';
import { splitWrites } from '../../faults/constructors/index.ts';
import type { LiveFaults } from '../../faults/inject/live-faults.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import type { Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { addAdmitted } from '../../faults/nemesis/timing.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Pilot } from '../../run/pilot.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { Action, NodeStep } from '../../world/recording/steps.ts';
import { CALL_MOVES, type CallMove } from './call-moves.ts';
import { CallPoints, HANDSHAKE_TIME, type Point } from './call-points.ts';
import type { Sequence, Stage } from './drills.ts';
import { FILL_TIME, LoadSurge } from './load-surge.ts';
import { outlastingLength } from './outlasting.ts';
import { WriteGaps } from './write-gaps.ts';

/** The move of a stage, and the point for which it has been waiting since `at`. */
interface Choice {
  readonly move: CallMove;
  readonly wanted: Point;
  readonly at: Micros;
}

/** The range of a delayed move's delay. It starts above the delay of a TCP acknowledgement. */
const DELAY = [50_000, 250_000] as const;
/** The longest time for which a stage waits for the call that it has chosen. */
const MAX_PATIENCE: Micros = 2_000_000;
/** The time for which the writes of a program that recovers get no fault. */
const RECOVERY_TIME: Micros = 300_000;

const isPendingWrite = ({ isInTransaction, isRead }: Point): boolean => isInTransaction && !isRead;

const timersAt = ({ client, server }: Point): Micros[] =>
  [client, server].flatMap((node) => node.world.steps?.timersOf(node) ?? []);

export class DrillPilot implements Pilot {
  readonly until: Micros;
  readonly most: number;
  isDone = false;
  private readonly setting: Setting;
  private readonly arena: Arena;
  private readonly random: RandomStream;
  private readonly splits: boolean;
  private readonly focus: number | undefined;
  private focusedLink: string | undefined;
  private readonly stages: Stage[];
  private readonly points: CallPoints;
  private readonly writeGaps = new WriteGaps();
  private readonly surge: LoadSurge;
  private readonly usedGaps = new Set<string>();
  private readonly patience: Micros;
  /** The earliest start of the next stage. */
  private readyAt: Micros;
  /** The time for which a stage waits for a client without routine calls, and the end of that wait. */
  private readonly silence: Micros;
  private deadline: Micros;
  /** Whether calls have begun to repeat, which shows that the programs have finished starting. */
  private isWarm = false;
  private learnedAt: Micros = 0;
  /** The end of the latest fault, and the time of the first write after it. */
  private faultEnd: Micros = -1;
  private writesResumedAt: Micros | undefined;
  private choice: Choice | undefined;
  private previous: Pick<Point, 'client' | 'server'> | undefined;

  constructor(
    setting: Setting,
    { stages, lateness, splits, focus }: Sequence,
    random: RandomStream,
    loadGenerators: readonly string[] = [],
  ) {
    const { topology, limits, profile } = setting;
    this.setting = setting;
    this.arena = new Arena(topology, limits, profile.unrestricted);
    this.random = random;
    this.points = new CallPoints(topology);
    this.surge = new LoadSurge(setting, loadGenerators);
    this.splits = splits;
    this.focus = focus;
    this.stages = [...stages];
    this.most = Math.min(profile.maxFaults, limits.maxFaults ?? Infinity);
    this.until = limits.heal - limits.minDuration - 1;
    const idle = Math.max(
      0.15,
      1 - stages.reduce((sum, { move, share = 0 }) => sum + ('overlaps' in CALL_MOVES[move] ? 0 : share), 0),
    );
    this.patience = Math.min(MAX_PATIENCE, Math.floor((idle * (limits.heal - limits.begin)) / stages.length));
    this.readyAt = limits.begin + this.gap() + Math.floor(lateness * idle * (limits.heal - limits.begin));
    this.silence = Math.ceil((limits.heal - limits.begin) / 12);
    this.deadline = stages[0]?.isEarly ? limits.begin + 3 * this.silence : this.readyAt + this.silence;
  }

  /** Split writes do not hinder a correct program, so they can accompany the stages. */
  begin(live: LiveFaults): void {
    const { limits, profile } = this.setting;
    if (
      !this.splits ||
      this.stages.length >= this.most ||
      !profile.families.includes('loss') ||
      !this.arena.offers('loss')
    )
      return;
    const machines = idsOf(this.arena.targets('loss').filter(({ hasProcess }) => hasProcess === true));
    if (machines.length < 2 || !allowsKinds(limits, [{ kind: 'split-writes' }])) return;
    live.add(splitWrites({ id: 'F1', from: machines, to: machines, at: limits.begin, for: limits.maxDuration }));
  }

  step(step: NodeStep, live: LiveFaults): void {
    const { at, node, actions } = step;
    this.surge.observe(step);
    for (const action of actions) {
      const point = this.observe(at, node, action);
      const [stage] = this.stages;
      if (stage?.isEarly) {
        if (point !== undefined && at >= this.setting.limits.begin)
          this.deadline = Math.min(this.deadline, at + this.random.between(...DELAY));
        continue;
      }
      const writes = stage?.isBetweenWrites && this.writeGaps.observe(node, action);
      if (point === undefined || at < this.readyAt || at > this.until || live.faults.length >= this.most) continue;
      if (stage && writes && !this.usedGaps.has(writes) && this.allows(CALL_MOVES[stage.move], point)) {
        this.usedGaps.add(writes);
        this.inject(CALL_MOVES[stage.move], point, at + 1, live);
      }
      const choice = (this.choice ??= this.chooseNext(at));
      if (choice !== undefined && this.isDue(point, choice, at)) this.inject(choice.move, point, at + 1, live);
    }
    this.isDone = this.stages.length === 0 || live.faults.length >= this.most;
  }

  /** A client that only listens, as to a stream or in a blocking read, may never make another call. */
  idle(next: Micros, live: LiveFaults): boolean {
    const { deadline } = this;
    const count = live.faults.length;
    if (next < deadline || deadline > this.until || count >= this.most) return false;
    this.deadline = next + this.silence;
    const choice = (this.choice ??= this.chooseNext(deadline));
    if (choice !== undefined && (!choice.wanted.isRoutine || this.stages[0]?.isEarly))
      this.inject(choice.move, choice.wanted, deadline, live);
    return live.faults.length > count;
  }

  private observe(at: Micros, node: Node, action: Action): Point | undefined {
    const point = this.points.observe(at, node, action);
    if (point === undefined) return undefined;
    if (point.firstAt === at) this.learnedAt = at;
    if (point.moment === 'write' && at > this.faultEnd) this.writesResumedAt ??= at;
    this.isWarm = this.previous !== undefined || (at - this.learnedAt > HANDSHAKE_TIME && !this.isLoad(point));
    return point;
  }

  /** Returns whether the next stage starts at this point. */
  private isDue(point: Point, { move, wanted, at }: Choice, now: Micros): boolean {
    const { previous, patience, random } = this;
    if (!this.allows(move, point) || (this.isLoad(point) && !this.isLoad(wanted))) return false;
    // The first writes after a fault are its recovery, and another fault would hide a race in it.
    if (
      point.moment === 'write' &&
      this.stages[0]?.follows === undefined &&
      now < (this.writesResumedAt ?? now) + RECOVERY_TIME
    )
      return false;
    if (this.focus !== undefined && point.link !== wanted.link) return false;
    if (point.moment !== wanted.moment && !move.moments.includes(point.moment)) return now >= at + 2 * this.silence;
    if (move.seeksTransaction && isPendingWrite(wanted) && !isPendingWrite(point)) return now >= at + 3 * this.silence;
    const { follows } = this.stages[0] as Stage;
    if (now >= at + (follows === undefined && point.link === wanted.link ? patience : Math.max(patience, this.silence)))
      return true;
    // One update of a file takes several writes, and each should get its share of faults.
    if (point.moment === 'write' && random.chance(0.6)) return false;
    if (follows === 'reconnect' && previous !== undefined)
      return (
        point.client === previous.client &&
        point.server === previous.server &&
        random.chance(point.faults === 0 ? 0.9 : 0.5)
      );
    return point === wanted || this.isNearEnd(now);
  }

  /** Skips the stages that the limits allow on none of the calls so far. */
  private chooseNext(now: Micros): Choice | undefined {
    const { begin, heal } = this.setting.limits;
    if (this.stages[0]?.isBetweenWrites) return undefined;
    const isTooEarly = !this.isWarm && !this.stages[0]?.isEarly && now < begin + (heal - begin) / 5;
    if (this.points.all.size === 0 || isTooEarly) return undefined;
    for (; this.stages.length > 0; this.stages.shift()) {
      const choice = this.choose(now);
      if (choice !== undefined) return choice;
    }
    return undefined;
  }

  private choose(at: Micros): Choice | undefined {
    const own: CallMove = CALL_MOVES[(this.stages[0] as Stage).move];
    // If the limits exclude the move, another fault of the server has a similar effect on the client.
    // A kill is the last resort.
    const similar: CallMove = own.family === 'loss' ? CALL_MOVES.killServer : CALL_MOVES.pauseServer;
    const moves: readonly CallMove[] =
      own.downs === 'client' ? [own, CALL_MOVES.killClient] : [own, similar, CALL_MOVES.killServer];
    for (const move of moves) {
      let points = [...this.points.all.values()].filter((one) => this.allows(move, one));
      if (points.length === 0) continue;
      const prefer = (test: (point: Point) => boolean): void => {
        if (points.some(test)) points = points.filter(test);
      };
      prefer((one) => !this.isLoad(one));
      if (move.seeksTransaction) prefer(isPendingWrite);
      if (this.focus !== undefined) {
        prefer(({ client }) => !client.hasExited);
        const links = [...new Set(points.map(({ link }) => link))];
        this.focusedLink ??= links[this.focus % links.length];
        prefer(({ link }) => link === this.focusedLink);
      }
      // A handshake or a program's start does not come again by itself.
      prefer(({ isRoutine }) => isRoutine);
      prefer(({ lastAt }) => lastAt > at / 3);
      prefer(({ moment }) => move.moments.includes(moment));
      if (move.family === 'delay') prefer(({ link }) => !points.some((one) => one.link === link && one.faults > 0));
      const chosen = this.random.pick([...new Set(points.map(({ link }) => link))]);
      prefer(({ link }) => link === chosen);
      // The lost response to a write leaves the client in doubt.
      if (this.random.chance(0.75)) prefer(({ moment, isRead }) => moment === 'response' && !isRead);
      const fewest = points.reduce((least, { faults }) => Math.min(least, faults), Infinity);
      prefer(({ faults }) => faults === fewest);
      return { move, wanted: this.random.pick(points), at };
    }
    return undefined;
  }

  private inject(move: CallMove, point: Point, from: Micros, live: LiveFaults): void {
    const { begin, heal, minDuration, maxDuration } = this.setting.limits;
    const { client, server } = point;
    const { move: name, share: given = 0, follows, fillsPool, outlasts } = this.stages[0] as Stage;
    const share = 'overlaps' in CALL_MOVES[name] && !move.overlaps ? 0 : given;
    const spike = fillsPool && live.faults.length + 2 < this.most ? this.surge.spike(from) : undefined;
    const delay = move.isDelayed && follows === undefined ? this.random.between(...DELAY) : 0;
    const at = from + (spike?.for === undefined ? delay : spike.for - FILL_TIME);
    const left = heal - at - (this.stages.length > 1 ? 2 * this.silence : 0);
    const timed =
      outlasts && outlastingLength(timersAt(point), outlasts, Math.min(maxDuration, heal - at), this.random);
    // A repetition that is too short for every timer could only release a stuck client.
    if (outlasts && timed === undefined && this.previous !== undefined) {
      this.stages.length = 0;
      this.choice = undefined;
      return;
    }
    const length = Math.min(
      Math.max(minDuration, timed ?? Math.min(fillsPool ? FILL_TIME : Math.floor(share * (heal - begin)), left)),
      maxDuration,
      heal - at,
    );
    if (length < minDuration || (move.downs !== undefined && !this.mayGoDown(point[move.downs]))) return;
    const fault = move.make({ client: client.id, server: server.id, at, length });
    if (!addAdmitted(fault, live, this.setting)) return;
    if (spike !== undefined) live.add({ ...spike, id: `F${live.faults.length + 1}` });
    point.faults++;
    this.faultEnd = at + (move.overlaps ? 0 : (fault.for ?? 0));
    this.writesResumedAt = undefined;
    this.previous = { client, server };
    this.choice = undefined;
    this.stages.shift();
    const [next] = this.stages;
    this.readyAt = this.faultEnd + 1 + (next?.follows === undefined && !this.isNearEnd(at + length) ? this.gap() : 0);
    this.deadline = this.readyAt + this.silence;
    const isAttached = next?.follows === 'end' || next?.follows === 'during';
    if (!isAttached || live.faults.length >= this.most || !this.allows(CALL_MOVES[next.move], point)) return;
    this.inject(
      CALL_MOVES[next.move],
      point,
      next.follows === 'end' ? this.readyAt : at + Math.ceil(0.9 * length),
      live,
    );
  }

  private allows({ family, downs, make }: CallMove, point: Point): boolean {
    const { arena, setting } = this;
    const { client, server } = point;
    if (point.moment === 'write' ? downs === undefined : family === 'disk') return false;
    const targets = arena.targets(family);
    const hit = (downs === undefined ? [client, server] : [point[downs]]).map((node) => this.described(node));
    return (
      setting.profile.families.includes(family) &&
      arena.offers(family) &&
      hit.every(
        (node) =>
          node.hasProcess === true && targets.includes(node) && (downs === undefined || arena.mayBeDown(node.role) > 0),
      ) &&
      (setting.limits.kinds === undefined ||
        allowsKinds(setting.limits, [make({ client: client.id, server: server.id, at: 1, length: 1 })]))
    );
  }

  /** A node of an earlier stage may still be stopping or booting after its fault has ended. */
  private mayGoDown(node: Node): boolean {
    const isDown = (one: Node): boolean => one.status === 'restarting' || one.isStopping;
    const others = node.world.nodes.filter((one) => one !== node && one.role === node.role && isDown(one));
    return others.length < this.arena.mayBeDown(node.role);
  }

  /** Near the end of the time for faults, a stage that waits might never start. */
  private isNearEnd(time: Micros): boolean {
    return time >= this.until - 3 * this.silence;
  }

  private isLoad({ client }: Point): boolean {
    return this.setting.limits.spare.has(client.id);
  }

  private described({ index }: Node): NemesisNode {
    return this.setting.topology.nodes[index] as NemesisNode;
  }

  /** Samples the time in which the programs recover between two stages. */
  private gap(): Micros {
    return Math.floor(this.patience * (0.1 + 0.4 * this.random.next()));
  }
}
