/**
 * The default check of async nodes: it finds operations that do not end although the faults have healed.
 *
 * Nearly every run ends with an operation in flight, and only more time can tell a hang from a slow operation. A plain run assumes
 * that they end, and run/continuation.ts confirms that afterwards. Otherwise the run is repeated, and continues after its end.
 */
import { Attachment } from '../base/attachment.ts';
import { diagnostic, type Diagnostic } from '../base/diagnostics/diagnostic.ts';
import { exceptionFor } from '../base/diagnostics/exceptions.ts';
import { ConfigError } from '../base/errors.ts';
import { isObject } from '../base/objects.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { sourceLine } from '../base/source-line.ts';
import { plural } from '../base/text.ts';
import { instantText, parseDuration, s, type Duration, type Micros } from '../base/time.ts';
import type { RunView } from '../check/core/check.ts';
import {
  DEFAULT_CHECKS,
  NO_OPERATION_HANGS,
  type DefaultChecks,
  type Extend,
  type HasDefaultChecks,
  type PendingWork,
} from '../check/core/default-checks.ts';
import { verdictOnProblems, type DefaultProblem } from '../check/core/default-problems.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { connectionsDueAt } from '../run/slow-connections.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';
import { Extension, type Waiting } from './extension.ts';

/** The settings of the default check of async nodes. */
export interface AsyncDefaultChecks {
  /**
   * Every operation ends once the faults have healed. `false` turns the check off.
   * @defaultValue `true`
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
  readonly hangs: boolean;
  readonly within: Micros;
}

/** It is twice the time after which a connection without progress breaks. */
const WITHIN = s(30);

function settingsFrom(given: boolean | AsyncDefaultChecks = true): Settings {
  if (typeof given === 'boolean') return { hangs: given, within: WITHIN };
  if (!isObject(given)) throw new ConfigError(WHERE, given, "true, false, or an object such as { within: '2m' }");
  const { hangs = true, within = WITHIN } = checkOptions(given, OPTIONS, WHERE);
  if (typeof hangs !== 'boolean') throw new ConfigError(`${WHERE}.hangs`, hangs, 'true or false');
  const limit = parseDuration(within, `${WHERE}.within`);
  if (limit === 0) throw new ConfigError(`${WHERE}.within`, within, "a positive duration, such as '30s'");
  return { hangs, within: limit };
}

const CHECK = { check: NO_OPERATION_HANGS, id: NO_OPERATION_HANGS, kind: 'eventually' } as const;
const HELD: Verdict = { ...CHECK, status: 'held', message: 'every operation ends' };
const KIND = 'hanging operation';

const EXCEPTION =
  'If it waits on purpose, add longPoll: true to the operation. If it only takes longer, raise defaultChecks.within in the options of asyncNodes()';

/** An operation that has begun and not ended. */
interface Pending extends Waiting {
  readonly id: number;
  readonly life: number;
  readonly at: Micros;
  readonly within: Micros;
  /** Only a repeated run takes the stack. */
  readonly site: Error | undefined;
}

export class Hangs implements DefaultChecks {
  readonly warnings = [];
  readonly workWarnings: Diagnostic[] = [];
  readonly routeWarnings = [];
  readonly search = {};
  readonly keepsRecoveryCheck = true;
  readonly settings = new Map<string, Settings>();
  pendingWork: PendingWork | undefined = undefined;
  private readonly world: World;
  private readonly pending = new Map<number, Pending>();
  private hasOperations = false;
  /** The ids of the operations for which this run continues after its end, until they end. */
  private followed: Set<number> | undefined = undefined;
  private extension: Extension | undefined = undefined;

  constructor(world: World) {
    this.world = world;
  }

  /** Follows an operation until `end`. Call it before its work starts. */
  begin(node: Node, id: number): void {
    const settings = this.settings.get(node.id);
    if (settings?.hangs !== true) return;
    const { queue, now: at, guards } = this.world;
    const site = this.followed?.has(id) ? guards.host?.site() : undefined;
    this.hasOperations = true;
    this.pending.set(id, { id, node, life: node.life, at, within: settings.within, before: queue.pushes, site });
  }

  end(id: number): void {
    this.pending.delete(id);
    if (this.followed?.delete(id) === true && this.followed.size === 0) this.world.queue.isClosed = true;
  }

