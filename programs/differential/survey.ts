/** Learns what the programs do when they are idle, and what each operation reads and writes. */
import { SECOND } from '../clients/sessions/session.ts';
import { isWriteStep } from '../clients/sessions/step-resources.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { Batch } from './batch.ts';
import { digestOf, footprintOf, intersects, isEffect, mayWrite, traceOf, type Footprint } from './calls.ts';
import { learnRoles, type Sample } from './data-roles.ts';
import { compareSteadyRows } from './drift.ts';
import { statusesOf } from './findings.ts';
import { alone, backgroundOf } from './interleave.ts';
import { IDLE_TIME, JobWatcher } from './job-watcher.ts';
import { isOk, type Execution, type Lab } from './lab.ts';
import { otherKindsOf, otherModesOf, signUpOf } from './operations.ts';
import { cellsOf, Comparison, isInTable, isNew, nameOfFact, NOTHING, type Fact, type Omits } from './outcomes.ts';
import { NoVerdict, type Operation, type ScriptStep } from './plan.ts';
import { unrepeatable } from './races.ts';
import { ReadSurvey } from './read-survey.ts';
import { JOB_QUEUE, timestamp } from './rules.ts';
import { after, prepares, scriptOf, sharedSteps, towardsOthers } from './scripts.ts';
import { NOW } from './times.ts';
import { withEachNumberRaised, withOtherValues, withOtherWords } from './values.ts';

const MAX_OTHER_USERS = 3;
/** The number of other values of its enums with which a request is tried. */
const MAX_KINDS = 12;
/** The Redis commands for lists and streams, with which a consumer looks for work. */
const CONSUMING = /^(B?[LR]|X)[A-Z]+ /;
/** The number of writes that are tried in other states, and of the other writes that are sent before each. */
const VARIANTS = { writes: 24, states: 5 };

export interface Profile extends Footprint {
  readonly operation: Operation;
  /** The tables whose existing rows it changes. */
  readonly updates: ReadonlySet<string>;
  /** The tables and columns that it changes. */
  readonly data: readonly string[];
  /** The names of its calls, and the directions in which it changes numbers. */
  readonly signature: string;
  readonly effects: number;
  readonly hasJob: boolean;
  /** Whether it is a further version of a route, in a state in which that does more. */
  readonly isVariant: boolean;
}

function directionOf({ change: { before, after: now }, column = '' }: Fact): string[] {
  const difference = Number(cellsOf(now).get(column) ?? NaN) - Number(cellsOf(before).get(column) ?? NaN);
  return Number.isNaN(difference) ? [] : [`${column} ${Math.sign(difference)}`];
}

export class Survey {
  readonly writes: Profile[] = [];
  /** The writes that are rejected once the jobs of their preparation have ended, such as a cancellation. */
  readonly rejected: Operation[] = [];
  readonly reads: ReadSurvey;
  private readonly batch: Batch;
  private readonly lab: Lab;
  private readonly samples: Sample[] = [];
  private watcher!: JobWatcher;

  constructor(batch: Batch) {
    this.batch = batch;
    this.lab = batch.lab;
    this.reads = new ReadSurvey(batch.lab);
  }

  /** The profiles keep the order of the operations. */
  *run(given: readonly Operation[]): Task {
    const { batch, lab } = this;
    const [first] = given;
    if (first === undefined || (yield* batch.attempt('the services', () => this.learnIdle(first))) === undefined)
      return;
    const operations = [
      ...given,
      ...signUpOf(lab.services).filter(({ route }) => !given.some((one) => one.route === route)),
    ];
    // A write is profiled before it prepares another operation, so that its job is waited for.
    for (const operation of operations.toSorted((a, b) => a.setup.length - b.setup.length))
      if (isWriteStep(operation.step)) yield* batch.attempt(operation.route, () => this.profileWrite(operation));
      else yield* batch.attempt(operation.route, () => this.reads.profile(operation));
    for (const operation of this.writingReads())
      yield* batch.attempt(operation.route, () => this.profileWrite(operation));
    for (const { operation } of this.writes.filter((one) => !one.operation.step.isTimed))
      for (const other of [
        ...batch.limited(otherKindsOf(lab.services, operation), MAX_KINDS, operation.route, 'kinds'),
        ...otherModesOf(operation),
      ])
        yield* batch.attempt(other.route, () => this.profileOtherKind(other));
    for (const [operation, reads] of this.reads.emptyLists.splice(0))
      yield* batch.attempt(operation.route, () => this.profileFilledList(operation, reads));
    const rankOf = ({ operation }: Profile): number => operations.findIndex(({ route }) => route === operation.route);
    this.writes.sort((a, b) => rankOf(a) - rankOf(b));
    const plain = this.writes.filter(({ operation }) => !operation.step.isTimed);
    const actions = plain.filter(({ operation, updates }) => operation.setup.length > 0 && updates.size > 0);
    for (const profile of actions.slice(0, VARIANTS.writes))
      yield* batch.attempt(profile.operation.route, () => this.findRicherState(profile, plain));
    this.writes.sort((a, b) => rankOf(a) - rankOf(b));
    this.reportUncompared();
    yield* learnRoles(
      batch,
      [...this.samples, ...this.reads.samples].map((one) => this.compared(one)),
      this.reads.calls,
    );
  }

