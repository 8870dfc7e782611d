/**
 * Generates a schedule whose faults follow the steps of nodes, so that it works with any seed.
 *
 * The reactive nemesis chooses faults in a pilot run, and each start and end is then stated by the step that it followed.
 * The test's own run has another seed, so its steps come at other times, on other nodes, or never. Three rules keep the
 * faults within the scenario's limits all the same:
 *
 * - Every step has a deadline, a little after its time in the pilot run. The pilot's faults heal that much earlier.
 * - A step may be taken only by nodes that the limits treat like the pilot's.
 * - A fault that takes a node down waits for the end of the fault whose place it took under `maxConcurrentDown`.
 */
import type { Micros } from '../sim/base/time.ts';
import { NODE, PEER } from '../sim/faults/core/fault-step.ts';
import { parseFault, type Fault } from '../sim/faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../sim/faults/core/schedule.ts';
import { FAULT_TRAITS } from '../sim/faults/core/traits.ts';
import { matcherOf } from '../sim/faults/inject/step-match.ts';
import type { FaultStep } from '../sim/faults/kinds/step.ts';
import { resolveLimits, type ResolvedLimits } from '../sim/faults/nemesis/limits.ts';
import type { NemesisProfile } from '../sim/faults/nemesis/profile.ts';
import { possibleMoves, Reactor } from '../sim/faults/nemesis/reactor.ts';
import type { Setting } from '../sim/faults/nemesis/targeted-arena.ts';
import { RandomStream } from '../sim/random/stream.ts';
import { pilotRun } from '../sim/run/pilot.ts';
import type { Scenario } from '../sim/run/scenario.ts';
import type { NemesisOf } from '../sim/run/topology-of.ts';
import { endOf } from '../sim/search/shrinking/anchors.ts';
import { StepNames } from '../sim/search/shrinking/step-names.ts';
import type { Node } from '../sim/world/nodes/node.ts';
import type { NodeStep } from '../sim/world/recording/steps.ts';

interface AimOptions {
  readonly nemesis: NemesisOf;
  readonly profile: NemesisProfile;
  readonly params: Readonly<Record<string, unknown>>;
  /** The seed of the pilot run. */
  readonly seed: string;
}

/** The share of the time for faults by which a step may be later than in the pilot run. */
const SLACK = 1 / 8;
/** A step is frequent if this many like it have occurred since the last start or end of a fault. */
const FREQUENT = 2;

export interface AimedSchedule {
  readonly faults: FaultSchedule;
  /** The time in the pilot run of each `<id> starts` and `<id> ends`. */
  readonly times: ReadonlyMap<Micros | string, Micros>;
}

/** Returns undefined if the profile has no aimed moves, or if no step attracted one. */
export function aimedSchedule(
  scenario: Scenario,
  { nemesis, profile, params, seed }: AimOptions,
): AimedSchedule | undefined {
  const { topology } = nemesis;
  const limits = resolveLimits(nemesis.limits, topology, profile.unrestricted);
  const slack = Math.floor((limits.heal - limits.begin - limits.minDuration) * SLACK);
  const setting = { topology, profile, limits: { ...limits, heal: limits.heal - slack } };
  if (slack === 0 || possibleMoves(setting).length === 0) return undefined;
  const observed = observe(scenario, { seed, params }, setting);
  if (observed.faults.length === 0) return undefined;
  return {
    faults: new Restatement(observed, limits, slack).faults(),
    times: new Map(originsOf(observed.faults).map(({ since, at }) => [since, at])),
  };
}

/** A pilot run. */
interface Observed {
  readonly faults: readonly Fault[];
  readonly steps: readonly NodeStep[];
  /** The step at which each fault was added, by id. */
  readonly starts: ReadonlyMap<string, NodeStep>;
  /** The step at which a fault was ended early, by id. */
  readonly ends: ReadonlyMap<string, NodeStep>;
}

function observe(scenario: Scenario, options: Pick<AimOptions, 'seed' | 'params'>, setting: Setting): Observed {
  const reactor = new Reactor(setting, new RandomStream(options.seed, 'reactive'));
  const steps: NodeStep[] = [];
  const starts = new Map<string, NodeStep>();
  const ends = new Map<string, NodeStep>();
  const faults = pilotRun(scenario, options, {
    until: reactor.until,
    get isDone() {
      return reactor.isDone;
    },
    step(step, live) {
      const before = [...live.faults];
      steps.push(step);
      reactor.step(step, live);
      for (const [i, fault] of live.faults.entries())
        if (fault !== before[i]) (i < before.length ? ends : starts).set(fault.id, step);
    },
  });
  return { faults, steps, starts, ends };
}

/** A value for `since`, and its time in the pilot run. */
interface Origin {
  readonly since: Micros | string;
  readonly at: Micros;
}

const endOrigin = (fault: Fault): Origin => ({ since: `${fault.id} ends`, at: endOf(fault) ?? Infinity });
const originsOf = (faults: readonly Fault[]): Origin[] =>
  faults.flatMap((fault) => [{ since: `${fault.id} starts`, at: fault.at }, endOrigin(fault)]);

/**
 * Returns, for each step after which a node went down, the end of the fault whose place it took. A role has as many places
 * as it had nodes down at once.
 */
function predecessorsIn({ faults, starts }: Observed): Map<NodeStep, Origin | undefined> {
  const predecessors = new Map<NodeStep, Origin | undefined>();
  const places: { readonly role: string; end: Origin }[] = [];
  for (const fault of faults) {
    const step = starts.get(fault.id) as NodeStep;
    // The faults of one step have one target, and the first of them lasts longest.
    if (!FAULT_TRAITS[fault.kind].takesDown || !('node' in fault) || predecessors.has(step)) continue;
    const { role } = step.node.world.named(fault.node);
    // A fault that is ended to make room ends 1 µs after the step.
    const free = places.find((place) => place.role === role && place.end.at <= step.at + 1);
    predecessors.set(step, free?.end);
    if (free === undefined) places.push({ role, end: endOrigin(fault) });
    else free.end = endOrigin(fault);
  }
  return predecessors;
}

