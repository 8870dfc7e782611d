/** Finds the steps right after which the faults of a trial start and end, and states the faults by those steps. */
import { ms, type Micros } from '../../base/time.ts';
import { NODE, PEER } from '../../faults/core/fault-step.ts';
import { parseFault, type Fault } from '../../faults/core/fault.ts';
import { schedule, targetsOf, type FaultSchedule } from '../../faults/core/schedule.ts';
import { matcherOf, renamedTargets } from '../../faults/inject/step-match.ts';
import type { FaultStep } from '../../faults/kinds/step.ts';
import { pilotRun } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { NodeStep } from '../../world/recording/steps.ts';
import { StepNames, type Anchor } from './step-names.ts';
import { optionsOf, type Trial } from '../trials/trial.ts';

/**
 * How closely a stated fault follows the observed run. `exact` names the nodes and counts their steps, `role` counts the
 * steps of all nodes of the role, and `first` takes the first such step. `cause` is like `role`, but starts a fixed time
 * after the rarest of the node's last steps.
 */
export type Form = 'exact' | 'role' | 'cause' | 'first';

/** The reactive nemesis starts and ends faults at most this long after a step. */
const TIGHT: Micros = 2;
/** A fault counts as right after a step up to this long after it. */
const NEAR: Micros = ms(1);

/** Random faults start at whole milliseconds, and so do those that shrinking has rounded. */
export const mayBeTargeted = (at: Micros): boolean => at % ms(1) !== 0;

export const endOf = ({ at, for: length }: Fault): Micros | undefined =>
  length === undefined ? undefined : at + length;

/** The steps of one trial, up to the end of its last fault. Creating it takes one run. */
export class Anchors {
  /** The ids of the faults whose node had unsynced writes when they started. */
  readonly unsynced = new Set<string>();
  private readonly steps: NodeStep[] = [];
  private readonly faults: FaultSchedule;
  private nodes: readonly Node[] = [];
  private readonly names = new StepNames();

  constructor(scenario: Scenario, trial: Trial) {
    const faults = (this.faults = schedule(trial.faults));
    pilotRun(scenario, optionsOf(trial), {
      until: Math.max(0, ...faults.map((fault) => endOf(fault) ?? fault.at)),
      begin: (live, world) => {
        this.nodes = world.nodes;
        for (const fault of faults) live.add(fault);
      },
      step: (step) => {
        this.steps.push(step);
        this.names.add(step);
      },
      beforeFault: (world) => {
        for (const fault of faults) {
          if (fault.at === world.now && 'node' in fault && (world.named(fault.node).used.disk?.unsynced ?? 0) > 0)
            this.unsynced.add(fault.id);
        }
      },
    });
  }

  targetsOf(fault: Fault): readonly string[] {
    return targetsOf(fault, this.nodes);
  }

  /** Returns the last step of a target, or with a target, right before the fault's start. */
  start(fault: Fault): Anchor | undefined {
    const targets = this.targetsOf(fault);
    const isTarget = (node: Node | undefined): boolean => node !== undefined && targets.includes(node.id);
    const near = this.before(fault.at, NEAR);
    const step =
      near.findLast(({ at, node }) => isTarget(node) && at >= fault.at - TIGHT) ??
      near.findLast(({ node, actions }) => isTarget(node) || actions.some(({ peer }) => isTarget(peer)));
    if (step === undefined) return undefined;
    // A fault on many nodes is not about the one that happens to be the peer.
    const isAboutPeer = !isTarget(step.node) || targets.length === 2;
    const withTarget = step.actions.filter(({ peer }) => isAboutPeer && peer !== step.node && isTarget(peer));
    return this.names.rarest(step, withTarget.length > 0 ? withTarget : step.actions);
  }

  /** Returns the step of any node right after which the fault ends. */
  end(fault: Fault): Anchor | undefined {
    const step = this.before(endOf(fault) ?? 0, 1).at(-1);
    return step === undefined || step.at <= fault.at ? undefined : this.names.rarest(step, step.actions);
  }

