/**
 * The default check of async nodes: it finds operations that do not end although the faults have healed.
 *
 * Nearly every run ends with an operation in flight, and only a longer run can tell a hang from a slow operation. That costs a
 * second run, so it is made only for operations that are overdue. This filter can miss a hang in one run, but never causes an alarm.
 */
import { Attachment } from '../base/attachment.ts';
import { groupBy, valueAt } from '../base/collections.ts';
import { ConfigError } from '../base/errors.ts';
import { isObject } from '../base/objects.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { sourceLine } from '../base/source-line.ts';
import { plural } from '../base/text.ts';
import { hours, instantText, parseDuration, s, type Duration, type Micros } from '../base/time.ts';
import { warning, type Warning } from '../base/warning.ts';
import type { RunView } from '../check/core/check.ts';
import {
  DEFAULT_CHECKS,
  NO_OPERATION_HANGS,
  type DefaultChecks,
  type Extend,
  type HasDefaultChecks,
} from '../check/core/default-checks.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { connectionsDueAt } from '../run/slow-connections.ts';
import { SleepOp } from '../world/call.ts';
import { EventKind } from '../world/event-kind.ts';
import type { Node } from '../world/node.ts';
import type { World } from '../world/world.ts';

/** The settings of the default check of async nodes. */
export interface AsyncDefaultChecks {
  /**
   * Every operation ends once the faults have healed. `true` makes a violation fail the run, and `false` turns the check off.
   * @defaultValue A check if the scenario has none, otherwise a warning.
   */
  readonly hangs?: boolean;
  /**
   * The minimum time after the end of the run for which an operation must stay pending to count.
   * @defaultValue `'30s'`
   */
  readonly within?: Duration;
}

const OPTIONS: OptionFields<AsyncDefaultChecks> = { hangs: true, within: true };
const WHERE = 'asyncNodes.defaultChecks';

interface Settings {
  readonly hangs: boolean | undefined;
  readonly within: Micros;
}

/** It is twice the time after which a connection without progress breaks. */
const WITHIN = s(30);

function settingsFrom(given: boolean | AsyncDefaultChecks | undefined): Settings {
  if (given === undefined || typeof given === 'boolean') return { hangs: given, within: WITHIN };
  if (!isObject(given)) throw new ConfigError(WHERE, given, "true, false, or an object such as { within: '2m' }");
  const { hangs, within = WITHIN } = checkOptions(given, OPTIONS, WHERE);
  if (hangs !== undefined && typeof hangs !== 'boolean')
    throw new ConfigError(`${WHERE}.hangs`, hangs, 'true or false');
  const limit = parseDuration(within, `${WHERE}.within`);
  if (limit === 0) throw new ConfigError(`${WHERE}.within`, within, "a positive duration, such as '30s'");
  return { hangs, within: limit };
}

/**
 * After `within`, an extension continues while it is cheap: up to a multiple of the run's events, or `leastEvents`. The larger
 * multiple applies while a timer is pending that the operation may be waiting for.
 */
const EXTENSION = { leastEvents: 1_000, multiple: 4, multipleForTimer: 30, longest: hours(24) } as const;

const ADVICE =
  'If it waits on purpose, mark it with longPoll: true. In the options of asyncNodes(), defaultChecks: true makes this a failure, and false hides it';

/** An operation that has begun and not ended. */
interface Pending {
  readonly id: number;
  readonly node: Node;
  readonly life: number;
  readonly at: Micros;
  readonly settings: Settings;
  /** The synchronous part of its work has scheduled the events whose sequence numbers are after `before`, up to `after`. */
  readonly before: number;
  after: number;
  /** Only an extended run takes the stack. */
  readonly site: Error | undefined;
}

interface Hang {
  readonly operation: Operation;
  readonly node: string;
  readonly isFailure: boolean;
  readonly sentence: string;
}

export class Hangs implements DefaultChecks {
  readonly warnings = [];
  readonly workWarnings: Warning[] = [];
  readonly routeWarnings = [];
  readonly search = {};
  readonly keepsRecoveryCheck = true;
  readonly settings = new Map<string, Settings>();
  private readonly world: World;
  private readonly pending = new Map<number, Pending>();
  /** The settings of the nodes that have begun an operation. */
  private readonly used = new Set<Settings>();
  /** In an extended run, the ids of the operations that it is about. */
  private suspects: readonly number[] | undefined = undefined;

  constructor(world: World) {
    this.world = world;
  }

