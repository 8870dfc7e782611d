/** Learns what the programs do when they are idle, and what each operation reads and writes. */
import type { Micros } from '../../../sim/index.ts';
import { isWrite } from '../sessions/exchange.ts';
import { SECOND } from '../sessions/session.ts';
import { isWriteStep } from '../sessions/step-resources.ts';
import type { Task } from '../sessions/task.ts';
import type { GatedCall } from '../steps/gate-types.ts';
import type { Batch } from './batch.ts';
import { evict, keysReadBy, reading } from './caches.ts';
import { digestOf, footprintOf, intersects, isEffect, tableOf, usesData, type Footprint } from './calls.ts';
import { statusesOf } from './findings.ts';
import { alone, backgroundOf } from './interleave.ts';
import { isOk, QUIET, type Execution, type Lab } from './lab.ts';
import { signUpOf } from './operations.ts';
import { Comparison, type Outcome } from './outcomes.ts';
import { NoVerdict, type Operation } from './plan.ts';
import { unrepeatable } from './races.ts';
import { shapeOf, towardsOthers } from './scripts.ts';

/** Traffic is idle if it occurs in this time without requests, which covers jobs that run once a minute. */
const IDLE_TIME: Micros = 65 * SECOND;
/** The least time for which the survey waits for the background work of a write. */
const LEAST_WATCH: Micros = 4 * SECOND;
const MAX_OTHER_USERS = 3;

export interface Profile extends Footprint {
  readonly operation: Operation;
  /** The tables whose existing rows it changes. */
  readonly updates: ReadonlySet<string>;
  readonly effects: number;
  readonly hasJob: boolean;
}

export interface CachedRead {
  readonly operation: Operation;
  /** The tables from which it fills its cache. */
  readonly sources: ReadonlySet<string>;
  readonly cachedIn?: string;
}

const namesOf = (comparison: Comparison, outcome: Outcome): string[] =>
  comparison
    .factsOf(outcome)
    .map(({ change: { table }, column }) => (column === undefined ? table : `${table}.${column}`));

export class Survey {
  readonly writes: Profile[] = [];
  readonly cachedReads: CachedRead[] = [];
  private readonly batch: Batch;
  private readonly lab: Lab;
  private idleCalls: readonly GatedCall[] = [];

  constructor(batch: Batch) {
    this.batch = batch;
    this.lab = batch.lab;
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
      else yield* batch.attempt(operation.route, () => this.profileRead(operation));
    const rankOf = ({ operation }: Profile): number => operations.findIndex(({ route }) => route === operation.route);
    this.writes.sort((a, b) => rankOf(a) - rankOf(b));
  }

  private *learnIdle({ route, step }: Operation): Task {
    const { lab } = this;
    // The jobs of the sign-up and of the start must not count as idle traffic.
    yield* lab.prepare({ setup: [], a: step, routes: [route] }, 15 * SECOND);
    const idle = yield* lab.execute(function* () {
      yield* lab.sleep(IDLE_TIME);
      return { exchanges: [] };
    }, 0);
    this.idleCalls = idle.allCalls;
    const queues = footprintOf(idle.allCalls.filter((call) => lab.isToKeys(call)));
    lab.learn({ idle: [...new Set(idle.allCalls.map(digestOf))] });
    this.note('volatile', [...namesOf(new Comparison(() => false), idle), ...queues.reads, ...queues.writes]);
    this.note('read', footprintOf(idle.allCalls).reads);
  }

  private note(list: 'volatile' | 'read' | 'notCaches', names: Iterable<string>): void {
    this.lab.learn({ [list]: [...new Set([...this.lab.habits[list], ...names])] });
  }

  private *profileWrite(given: Operation): Task {
    for (const operation of [given, ...towardsOthers(given).slice(0, MAX_OTHER_USERS)]) {
      const execution = yield* this.watch(operation);
      const facts = execution && this.batch.comparison().factsOf(execution);
      if (operation === given && !isOk(execution?.exchanges[0])) throw rejection(execution);
      if (execution === undefined || !isOk(execution.exchanges[0])) continue;
      const effects = execution.calls.filter((call) => isEffect(call) && !call.isToProgram).length;
      if (facts?.length === 0 && backgroundOf(execution).length === 0) continue;
      const again = yield* alone(this.lab, operation.step);
      if (!isOk(again.exchanges[0])) throw unrepeatable(execution, again);
      const footprint = footprintOf(execution.calls);
      this.note(
        'read',
        footprint.isOpaque ? [...footprint.reads, ...execution.changes.map(({ table }) => table)] : footprint.reads,
      );
      this.writes.push({
        ...footprint,
        writes: new Set([...footprint.writes, ...execution.changes.map(({ table }) => table)]),
        operation,
        updates: new Set(facts?.flatMap(({ change }) => (change.before === undefined ? [] : change.table))),
        effects,
        hasJob: backgroundOf(execution).length > 0,
      });
      return;
    }
    throw new NoVerdict("it changed nothing in the services; a program's memory and files cannot be compared");
  }