  /**
   * States `faults`, which are derived from the observed ones, by steps. A start or an end that has been moved keeps its
   * instant, as does a start that `follows` rejects. Steps count from the previous start or end of a fault, or else from `earliest`.
   */
  stated(
    faults: FaultSchedule,
    form: Form,
    earliest: Micros,
    follows = (fault: Fault): boolean => mayBeTargeted(fault.at),
  ): Fault[] {
    const observed = this.faults.filter(({ id }) => faults.some((fault) => fault.id === id));
    const stepOf = (anchor: Anchor, at: Micros): FaultStep => this.stepOf(anchor, at, form, observed, earliest);
    return faults.map((fault) => {
      const old = observed.find(({ id }) => id === fault.id) as Fault;
      const last = fault.at === old.at && follows(old) ? this.start(old) : undefined;
      const start = last && form === 'cause' ? this.causeOf(last) : last;
      const end = endOf(fault) === endOf(old) ? this.end(old) : undefined;
      const fields = {
        ...(start === undefined || form === 'exact' ? fault : this.byRole(fault, start)),
        ...(start && { at: undefined, after: stepOf(start, old.at) }),
        ...(end && { for: undefined, until: stepOf(end, endOf(old) as Micros) }),
      };
      return parseFault(fields, fault.id);
    });
  }

  private before(at: Micros, within: Micros): readonly NodeStep[] {
    return this.steps.filter((step) => step.at < at && step.at >= at - within);
  }

  /** Returns a recent step of the same node that is much rarer, such as the message whose handling syncs a busy log. */
  private causeOf(last: Anchor): Anchor {
    const count = (anchor: Anchor): number => this.names.count(anchor);
    const [rarest] = this.before(last.step.at, NEAR)
      .filter(({ node }) => node === last.step.node)
      .map((step) => this.names.rarest(step, step.actions))
      .sort((a, b) => count(a) - count(b));
    return rarest !== undefined && 4 * count(rarest) <= count(last) ? rarest : last;
  }

  private stepOf({ step, action }: Anchor, at: Micros, form: Form, faults: FaultSchedule, earliest: Micros): FaultStep {
    const edges = faults.flatMap((fault) => [
      { since: `${fault.id} starts`, at: fault.at },
      { since: `${fault.id} ends`, at: endOf(fault) ?? Infinity },
    ]);
    const first = Math.min(earliest, step.at);
    const from = edges.filter((edge) => edge.at <= step.at).sort((a, b) => b.at - a.at)[0] ?? {
      since: first,
      at: first,
    };
    const { node } = step;
    const wanted: FaultStep = {
      ...(form === 'exact' || this.isSole(node) ? { node: node.id } : { role: node.role }),
      [action.verb]: action.name,
      ...(form === 'exact' && action.peer !== undefined && { peer: action.peer.id }),
    };
    const match = matcherOf(wanted);
    const counted = form === 'first' ? [] : this.steps.slice(0, this.steps.indexOf(step));
    const nth = 1 + counted.filter((one) => one.at >= from.at && match(one) !== undefined).length;
    // A fault that waited for another one to end must still do so.
    const delay =
      form === 'exact' || form === 'cause' || edges.some((edge) => edge.at > step.at && edge.at < at)
        ? at - step.at
        : 1;
    return {
      ...wanted,
      ...(nth > 1 && { nth }),
      ...(from.since !== 0 && { since: from.since }),
      ...(delay > 1 && { delay }),
    };
  }

  private isSole(node: Node): boolean {
    return this.nodes.every((other) => other === node || other.role !== node.role);
  }

  /** Replaces the step's node and peer by `$node` and `$peer`. In a partition, their own names join the other side. */
  private byRole(fault: Fault, { step: { node }, action: { peer } }: Anchor): Record<string, unknown> {
    const rename = (name: string): string => {
      if (name === node.id && !this.isSole(node)) return NODE;
      return name === peer?.id && !this.isSole(peer) ? PEER : name;
    };
    const fields = renamedTargets(fault, rename);
    if (!('groups' in fault)) return fields;
    const groups = fields['groups'] as readonly (readonly string[])[];
    const rest = groups.findIndex((group) => !group.includes(NODE) && !group.includes(PEER) && group[0] !== '*');
    const freed = fault.groups.flat().filter((name) => rename(name) !== name);
    return { ...fields, groups: groups.map((group, i) => (i === rest ? [...group, ...freed].sort() : group)) };
  }
}