  /** Starts the work of an operation, which is followed until `end`. */
  begin<T>(node: Node, id: number, work: () => T): T {
    const settings = this.settings.get(node.id);
    if (settings === undefined || settings.hangs === false) return work();
    const { queue, now: at, guards } = this.world;
    const site = this.suspects?.includes(id) ? guards.host?.site() : undefined;
    const pending: Pending = { id, node, life: node.life, at, settings, before: queue.pushes, after: 0, site };
    this.used.add(settings);
    this.pending.set(id, pending);
    const result = work();
    pending.after = queue.pushes;
    return result;
  }

  end(id: number): void {
    this.pending.delete(id);
  }

  finish(view: RunView, hasOwnChecks: boolean, _faultless: unknown, extend: Extend): readonly Verdict[] {
    if (this.used.size === 0 || !this.isDecidable(view)) return [];
    const isCheck = ({ hangs }: Settings): boolean => hangs ?? !hasOwnChecks;
    const overdue = this.overdue(view, isCheck);
    const hangs = overdue.length === 0 ? [] : this.confirmed(overdue, extend, view, isCheck);
    if (hangs === undefined) return [];
    const failure = hangs.find(({ isFailure }) => isFailure);
    // A verdict has one witness, so the other operations are warnings until that one is fixed.
    for (const { operation, sentence, isFailure } of hangs.filter((one) => one !== failure))
      this.workWarnings.push(
        warning('hanging-operation', operation.f, isFailure ? sentence : `${sentence}. ${ADVICE}`),
      );
    const base = { check: NO_OPERATION_HANGS, id: NO_OPERATION_HANGS, kind: 'eventually' } as const;
    if (failure === undefined)
      return [...this.used].some(isCheck) ? [{ ...base, status: 'held', message: 'no operation is overdue' }] : [];
    const { operation, node, sentence } = failure;
    const evidence = { at: view.now, operations: [operation.id], nodes: [node], subject: operation.f };
    const message = `${sentence}. If it only takes longer, raise defaultChecks.within in the options of asyncNodes()`;
    const witness = { sentence, ...evidence, facts: { kind: 'hanging operation' } };
    return [{ ...base, status: 'violated', message, witness }];
  }

  /**
   * An operation may wait forever under a permanent fault, and for another one that the shrinker has removed. A closed queue
   * means that the run has ended early, or is an extended run itself.
   */
  private isDecidable({ healedAt, faults }: RunView): boolean {
    const { withholding, queue } = this.world;
    const hasHealed = healedAt !== undefined && faults.every(({ fault }) => fault?.stays !== true);
    return hasHealed && withholding === undefined && !queue.isClosed;
  }

  /** A crash ends the operations of its node. */
  private waiting(): Pending[] {
    return [...this.pending.values()].filter(({ node, life }) => node.life === life);
  }

  /**
   * Returns the operations that have waited, outside the faults, for half of the run. A shorter wait counts if it is twice the
   * longest of that name, and no long timer such as a backoff explains it. A timer that started with the operation explains any wait.
   * Timers are only a hint, so they spare the second run only where the result would be a warning.
   */
  private overdue(view: RunView, isCheck: (settings: Settings) => boolean): readonly Pending[] {
    const { now, firstFaultAt = Infinity } = view;
    const least = Math.min(s(1), now / 10);
    const old = this.waiting().filter(({ at }) => now - at >= least);
    if (old.length === 0) return old;
    const faultsFrom = Math.min(firstFaultAt, now);
    // A stream's backoff outlasts the fault that has caused it.
    const isRetransmitting = this.world.network.links.some(
      ({ backlog, retransmitting }) => backlog.length + (retransmitting?.size ?? 0) > 0,
    );
    const faultsUntil = isRetransmitting ? now : Math.max(faultsFrom, view.healedAt ?? now);
    const { operations } = view;
    const longest = new Map<string, Micros>();
    for (const { f, outcome, invokedAt, completedAt } of operations)
      if (outcome !== 'pending' && (completedAt < faultsFrom || invokedAt >= faultsUntil))
        longest.set(f, Math.max(longest.get(f) ?? 0, completedAt - invokedAt));
    const timers = timersIn(this.world);
    return old.filter(({ id, node, at, before, after, settings }) => {
      const waited = Math.max(0, faultsFrom - at) + now - Math.max(at, faultsUntil);
      const later = isCheck(settings) ? [] : timers.filter((one) => one.node === node.index && one.sequence > before);
      if (later.some(({ sequence }) => sequence <= after)) return false;
      if (waited >= now / 2) return true;
      const usual = longest.get((operations[id] as Operation).f) ?? 0;
      return waited >= Math.max(least, 2 * usual) && later.every(({ length }) => length < waited / 2);
    });
  }