  /** Returns the facts of an execution, including those in rows that a periodic job may leave alone. */
  private factsOf(execution: Execution, omits?: Omits): Fact[] {
    const { volatile, drifting = [] } = this.lab.habits;
    const written = [...footprintOf(execution.calls).writes];
    const isOwn = (name: string): boolean => drifting.includes(name) && written.some((table) => isInTable(name, table));
    return this.batch.comparison(volatile.filter((name) => !isOwn(name))).factsOf(execution, omits);
  }

  private compared({ operation, execution }: Sample): Sample {
    const changes = [...new Set(this.factsOf(execution).map(({ change }) => change))];
    return { operation, execution: { ...execution, changes } };
  }

  /** Returns the reads that do more than append to a log. Those that write by the same calls share a middleware. */
  private writingReads(): Operation[] {
    const writing = this.reads.samples.filter(({ execution }) =>
      this.factsOf(execution).some((fact) => !isNew(fact) || footprintOf(execution.calls).reads.has(fact.change.table)),
    );
    const alike = Map.groupBy(writing, ({ execution: { calls } }) =>
      traceOf(calls.slice(0, calls.findLastIndex(mayWrite) + 1)),
    );
    return [...alike.values()].map(([first]) => (first as Sample).operation);
  }

  /** Lists the data that writes change, and that is left out. A cache has a check of its own. */
  private reportUncompared(): void {
    const { batch, lab } = this;
    const { volatile, volatileKeys = [], drifting = [] } = lab.habits;
    const omitted = [...volatile, ...volatileKeys.filter((key) => !this.reads.caches.has(key))];
    const written = new Set(this.writes.flatMap(({ writes }) => [...writes]));
    for (const addition of lab.additions) batch.skip('schema-extended', 'the schema', addition, true);
    for (const table of written) {
      const [queue] = JOB_QUEUE.exec(table) ?? [];
      if (queue !== undefined)
        batch.skip('job-records', `${queue}*`, 'only the effects of these jobs are compared', true);
      for (const name of omitted.filter((one) => queue === undefined && isInTable(one, table)))
        if (drifting.includes(name))
          batch.skip('background-data', name, 'only the rows that a periodic job leaves alone are compared', true);
        else batch.skip('volatile-data', name, 'reads or background work change it too', true);
    }
  }

  private *learnIdle({ route, step }: Operation): Task {
    const { lab } = this;
    // The jobs of the sign-up and of the start must not count as idle traffic.
    yield* lab.prepare({ setup: [], a: step, routes: [route] }, 15 * SECOND);
    const idle = yield* lab.execute(function* () {
      yield* lab.sleep(IDLE_TIME);
      return { exchanges: [] };
    }, 0);
    this.watcher = new JobWatcher(lab, idle.allCalls);
    const queues = footprintOf(idle.allCalls.filter((call) => lab.isToKeys(call) && CONSUMING.test(call.name))).reads;
    const keys = footprintOf(idle.allCalls.filter((call) => lab.isToKeys(call))).writes;
    const facts = new Comparison(() => false).factsOf(idle);
    const isHeartbeat = ({ column = '', cells }: Fact): boolean => cells.get(column) === NOW;
    const business = facts.filter((fact) => !isHeartbeat(fact) && fact.change.expiresIn === undefined);
    const changed = business.filter(
      ({ change: { kind, table } }) => !(kind === 'keys' && queues.has(table)) && !JOB_QUEUE.test(table),
    );
    const isDrifting = (key: string): boolean =>
      changed.some(({ change }) => change.kind === 'keys' && change.table === key);
    lab.learn({ idle: [...new Set(idle.allCalls.map(digestOf))] });
    lab.note('volatile', facts.map(nameOfFact));
    lab.note(
      'volatileKeys',
      [...queues, ...keys].filter((key) => !isDrifting(key)),
    );
    lab.note('drifting', changed.map(nameOfFact));
    lab.note('read', footprintOf(idle.allCalls).reads);
  }

  private *profileWrite(given: Operation): Task {
    if (this.writes.some(({ operation }) => operation.route === given.route))
      return yield* this.profileOtherKind(given);
    const withStep = (step: ScriptStep): Operation => ({ ...given, step });
    const others = [
      ...[withOtherValues(given.step), withOtherWords(given.step)].map(withStep),
      ...towardsOthers(given).slice(0, MAX_OTHER_USERS),
      ...withEachNumberRaised(given.step).map(withStep),
    ];
    for (const operation of [given, ...others]) {
      const execution = yield* this.watcher.watch(operation);
      if (operation === given && !isOk(execution?.exchanges[0])) {
        this.rejected.push(given);
        throw rejection(execution);
      }
      if (execution === undefined || !isOk(execution.exchanges[0])) continue;
      const facts = this.factsOf(execution, timestamp(this.lab.habits).omits);
      if (facts.length > 0 || backgroundOf(execution).length > 0) return yield* this.add(operation, execution, false);
    }
    // A write that only sets a time, such as `deleted_at`, is a write too.
    const execution = yield* this.watcher.watch(given);
    if (execution && this.factsOf(execution).length > 0) return yield* this.add(given, execution, false);
    throw nothingToCompare(execution);
  }

