/**
 * Turns faults that start or end at a step (`after`, `until`) into faults with instants, by a pilot run. A fault whose
 * step never occurs keeps that step, so that a replay looks for it again, unless the step has a deadline.
 */
import { ConfigError } from '../base/errors.ts';
import { isInstantaneous } from '../base/instantaneous-faults.ts';
import { hint, nearest } from '../base/nearest.ts';
import { durationText, NEVER, type Micros } from '../base/time.ts';
import { undecidedIfHeld } from '../check/core/not-evaluated.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { actionText, sinceFault, verbOf } from '../faults/core/fault-step.ts';
import { parseFault, type Fault } from '../faults/core/fault.ts';
import { overAt, schedule, type FaultSchedule } from '../faults/core/schedule.ts';
import { checkStepNodes, checkTargets, knownTargets } from '../faults/core/targets.ts';
import type { LiveFaults } from '../faults/inject/live-faults.ts';
import { boundTargets, isByNode, matcherOf } from '../faults/inject/step-match.ts';
import type { FaultStep } from '../faults/kinds/step.ts';
import type { Action, NodeStep } from '../world/recording/steps.ts';
import type { World } from '../world/world.ts';
import { pilotRun, type Pilot } from './pilot.ts';
import type { RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';

export interface Resolved {
  readonly faults: FaultSchedule;
  /** An undecided verdict for each step that never occurred. */
  readonly missed: readonly Verdict[];
  /** The step after which each fault started, by id, as in `FaultOutcome.timing`. */
  readonly timings: ReadonlyMap<string, string>;
}

/** A fault that is waiting for the step at which it starts or ends. */
interface Wait {
  readonly id: string;
  readonly field: 'after' | 'until';
  readonly wanted: FaultStep;
  readonly match: (step: NodeStep) => Action | undefined;
  matches: number;
  /** What the wanted nodes did instead: names by verb. */
  readonly seen: Map<string, Set<string>>;
}

const MAX_KEPT = 200;
const MAX_LISTED = 8;

export const isStatedByStep = ({ after, until }: Fault): boolean => after !== undefined || until !== undefined;

/** @throws ConfigError if a step names an unknown node, role or fault, or if the run has a director. */
export function resolveSteps(
  scenario: Scenario,
  options: Omit<RunOptions, 'faults'>,
  planned: FaultSchedule,
): Resolved {
  const stated = planned.find(isStatedByStep);
  if (stated === undefined) return { faults: planned, missed: [], timings: new Map() };
  if (options.director !== undefined) {
    const expected = '`at` and `for`, because a run with a chosen event order cannot wait for a step';
    throw new ConfigError(`faults.${stated.id}`, stated.after ?? stated.until, expected);
  }
  const resolver = new Resolver(planned);
  const started = pilotRun(scenario, options, resolver);
  return resolver.outcome(started);
}

/** Returns the faults to inject: none that missed its start, and those that missed their end last to the end of the run. */
export const injectable = (faults: FaultSchedule): FaultSchedule =>
  faults.filter(({ after }) => after === undefined).map(lasting);

/** Ends a fault with `until` at its deadline, or at a time that the run does not reach, so that it can be shortened. */
function lasting(fault: Fault): Fault {
  if (fault.until === undefined) return fault;
  const { deadline = NEVER - 1 } = fault.until;
  return { ...fault, until: undefined, for: Math.max(1, deadline - fault.at) } as Fault;
}

/** Returns NEVER while the fault waits for a step. A rolling restart has no `for`, and ends with its last restart. */
function endOf(fault: Fault): Micros {
  if (fault.until !== undefined) return NEVER;
  return Math.min(NEVER, overAt(fault) ?? fault.at + (fault.for ?? 0));
}

/** Adds the verdicts of missed steps. A check that held has not been tested under those faults, so it becomes undecided. */
export function undecidedIfStepsMissed(
  verdicts: readonly Verdict[],
  missed: readonly Verdict[] = [],
): readonly Verdict[] {
  if (missed.length === 0) return verdicts;
  const why = 'not evaluated: the step of a fault never occurred';
  return [
    ...missed,
    ...verdicts.map((one) => (one.kind === 'sometimes' ? one : undecidedIfHeld(one, 'fault-missed', why))),
  ];
}

class Resolver implements Pilot {
  readonly until = NEVER;
  isDone = false;
  /** The faults by id, with the instants that are known so far. */
  private readonly faults: Map<string, Fault>;
  private waits: Wait[] = [];
  private readonly timings = new Map<string, string>();
  /** The faults whose `after` step missed its deadline, with that time. For `since`, they start and end then. */
  private readonly leftOut = new Map<string, Micros>();

  constructor(planned: FaultSchedule) {
    this.faults = new Map(planned.map((fault) => [fault.id, fault]));
  }

  begin(live: LiveFaults, world: World): void {
    const known = knownTargets(world.nodes);
    for (const [i, fault] of [...this.faults.values()].entries()) {
      checkTargets(fault, `faults[${i}]`, known);
      for (const field of ['after', 'until'] as const) {
        const wanted = fault[field];
        if (wanted === undefined) continue;
        checkStepNodes(wanted, `faults[${i}].${field}`, world.nodes);
        this.checkSince(wanted, `faults[${i}].${field}.since`, field === 'after' ? fault.id : undefined);
      }
      if (fault.after === undefined) this.start(fault, live);
      else this.wait(fault.id, 'after', fault.after);
    }
  }

  step(step: NodeStep, live: LiveFaults): void {
    this.expire(step.at);
    for (const wait of this.waits) {
      const fault = this.faults.get(wait.id) as Fault;
      if (step.at < this.sinceOf(wait.wanted) || (wait.field === 'until' && step.at <= fault.at)) continue;
      const action = wait.match(step);
      if (action === undefined) noteInstead(wait, step);
      else if (++wait.matches === (wait.wanted.nth ?? 1)) {
        this.waits = this.waits.filter((one) => one !== wait);
        const at = Math.min(NEVER - 2, step.at + (wait.wanted.delay ?? 1));
        if (wait.field === 'until') this.end(fault, at, live);
        else this.startAfter(fault, at, step, action, live);
      }
    }
    this.isDone = this.waits.length === 0;
  }

  /** `started` has the order in which the faults were added, which decides ties. */
  outcome(started: readonly Fault[]): Resolved {
    this.expire(NEVER);
    const ids = new Set([...started.map(({ id }) => id), ...this.faults.keys()]);
    const faults = [...ids]
      .filter((id) => !this.leftOut.has(id))
      .map((id) => this.withKnownSince(this.faults.get(id) as Fault));
    return { faults: schedule(faults), missed: this.waits.map((wait) => this.verdictOf(wait)), timings: this.timings };
  }

  /** Stops waiting for the steps whose deadline has come. */
  private expire(now: Micros): void {
    for (const wait of this.waits) {
      const { deadline } = wait.wanted;
      if (deadline === undefined || now < deadline) continue;
      this.waits = this.waits.filter((one) => one !== wait);
      if (wait.field === 'after') this.leftOut.set(wait.id, deadline);
      else this.faults.set(wait.id, lasting(this.faults.get(wait.id) as Fault));
    }
  }

  private wait(id: string, field: Wait['field'], wanted: FaultStep): void {
    this.waits = [...this.waits, { id, field, wanted, match: matcherOf(wanted), matches: 0, seen: new Map() }];
  }

  private start(fault: Fault, live: LiveFaults): void {
    this.faults.set(fault.id, fault);
    live.add(lasting(fault));
    if (fault.until !== undefined) this.wait(fault.id, 'until', fault.until);
  }

  private startAfter(fault: Fault, at: Micros, step: NodeStep, { verb, name, peer }: Action, live: LiveFaults): void {
    const fields = boundTargets(fault, step.node.id, peer?.id);
    const started = parseFault({ ...fields, at, after: undefined }, `faults.${fault.id}`);
    const gap = fault.after?.delay === undefined ? 'right' : durationText(fault.after.delay);
    const who = 'node' in started && started.node === step.node.id ? 'it' : step.node.id;
    this.timings.set(fault.id, `${gap} after ${who} ${actionText(verb, name, peer?.id)}`);
    this.start(started, live);
  }

  private end(fault: Fault, at: Micros, live: LiveFaults): void {
    if (at >= (fault.until?.deadline ?? NEVER)) {
      this.faults.set(fault.id, lasting(fault));
      return;
    }
    this.faults.set(fault.id, parseFault({ ...fault, until: undefined, for: at - fault.at }, `faults.${fault.id}`));
    live.shorten(live.faults.find(({ id }) => id === fault.id) as Fault, at);
  }

  /** Returns the time from which steps count. It is NEVER while the fault that `since` names is waiting itself. */
  private sinceOf({ since = 0 }: FaultStep): Micros {
    if (typeof since === 'number') return since;
    const { id, isEnd } = sinceFault(since) as { id: string; isEnd: boolean };
    const fault = this.faults.get(id) as Fault;
    return this.leftOut.get(id) ?? (isEnd ? endOf(fault) : fault.at);
  }

  private checkSince({ since }: FaultStep, field: string, own: string | undefined): void {
    const named = sinceFault(since);
    if (named === undefined) return;
    const ids = [...this.faults.keys()].filter((id) => id !== own);
    const other = ids.includes(named.id) ? this.faults.get(named.id) : undefined;
    if (other === undefined)
      throw new ConfigError(field, since, `the id of another fault: ${ids.join(', ') || 'none'}${hint(named.id, ids)}`);
    if (named.isEnd && other.for === undefined && other.until === undefined && !isInstantaneous(other.kind))
      throw new ConfigError(field, since, `a fault that ends: give ${named.id} a \`for\` or an \`until\``);
  }

  /** Makes a fault that is still waiting independent of the others, so that they can be removed from the schedule. */
  private withKnownSince(fault: Fault): Fault {
    const known = (step: FaultStep | undefined): FaultStep | undefined =>
      step?.since === undefined || this.sinceOf(step) >= NEVER ? step : { ...step, since: this.sinceOf(step) };
    return { ...fault, after: known(fault.after), until: known(fault.until) } as Fault;
  }

  private verdictOf(wait: Wait): Verdict {
    const [check, never] = wait.field === 'after' ? ['starts', 'started'] : ['ends', 'ended'];
    const since = this.sinceOf(wait.wanted);
    const why = since >= NEVER ? `it waits until ${wait.wanted.since}` : missText(wait, since);
    const id = `fault ${wait.id} ${check}`;
    return {
      check: id,
      id,
      kind: 'always',
      status: 'undecided',
      reason: 'fault-missed',
      message: `fault ${wait.id} never ${never}: ${why}`,
    };
  }
}

function noteInstead({ wanted, seen }: Wait, step: NodeStep): void {
  if (!isByNode(wanted, step)) return;
  for (const { verb, name } of step.actions) {
    const names = seen.get(verb) ?? new Set();
    if (names.size < MAX_KEPT) seen.set(verb, names.add(name));
  }
}

/** Says that a step never occurred, and lists the nearest that did. */
function missText({ wanted, matches, seen }: Wait, since: Micros): string {
  const { node, role, peer, nth } = wanted;
  const verb = verbOf(wanted);
  const name = wanted[verb] as string;
  const either = (names: FaultStep['node']): string | undefined => names && [names].flat().join(' or ');
  const who = either(node) ?? (role === undefined ? 'any node' : `any ${role}`);
  const what = `${actionText(verb, name, either(peer))}${since > 0 ? ` since ${durationText(since)}` : ''}`;
  if (matches > 0) return `\`nth\` is ${nth}, but there were only ${matches} steps in which ${who} ${what}`;
  const all = [...seen].flatMap(([other, names]) => [...names].map((one) => ({ other, one })));
  const close = nearest(name, [...new Set(all.map(({ one }) => one))]);
  const rank = ({ other, one }: (typeof all)[number]): number => 2 * Number(one === close) + Number(other === verb);
  const listed = all.toSorted((a, b) => rank(b) - rank(a)).map(({ other, one }) => `${other}: ${one}`);
  const more = listed.length > MAX_LISTED ? ' and others' : '';
  const instead =
    listed.length === 0 ? '' : `; the nearest steps were ${listed.slice(0, MAX_LISTED).join(', ')}${more}`;
  return `there was no step in which ${who} ${what}${instead}`;
}