  finish(view: RunView, _faultless: unknown, extend: Extend): readonly Verdict[] {
    const { world, search } = this;
    if (!this.hasOperations || !this.isDecidable(view)) return [];
    const waiting = this.waiting();
    if (waiting.length === 0) return [HELD];
    // A keep-alive probe may end the operation.
    const from = Math.max(view.now, connectionsDueAt(world));
    const until = from + waiting.reduce((most, { within }) => Math.max(most, within), 0);
    // The shrinker asks for a run because it expects its violation.
    if (world.mayContinue && world.soughtCheck === undefined) {
      this.pendingWork = { follow: () => this.follow(waiting, until), hasEnded: () => this.stuck().length === 0 };
      return [HELD];
    }
    const extended = extend((later) => hangsOf(later).follow(waiting, until));
    const later = extended && hangsOf(extended);
    if (later?.extension === undefined) return [];
    if (later.stuck().length === 0) return [HELD];
    // An exception or a limit has ended the extension early.
    if (!later.extension.isOver) return [];
    const problems = problemsOf(later.stuck(), view, later.world.now);
    const { exceptions } = world;
    for (const { subject, witness } of problems.filter((one) => exceptionFor(exceptions, one) === 'accepted'))
      this.workWarnings.push(diagnostic('hanging-operation', subject, witness.sentence));
    return [verdictOnProblems(CHECK, problems, { search, exceptions, hasFaults: view.firstFaultAt !== undefined })];
  }

  /**
   * An operation may wait forever under a permanent fault, and for another one that the shrinker has removed. A closed queue
   * means that the run has ended early, or is an extended run itself.
   */
  private isDecidable({ healedAt, faults }: RunView): boolean {
    const { withholding, queue, soughtCheck = NO_OPERATION_HANGS } = this.world;
    const hasHealed = healedAt !== undefined && faults.every(({ fault }) => fault?.stays !== true);
    return hasHealed && withholding === undefined && !queue.isClosed && soughtCheck === NO_OPERATION_HANGS;
  }

  /** A crash ends the operations of its node. */
  private waiting(): Pending[] {
    return [...this.pending.values()].filter(({ node, life }) => node.life === life);
  }

  private stuck(): Pending[] {
    return this.waiting().filter(({ id }) => this.followed?.has(id));
  }

  /** Makes this run continue after its end while one of the operations is pending. They may be those of an identical run. */
  private follow(operations: readonly Pending[], until: Micros): void {
    this.followed = new Set(operations.map(({ id }) => id));
    this.world.exploration.isRunning = () => {
      const stuck = this.stuck();
      if (stuck[0] === undefined) return false;
      this.extension ??= new Extension(this.world, stuck[0], until);
      return this.extension.continues(stuck);
    };
  }
}

/** Describes the first operation of each name. `reached` is the end of the extended run. */
function problemsOf(stuck: readonly Pending[], view: RunView, reached: Micros): DefaultProblem[] {
  const healed = (view.firstFaultAt ?? Infinity) < view.now ? ', although all faults have healed' : '';
  const operationOf = ({ id }: Pending): Operation => view.operations[id] as Operation;
  return [...Map.groupBy(stuck, (one) => operationOf(one).f)].map(([f, group]) => {
    const first = group[0] as Pending;
    const { id, node, at, site } = first;
    const line = sourceLine(site);
    const name = `${`${f} ${operationOf(first).key}`.trim()} on ${node.id}${line ? ` (${line})` : ''}`;
    const others = group.length > 1 ? `. The same is true of ${plural(group.length - 1, `later ${f} operation`)}` : '';
    const sentence = `${name} began at ${instantText(at)}, and is still pending when the run is extended to ${instantText(reached)}${healed}${others}`;
    const witness = {
      sentence,
      at: view.now,
      operations: [id],
      nodes: [node.id],
      subject: f,
      facts: { kind: KIND },
      exception: EXCEPTION,
    };
    return { code: 'hanging-operation', subject: f, witness, ways: [`${KIND}: ${f}`] };
  });
}

const all = new Attachment<World, Hangs>();

export const hangsOf = (world: World): Hangs => all.getOrInsertComputed(world, () => new Hangs(world));

/**
 * Returns the field that gives the actor of an async node its default check.
 * @throws ConfigError if the option is invalid.
 */
export function defaultChecksOf(world: World, node: string, given?: boolean | AsyncDefaultChecks): HasDefaultChecks {
  const hangs = hangsOf(world);
  hangs.settings.set(node, settingsFrom(given));
  return { [DEFAULT_CHECKS]: hangs };
}