  /** Another kind of a request is kept if it does something else than store its kind. */
  private *profileOtherKind(operation: Operation): Task {
    const execution = yield* this.watcher.watch(operation);
    if (execution === undefined || !isOk(execution.exchanges[0])) return;
    const known = this.writes.filter((one) => one.operation.route === operation.route);
    const { signature } = this.profileOf(operation, execution, false);
    if (known.every((one) => one.signature !== signature)) yield* this.add(operation, execution, false);
  }

  /** `watched` includes the work of a timed job, if there is one. */
  private *add(operation: Operation, watched: Execution, isVariant: boolean): Task {
    const again = yield* alone(this.lab, operation.step);
    if (!isOk(again.exchanges[0])) throw unrepeatable(watched, again);
    const comparison = this.batch.comparison();
    if (comparison.factsOf(again).length === 0 && this.factsOf(again).length > 0) {
      yield* compareSteadyRows(this.batch, comparison, scriptOf(operation), again.calls);
      if (comparison.factsOf(again).length === 0) throw nothingToCompare(again);
    }
    this.samples.push({ operation, execution: again });
    this.writes.push(this.profileOf(operation, again, isVariant));
    if (this.watcher.timed.has(watched))
      this.writes.push(
        this.profileOf({ ...operation, step: { ...operation.step, isTimed: true } }, watched, isVariant),
      );
  }

  private profileOf(operation: Operation, execution: Execution, isVariant: boolean): Profile {
    const footprint = footprintOf(execution.calls);
    const changed = execution.changes.map(({ table }) => table);
    const facts = this.factsOf(execution);
    this.lab.note('read', footprint.isOpaque ? [...footprint.reads, ...changed] : footprint.reads);
    return {
      ...footprint,
      writes: new Set([...footprint.writes, ...changed]),
      operation,
      updates: new Set(facts.flatMap(({ change }) => (change.before === undefined ? [] : change.table))),
      data: facts.map(nameOfFact),
      signature: [...execution.calls.map(({ name }) => name), ...facts.flatMap(directionOf)].join(),
      effects: execution.calls.filter((call) => isEffect(call) && !call.isToProgram).length,
      hasJob: backgroundOf(execution).length > 0,
      isVariant,
    };
  }

  /** An exploration stops at a write's first success, but cancelling a paid order does more than cancelling a new one. */
  private *findRicherState(own: Profile, all: readonly Profile[]): Task {
    const y = own.operation;
    const changesItsData = (other: Profile): boolean =>
      other !== own &&
      !prepares(other.operation, y) &&
      !prepares(y, other.operation) &&
      intersects(other.writes, own.reads);
    const candidates = all
      .filter((other) => changesItsData(other) && sharedSteps(other.operation, y) > 0)
      .sort((a, b) => b.writes.size - a.writes.size)
      .slice(0, VARIANTS.states);
    let best: { readonly operation: Operation; readonly added: number } | undefined;
    for (const { operation: x } of candidates) {
      const operation = after(x, y);
      if (!(yield* this.lab.prepare(scriptOf(operation)))) continue;
      const { exchanges, calls } = yield* alone(this.lab, operation.step);
      const added = [...footprintOf(calls).writes].filter((table) => !own.writes.has(table)).length;
      if (isOk(exchanges[0]) && added > (best?.added ?? 0)) best = { operation, added };
    }
    const watched = best && (yield* this.watcher.watch(best.operation));
    if (best !== undefined && watched !== undefined) yield* this.add(best.operation, watched, true);
  }

  /** A program may not cache an empty result, and nothing in it can become stale. */
  private *profileFilledList(read: Operation, tables: ReadonlySet<string>): Task {
    const creation = this.writes.find(
      ({ operation: { step }, writes }) => step.request.startsWith('POST') && intersects(writes, tables),
    );
    if (creation !== undefined && !prepares(creation.operation, read))
      yield* this.reads.profile(after(creation.operation, read));
  }
}

function nothingToCompare(execution: Execution | undefined): NoVerdict {
  const written = footprintOf(execution?.calls ?? []).writes;
  const facts = new Comparison(({ table }) => !written.has(table)).factsOf(execution ?? NOTHING);
  return facts.length > 0
    ? new NoVerdict(
        'no-data-compared',
        `it only changes data that is not compared: ${[...new Set(facts.map(nameOfFact))].join(', ')}`,
      )
    : new NoVerdict(
        'no-data-changed',
        "no data changed in the services; a program's memory and files cannot be compared",
      );
}

const rejection = (execution: Execution | undefined): NoVerdict =>
  new NoVerdict(
    execution?.exchanges[0] === undefined ? 'setup-failed' : 'request-failed',
    execution?.exchanges[0] === undefined
      ? 'its steps did not provide the values or the user that it needs'
      : `it got ${statusesOf(execution)[0] || 'no response'} once its steps and their jobs had ended`,
  );
