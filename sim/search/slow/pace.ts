/** Surveys a run without faults for what a slow world needs: its timeouts and periods, its broadcasts and its disks. */
import { sum } from '../../base/collections.ts';
import { ms, type Micros } from '../../base/time.ts';
import { uncounted } from '../../run/counting-runs.ts';
import { pilotRun, type Pilot } from '../../run/pilot.ts';
import type { RunOptions } from '../../run/run-options.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { NodeStep, StepWatcher } from '../../world/recording/steps.ts';
import type { World } from '../../world/world.ts';

/** A broadcast is the messages of one name that a node sends, in one step, to several nodes of one role. */
export interface Broadcast {
  /** The number of receivers, other than the sender. */
  readonly receivers: number;
  /** The indices of the receivers, and that of the sender if it has their role. */
  readonly members: readonly number[];
  readonly isOfClient: boolean;
  /** The number of times that it was sent. */
  readonly count: number;
}

export interface Pace {
  /** By `messageKind`. */
  readonly broadcasts: ReadonlyMap<string, Broadcast>;
  /** The timeouts of calls, and the timers that start together with a message. */
  readonly timeouts: readonly Micros[];
  /** The other timers that recur. */
  readonly periods: readonly Micros[];
  /** By role, the mean time that a write takes to become durable. */
  readonly flushes: ReadonlyMap<string, Micros>;
  readonly hasMessages: boolean;
}

/** A group has a majority that leaves out a member from this size on. */
const SMALLEST_GROUP = 3;
const SURVEYED_STEPS = 20_000;
/** The usual latency of a network already exceeds a shorter timer. */
const SHORTEST_TIMER = ms(4);
const MAX_LENGTHS = 6;

export const messageKind = (from: Node, name: string, to: Node): string => `${from.role}\n${name}\n${to.role}`;

/** Adds the broadcasts of a step. */
export function noteBroadcasts({ node, actions }: NodeStep, broadcasts: Map<string, Broadcast>): void {
  const sends = actions.filter(({ verb, peer }) => verb === 'sends' && peer !== node);
  if (sends.length < 2) return;
  const groups = new Map<string, Set<Node>>();
  for (const { name, peer } of sends)
    if (peer) groups.getOrInsertComputed(messageKind(node, name, peer), () => new Set()).add(peer);
  for (const [kind, [...receivers]] of groups) {
    const members = [...receivers, ...(receivers[0]?.role === node.role ? [node] : [])].map(({ index }) => index);
    if (members.length < SMALLEST_GROUP) continue;
    const count = 1 + (broadcasts.get(kind)?.count ?? 0);
    broadcasts.set(kind, { receivers: receivers.length, members, isOfClient: node.role === 'client', count });
  }
}

/** Collects the timers that nodes start, for the step in which they do. */
export class StartedTimers {
  private readonly started: { readonly node: Node; readonly length: Micros }[] = [];

  constructor({ steps }: World) {
    (steps as StepWatcher).onTimer = (node, length) => void this.started.push({ node, length });
  }

  /** Returns the lengths of those that the node has started since the last call. */
  take(owner: Node): readonly Micros[] {
    return this.started.splice(0).flatMap(({ node, length }) => (node === owner ? length : []));
  }
}

/** A length that hardly recurs is random, such as the pause of a workload. */
function recurring(counts: ReadonlyMap<Micros, number>, longest: Micros): readonly Micros[] {
  const byChance = 1 + counts.size / 10;
  const kept = [...counts].filter(
    ([length, count]) => count > byChance && length >= SHORTEST_TIMER && length <= longest,
  );
  return kept
    .sort(([, a], [, b]) => b - a)
    .slice(0, MAX_LENGTHS)
    .map(([length]) => length);
}

class PaceSurvey implements Pilot {
  readonly until = Infinity;
  private steps = 0;
  private end: Micros = 0;
  private timers!: StartedTimers;
  private hasMessages = false;
  private readonly broadcasts = new Map<string, Broadcast>();
  private readonly timeouts = new Map<Micros, number>();
  private readonly periods = new Map<Micros, number>();
  private readonly flushes = new Map<string, Micros[]>();
  private readonly writtenAt = new Map<Node, Micros>();

  get isDone(): boolean {
    return this.steps >= SURVEYED_STEPS;
  }

  begin(_live: unknown, world: World): void {
    this.timers = new StartedTimers(world);
  }

  step(step: NodeStep): void {
    const { at, node, actions } = step;
    const count = (counts: Map<Micros, number>, length: Micros): unknown =>
      counts.set(length, 1 + (counts.get(length) ?? 0));
    const sends = actions.filter(({ verb }) => verb === 'sends');
    this.steps++;
    this.end = at;
    this.hasMessages ||= sends.length > 0;
    noteBroadcasts(step, this.broadcasts);
    for (const { call } of sends) if (call?.timeout !== undefined) count(this.timeouts, call.timeout);
    for (const length of this.timers.take(node)) count(sends.length > 0 ? this.timeouts : this.periods, length);
    for (const { verb } of actions) {
      if (verb === 'writes' && !this.writtenAt.has(node)) this.writtenAt.set(node, at);
      if (verb !== 'syncs') continue;
      const flush = at - (this.writtenAt.get(node) ?? at);
      if (flush > 0) this.flushes.getOrInsert(node.role, []).push(flush);
      this.writtenAt.delete(node);
    }
  }

  get pace(): Pace {
    const { broadcasts, flushes, hasMessages, end } = this;
    return {
      broadcasts,
      flushes: new Map([...flushes].map(([role, times]) => [role, sum(times) / times.length])),
      hasMessages,
      timeouts: recurring(this.timeouts, end),
      periods: recurring(this.periods, end),
    };
  }
}

export function surveyPace(scenario: Scenario, options: Omit<RunOptions, 'faults'>): Pace {
  const survey = new PaceSurvey();
  pilotRun(uncounted(scenario), options, survey);
  return survey.pace;
}