  /** Sends a write, waits for the pollers of what it has written, and learns how long its background work pauses. */
  private *watch({ setup, step, route }: Operation): Task<Execution | undefined> {
    const { lab } = this;
    if (!(yield* lab.prepare({ setup, a: step, routes: [route] }))) return undefined;
    let period = 0;
    const watchOf = (): Micros => {
      const calls = lab.gate.calls.filter((call) => lab.isWork(call));
      period = this.pollingPeriodOf(footprintOf(calls).writes);
      const isQueued = calls.some((call) => isEffect(call) && call.access.isOpaque === true && lab.isToKeys(call));
      const isDelayed = isQueued && calls.every(({ from }) => from === calls[0]?.from);
      return isDelayed ? IDLE_TIME : Math.max(LEAST_WATCH, 1.2 * period);
    };
    const execution = yield* lab.execute(function* () {
      const exchange = yield* lab.send(step);
      yield* lab.sleep(SECOND / 2);
      if (exchange !== undefined && isWrite(exchange.request)) yield* lab.settle(watchOf());
      return { exchanges: [exchange] };
    }, 0);
    const end = execution.exchanges[0]?.end ?? Infinity;
    const times = [end, ...execution.calls.map(({ at }) => at).filter((at) => at > end)];
    const gap = Math.max(0, ...times.slice(1).map((at, i) => at - (times[i] as number)));
    if (backgroundOf(execution).length === 0) return execution;
    const quiet = Math.round(Math.max(2 * QUIET, 1.5 * gap, 1.2 * period));
    lab.learn({ quiet: { ...lab.habits.quiet, [shapeOf(step)]: quiet } });
    return execution;
  }

  /** Returns the longest interval of the idle statements that read one of these tables. */
  private pollingPeriodOf(tables: ReadonlySet<string>): Micros {
    const polls = this.idleCalls.filter(
      (call) => this.lab.isToTables(call) && intersects(footprintOf([call]).reads, tables),
    );
    const periods = [...new Set(polls.map(digestOf))].map((digest) => {
      const own = polls.filter((call) => digestOf(call) === digest);
      const times = own.filter(({ from }) => from === own[0]?.from).map(({ at }) => at);
      return times.length < 2 ? IDLE_TIME / 1.2 : Math.max(...times.slice(1).map((at, i) => at - (times[i] as number)));
    });
    return Math.max(0, ...periods);
  }

  /** A key is a cache if the read, without it, reads other data and sets the key again. */
  private *profileRead(operation: Operation): Task {
    const { lab } = this;
    const { setup, step, route } = operation;
    if (!(yield* lab.prepare({ setup, a: step, routes: [route] }))) return;
    const twice = yield* lab.execute(function* () {
      const readings = [yield* reading(lab, step), yield* reading(lab, step)] as const;
      return { exchanges: [readings[0].exchange], readings };
    }, 0);
    const [first, warm] = twice.readings;
    if (!isOk(warm.exchange)) return;
    this.note('read', footprintOf(first.calls).reads);
    // A read may create a row that is missing, which does not make its table a statistic.
    const counted = twice.changes.filter(({ kind, before }) => kind !== 'tables' || before !== undefined);
    const logged = twice.changes.filter((one) =>
      twice.changes.some((other) => other !== one && other.table === one.table),
    );
    this.note('volatile', namesOf(new Comparison(() => false), { ...twice, changes: [...counted, ...logged] }));
    const sourceCalls = ({ calls }: typeof warm): GatedCall[] =>
      calls.filter((call) => !lab.isToKeys(call) && usesData(call));
    const sources = new Set<string>();
    for (const key of keysReadBy(lab, warm)) {
      const { cold } = yield* lab.execute(function* () {
        yield* reading(lab, step);
        evict(lab, key);
        return { exchanges: [], cold: yield* reading(lab, step) };
      }, 0);
      const isRefilled =
        footprintOf(cold.calls).writes.has(tableOf(key)) && sourceCalls(cold).length > sourceCalls(warm).length;
      this.note(isRefilled ? 'volatile' : 'notCaches', [tableOf(key)]);
      for (const table of isRefilled ? footprintOf(sourceCalls(cold)).reads : []) sources.add(table);
    }
    this.note('read', sources);
    if (sources.size > 0) return void this.cachedReads.push({ operation, sources });
    const skipped = sourceCalls(first).filter((call) => !warm.calls.some((one) => digestOf(one) === digestOf(call)));
    const [call] = skipped.filter((one) => lab.isToTables(one));
    if (call !== undefined && !skipped.some(isEffect) && footprintOf(first.calls).writes.size === 0)
      this.cachedReads.push({ operation, sources: footprintOf(skipped).reads, cachedIn: call.component });
  }
}

const rejection = (execution: Execution | undefined): NoVerdict =>
  new NoVerdict(
    execution?.exchanges[0] === undefined
      ? 'its steps did not provide the values or the user that it needs'
      : `it got ${statusesOf(execution)[0] || 'no response'} once its steps and their jobs had ended`,
  );