/** States the faults of a pilot run by its steps. */
class Restatement {
  private readonly observed: Observed;
  private readonly limits: ResolvedLimits;
  private readonly slack: Micros;
  private readonly names = new StepNames();
  private readonly predecessors: ReadonlyMap<NodeStep, Origin | undefined>;

  constructor(observed: Observed, limits: ResolvedLimits, slack: Micros) {
    this.observed = observed;
    this.limits = limits;
    this.slack = slack;
    this.predecessors = predecessorsIn(observed);
    for (const step of observed.steps) this.names.add(step);
  }

  faults(): FaultSchedule {
    const { faults, starts, ends } = this.observed;
    const { begin, maxDuration } = this.limits;
    return schedule(
      faults.map((fault) => {
        const start = starts.get(fault.id) as NodeStep;
        const end = ends.get(fault.id);
        const until = end && this.stepOf(end);
        const mayWait = until !== undefined && (until.deadline as Micros) - begin <= maxDuration;
        const delay = fault.at - start.at;
        const fields = {
          ...withPlaceholders(fault, start.node, this.peerOf(start)),
          at: undefined,
          after: { ...this.stepOf(start), ...(delay > 1 && { delay }) },
          ...(mayWait && { for: undefined, until }),
        };
        return parseFault(fields, fault.id);
      }),
    );
  }

  /** Returns the peer of a step that its faults are aimed at, if there is one. */
  private peerOf(step: NodeStep): Node | undefined {
    const { faults, starts } = this.observed;
    const aims = faults.filter(({ id }) => starts.get(id) === step).flatMap(aimsOf);
    return step.actions.find(({ peer }) => peer !== undefined && peer !== step.node && aims.includes(peer.id))?.peer;
  }

  private stepOf(step: NodeStep): FaultStep {
    const peer = this.peerOf(step);
    const actions = step.actions.filter((one) => peer === undefined || one.peer === peer);
    const { action } = this.names.rarest(step, actions);
    // The first matching receiver of a broadcast becomes `$peer`, so the earlier ones must not match.
    const earlier = step.actions
      .slice(0, step.actions.indexOf(action))
      .filter(({ verb, name, peer: other }) => verb === action.verb && name === action.name && other !== peer);
    const wanted: FaultStep = {
      node: this.alike(step.node),
      [action.verb]: action.name,
      ...(peer && { peer: this.alike(peer).filter((id) => !earlier.some((one) => one.peer?.id === id)) }),
    };
    return { ...wanted, ...this.positionOf(step, wanted), deadline: step.at + this.slack };
  }

  /**
   * Counts the matching steps from the last start or end of a fault, which has probably caused this one. A frequent step
   * counts from a time instead, so that it does not move with unrelated faults.
   */
  private positionOf(step: NodeStep, wanted: FaultStep): Pick<FaultStep, 'nth' | 'since'> {
    const { steps, faults } = this.observed;
    const { begin } = this.limits;
    const predecessor = this.predecessors.get(step);
    const edges = originsOf(faults).filter(({ at }) => at <= step.at);
    const { since, at } = predecessor ?? edges.sort((a, b) => b.at - a.at)[0] ?? { since: begin, at: begin };
    const match = matcherOf(wanted);
    const counted = steps.slice(0, steps.indexOf(step)).filter((one) => one.at >= at && match(one) !== undefined);
    const mayUseTime = predecessor === undefined || predecessor.at + this.slack < (counted.at(-1)?.at ?? 0);
    if (counted.length < FREQUENT || !mayUseTime)
      return { since, ...(counted.length > 0 && { nth: counted.length + 1 }) };
    const time = Math.ceil(((counted.at(-1) as NodeStep).at + step.at) / 2);
    const ties = counted.filter((one) => one.at >= time).length;
    return { since: time, ...(ties > 0 && { nth: ties + 1 }) };
  }

  /** Returns the names of the nodes that may take the place of this one. */
  private alike({ id, role, component, world }: Node): string[] {
    const { spare } = this.limits;
    if (spare.has(id)) return [id];
    return world.nodes
      .filter((one) => one.role === role && one.component?.name === component?.name && !spare.has(one.id))
      .map((one) => one.id);
  }
}

/** Returns the nodes that a fault singles out. Longer lists, such as all receivers, stay as they are. */
function aimsOf(fault: Fault): readonly string[] {
  if ('groups' in fault) return fault.groups[0] ?? [];
  if ('node' in fault) return [fault.node];
  const ends = 'from' in fault ? [fault.from, fault.to] : [];
  return ends.flatMap((names) => (Array.isArray(names) && names.length === 1 ? names : []));
}

/** Replaces the step's node and peer by `$node` and `$peer`, where a fault singles them out. */
function withPlaceholders(fault: Fault, node: Node, peer: Node | undefined): Record<string, unknown> {
  const rename = (name: string): string => (name === node.id ? NODE : name === peer?.id ? PEER : name);
  if ('groups' in fault) return { ...fault, groups: [aimsOf(fault).map(rename), fault.groups.flat().sort()] };
  if ('node' in fault) return { ...fault, node: rename(fault.node) };
  const end = (names: unknown): unknown => (Array.isArray(names) && names.length === 1 ? names.map(rename) : names);
  return 'from' in fault ? { ...fault, from: end(fault.from), to: end(fault.to) } : fault;
}
