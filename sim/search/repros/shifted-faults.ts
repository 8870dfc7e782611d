/**
 * A pilot that injects the faults of a repro at other times and steps.
 *
 * The starts and ends of the faults keep their order, so no faults overlap that did not before. Each waits for the previous
 * one, and then for about as long as in the repro, or for the kind of step that it followed there.
 */
import { ms, type Micros } from '../../base/time.ts';
import { verbOf } from '../../faults/core/fault-step.ts';
import { parseFault, type Fault } from '../../faults/core/fault.ts';
import { healedAt, targetsOf, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { LiveFaults } from '../../faults/inject/live-faults.ts';
import { matcherOf } from '../../faults/inject/step-match.ts';
import type { FaultStep } from '../../faults/kinds/step.ts';
import { logUniform, type Setting } from '../../faults/nemesis/targeted-arena.ts';
import { fitted } from '../../faults/nemesis/timing-bounds.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Pilot } from '../../run/pilot.ts';
import type { NodeStep } from '../../world/recording/steps.ts';
import { endOf, mayBeTargeted } from '../shrinking/anchors.ts';
import { NodeExchange } from './node-exchange.ts';

export interface SavedFaults {
  readonly faults: FaultSchedule;
  /** Those that started or ended at a step, stated by it. */
  readonly steps: FaultSchedule;
  /** Whether they only move as a whole. Longer faults would miss an SLO that these meet. */
  readonly isRigid: boolean;
  /** The limits of the scenario, in a run of the repro's length. */
  readonly setting: Setting;
}

/** The start or the end of a fault in the repro. */
interface Edge {
  readonly fault: Fault;
  readonly isEnd: boolean;
  readonly at: Micros;
}

/** The next edge occurs at an accepted step after `from`, or else at `due`. */
interface Wait {
  readonly from: Micros;
  readonly due: Micros;
  readonly accepts?: (step: NodeStep) => boolean;
}

/** Shrinking has made each interval as short as it can be, so most factors lengthen it. */
const FACTORS = [0.8, 1, 1, 1.1, 1.25, 1.5, 2];
/** Edges that are this close have followed the same step. */
const TOGETHER: Micros = 2;

const edgesOf = (fault: Fault): Edge[] => [
  { fault, isEnd: false, at: fault.at },
  ...(fault.for === undefined ? [] : [{ fault, isEnd: true, at: fault.at + fault.for }]),
];

/** Returns for how long a fault acts after its last edge, as delayed messages and a rolling restart do. */
const tailOf = (fault: Fault): Micros =>
  fault.kind === 'reorder'
    ? fault.window
    : Math.max(0, (healedAt([fault], Infinity) ?? 0) - (endOf(fault) ?? fault.at));

export class ShiftedFaults implements Pilot {
  readonly until: Micros;
  /** Any fault may still end early, so no number of them makes the schedule final. */
  readonly most = Infinity;
  private readonly saved: SavedFaults;
  private readonly random: RandomStream;
  private readonly edges: Edge[];
  private readonly nodes: NodeExchange;
  private readonly factor: number;
  private wait: Wait;

  constructor(saved: SavedFaults, random: RandomStream) {
    const { faults, setting, isRigid } = saved;
    this.saved = saved;
    this.random = random;
    this.edges = faults.flatMap(edgesOf).sort((a, b) => a.at - b.at);
    this.nodes = new NodeExchange(faults, setting);
    this.factor = isRigid ? 1 : random.pick(FACTORS);
    const { at: first } = this.edges[0] as Edge;
    const { at: last } = this.edges.at(-1) as Edge;
    this.until = Math.max(setting.limits.heal, last);
    const earliest = Math.min(setting.limits.begin, first);
    const latest = Math.max(earliest, this.until - Math.ceil((last - first) * this.factor));
    const shifted = first + random.pick([-1, 1]) * logUniform(random, ms(1), this.until);
    const start = shifted >= earliest && shifted <= latest ? shifted : random.between(earliest, latest);
    this.wait = this.waitFor(earliest, start, Math.floor(this.until / 2));
  }

  get isDone(): boolean {
    return this.edges.length === 0;
  }

  step(step: NodeStep, live: LiveFaults): void {
    if (!this.isDone && step.at >= this.wait.from && this.wait.accepts?.(step) === true) this.pass(step.at + 1, live);
  }

  idle(next: Micros, live: LiveFaults): boolean {
    if (this.isDone || this.wait.due > next) return false;
    this.pass(this.wait.due, live);
    return true;
  }

  /** Lets the next edge occur at `at`, and plans the one after it. */
  private pass(at: Micros, live: LiveFaults): void {
    const { random, saved } = this;
    const edge = this.edges.shift() as Edge;
    const active = live.faults.find(({ id }) => id === edge.fault.id);
    if (!edge.isEnd) this.start(edge.fault, at, live);
    else if (active !== undefined && at < (endOf(active) as Micros)) live.shorten(active, at);
    const [next] = this.edges;
    if (next === undefined) return;
    if (next.at - edge.at <= TOGETHER) {
      this.wait = { from: at, due: at + next.at - edge.at };
      return;
    }
    const factor = saved.isRigid || random.chance(0.5) ? this.factor : random.pick(FACTORS);
    const gap = Math.round((next.at - edge.at) * factor);
    this.wait = this.waitFor(at + 1, at + gap, Math.max(2 * gap, Math.floor(this.until / 10)));
  }

  /** The fault gets the longest length that the limits allow, and its end edge shortens it. */
  private start(fault: Fault, at: Micros, live: LiveFaults): void {
    const { heal, maxDuration } = this.saved.setting.limits;
    const room = Math.max(heal - tailOf(fault), endOf(fault) ?? fault.at) - at;
    if (room < 1) return;
    const { messages, ...fields } = this.nodes.apply(fault) as Fault & { readonly messages?: unknown };
    const shifted = {
      ...fields,
      at,
      ...(fault.for !== undefined && { for: Math.min(room, Math.max(maxDuration, fault.for)) }),
      // Messages have other numbers in another run.
      ...(messages !== undefined && { probability: this.random.pick([0.25, 0.5, 1]) }),
    };
    const bounded = fitted(parseFault(shifted, fault.id), live.faults, this.saved.setting.limits.timing);
    if (bounded !== undefined) live.add(bounded);
  }

  /** Plans the next edge for about the time `due`. It waits up to `patience` longer for its step. */
  private waitFor(earliest: Micros, due: Micros, patience: Micros): Wait {
    const { random, saved } = this;
    const { fault, isEnd } = this.edges[0] as Edge;
    const stated = saved.steps.find(({ id }) => id === fault.id);
    const wanted = isEnd ? stated?.until : stated?.after;
    if (saved.isRigid || random.chance(0.1)) return { from: due, due };
    if (wanted !== undefined && random.chance(0.9)) {
      const from =
        wanted.nth === undefined && random.chance(0.8) ? earliest : due - logUniform(random, 1, due - earliest);
      return { from: Math.max(earliest, from), due: due + patience, accepts: this.matcherFor(wanted) };
    }
    if (isEnd || !mayBeTargeted(fault.at)) return { from: due, due };
    // The step is unknown, or may have another name by now. Any step that involves a target can be the right one.
    const targets = targetsOf(this.nodes.apply(fault));
    const accepts = ({ node, actions }: NodeStep): boolean =>
      [node, ...actions.map(({ peer }) => peer)].some((one) => targets.includes(one?.id ?? '')) && random.chance(0.3);
    return { from: due, due: due + patience, accepts };
  }

  /** Matches the step on any nodes that can take the places of the saved ones. */
  private matcherFor(wanted: FaultStep): (step: NodeStep) => boolean {
    const verb = verbOf(wanted);
    const match = matcherOf({ [verb]: wanted[verb] });
    const binds = (saved: FaultStep['node'], actual = ''): boolean =>
      typeof saved !== 'string' || this.nodes.bind(saved, actual);
    return (step) =>
      step.actions.some(
        (action) =>
          match({ ...step, actions: [action] }) !== undefined &&
          binds(wanted.node, step.node.id) &&
          binds(wanted.peer, action.peer?.id),
      );
  }
}