  /** Returns the first hang of each name, or undefined if the extended run cannot decide. */
  private confirmed(
    overdue: readonly Pending[],
    extend: Extend,
    view: RunView,
    isCheck: (settings: Settings) => boolean,
  ): readonly Hang[] | undefined {
    // A keep-alive probe may end the operation.
    const from = Math.max(view.now, connectionsDueAt(this.world));
    const until = from + overdue.reduce((most, { settings }) => Math.max(most, settings.within), 0);
    const extended = extend((world) => hangsOf(world).follow(overdue, until));
    if (extended === undefined) return undefined;
    const later = hangsOf(extended);
    const { now } = later.world;
    const waiting = later.waitingAmong(overdue);
    if (now < until && (waiting.length > 0 || now <= view.now)) return undefined;
    // The operation may be waiting for a timer that has outlasted the extension.
    const timers = timersIn(later.world).filter(({ at, length }) => length > 0 && at - length <= view.now);
    const stuck = waiting.filter(({ node, before }) =>
      timers.every((one) => one.node !== node.index || one.sequence <= before),
    );
    if (stuck.length === 0 && waiting.length > 0) return undefined;
    const healed = (view.firstFaultAt ?? Infinity) < view.now ? ', although all faults have healed' : '';
    const operationOf = ({ id }: Pending): Operation => view.operations[id] as Operation;
    const groups = groupBy(stuck, (one) => `${isCheck(one.settings)} ${operationOf(one).f}`);
    return [...groups.values()].map((group) => {
      const first = group[0] as Pending;
      const operation = operationOf(first);
      const line = sourceLine(first.site);
      const name = `${`${operation.f} ${operation.key}`.trim()} on ${first.node.id}${line ? ` (${line})` : ''}`;
      const others =
        group.length > 1 ? `. The same is true of ${plural(group.length - 1, `later ${operation.f} operation`)}` : '';
      const sentence = `${name} began at ${instantText(first.at)}, and is still pending when the run is extended to ${instantText(now)}${healed}${others}`;
      return { operation, node: first.node.id, isFailure: isCheck(first.settings), sentence };
    });
  }

  /** Returns this run's counterparts of another run's operations, if they have not ended. */
  private waitingAmong(others: readonly Pending[]): Pending[] {
    return others.flatMap(({ id, at }) => {
      const own = this.pending.get(id);
      return own?.at === at && own.node.life === own.life ? own : [];
    });
  }

  /** Makes this run continue after its end while one of the operations is pending. */
  private follow(overdue: readonly Pending[], until: Micros): void {
    const { world } = this;
    this.suspects = overdue.map(({ id }) => id);
    let isWorthwhile: (() => boolean) | undefined;
    world.exploration.isRunning = () => {
      const waiting = this.waitingAmong(overdue);
      if (waiting[0] === undefined) return false;
      isWorthwhile ??= budgetOf(world, waiting[0], until);
      return world.now < until || isWorthwhile();
    };
  }
}

/** A pending event other than a message. */
interface Timer {
  readonly node: number;
  readonly at: Micros;
  readonly sequence: number;
  /** It is 0 unless the node's code has set the timer. */
  readonly length: Micros;
}

export function timersIn({ queue }: World): readonly Timer[] {
  const timers: Timer[] = [];
  queue.forEachPending((handle, at, kind, node, _a, _b, _c, payload) => {
    const length = payload instanceof SleepOp ? payload.delay : 0;
    if (kind > EventKind.response) timers.push({ node, at, sequence: queue.sequenceOf(handle), length });
  });
  return timers;
}

/** Called at the usual end of a run. Returns whether it should still continue after `until`. */
function budgetOf(world: World, oldest: Pending, until: Micros): () => boolean {
  const { now: end, dispatched, queue } = world;
  const lastTimer = timersIn(world).reduce(
    (last, one) => (one.sequence > oldest.before ? Math.max(last, one.at) : last),
    0,
  );
  return () => {
    // The operation has as much time after that timer as after the run.
    const multiple = world.now < lastTimer + until - end ? EXTENSION.multipleForTimer : EXTENSION.multiple;
    const budget = Math.max(EXTENSION.leastEvents, multiple * dispatched);
    return queue.size > 0 && world.dispatched - dispatched < budget && world.now < end + EXTENSION.longest;
  };
}

const all = new Attachment<World, Hangs>();

export const hangsOf = (world: World): Hangs => valueAt(all, world, () => new Hangs(world));

/**
 * Returns the field that gives the actor of an async node its default check.
 * @throws ConfigError if the option is invalid.
 */
export function defaultChecksOf(world: World, node: string, given?: boolean | AsyncDefaultChecks): HasDefaultChecks {
  const hangs = hangsOf(world);
  hangs.settings.set(node, settingsFrom(given));
  return { [DEFAULT_CHECKS]: hangs };
}
