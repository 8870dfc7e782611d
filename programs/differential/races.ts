/**
 * Serial equivalence, as in Line-Up (Burckhardt, Dern, Musuvathi and Tan, PLDI 2010): two concurrent requests must end
 * as one of their serial orders does. A request may also be rejected if it has no effect. Only one call is preempted,
 * and the job that a request starts counts as a request of its own.
 */
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import type { Batch } from './batch.ts';
import { addressOf, conflicts, footprintOf, intersects, isEffect, mayWrite, type Footprint } from './calls.ts';
import { compareSteadyRows } from './drift.ts';
import { differingCells, statusesOf, type Finding } from './findings.ts';
import { withoutGuessing } from './guesses.ts';
import { alone, backgroundOf, holdFor, inTurn, preempt, stopBefore } from './interleave.ts';
import { isOk, QUIET, type Execution, type Lab } from './lab.ts';
import { NOTHING, type Comparison, type Omits, type Outcome } from './outcomes.ts';
import { NoVerdict, type Case, type Script } from './plan.ts';
import { checksKey, describeRace } from './race-finding.ts';
import { isCreatedOnDemand, ON_DEMAND, spentTwice, STATUS_ONLY } from './race-rules.ts';
import { RECORDED, recordsRejection } from './recovery.ts';
import {
  eventLog,
  excuseOf,
  expiring,
  ignorableData,
  logTable,
  neededRules,
  omitsOf,
  readCounter,
  SHORT_LIFE,
  timestamp,
  unreadTable,
  type Leniency,
} from './rules.ts';
import { needsFirst, swapped } from './scripts.ts';
import { NOW } from './times.ts';

/** The calls of a request that are held: those between conflicting calls, and others for a program's memory. */
const MAX_HOLDS = { conflicting: 40, others: 10 };

const okFlags = ({ exchanges }: Execution): string => exchanges.map(isOk).join();

const reversed = (execution: Execution): Execution => ({ ...execution, exchanges: execution.exchanges.toReversed() });

/** `side` is 0 if the script's first request is held, and 1 for the second. */
export type Interleaving = readonly [side: number, Case];

/** The executions with which the interleavings of a script are compared. */
export class RaceReferences {
  /** Those of `a` and of `b` alone. The second is absent if `b` needs the response to `a`. */
  lone: Execution[] = [];
  serial: Execution[] = [];
  readonly comparison: Comparison;
  private readonly batch: Batch;
  private readonly lab: Lab;
  private readonly script: Script;
  private readonly isSpread: boolean;
  private readonly repetitions: (readonly [() => Task<Execution>, Execution])[] = [];
  /** The first calls of jobs, whose holding gives a serial order. */
  private readonly jobStarts = new Set<GatedCall>();

  constructor(batch: Batch, script: Script, isSpread: boolean) {
    this.batch = batch;
    this.lab = batch.lab;
    this.script = script;
    this.comparison = batch.comparison();
    this.isSpread = isSpread;
  }

  /** The script, and the one in which `b` comes first. */
  get directions(): Script[] {
    const { script } = this;
    return script.b === 'same' || needsFirst(script) ? [script] : [script, swapped(script)];
  }

  /** Returns false if one of the requests never succeeds. */
  *collect(): Task<boolean> {
    const { lab, script, isSpread, directions } = this;
    const first = yield* this.add(() => inTurn(lab, script, isSpread));
    if (!isOk(first.exchanges[0]) || first.exchanges[1] === undefined) return false;
    this.serial.push(first);
    for (const one of directions) this.lone.push(yield* this.add(() => alone(lab, one.a)));
    const hasJob = backgroundOf(this.lone[0] as Execution).length > 0;
    if (![first.exchanges[1], this.lone.at(-1)?.exchanges[0]].some(isOk) && !hasJob) return false;
    if (directions.length > 1)
      this.serial.push(reversed(yield* this.add(() => inTurn(lab, swapped(script), isSpread))));
    yield* compareSteadyRows(this.batch, this.comparison, script, first.calls);
    return true;
  }

  /** Adds the orders in which the second request comes between the first and its job. */
  *collectJobOrders(): Task {
    const { lab, isSpread } = this;
    for (const [side, script] of this.directions.entries()) {
      const lone = this.lone[side] as Execution;
      const background = backgroundOf(lone);
      const starts = background.filter(
        (call) => background.find(({ component }) => component === call.component) === call,
      );
      const orders = starts.map((call) => {
        // A job that has read the data before this call, as a poller has, is already in progress.
        const earlier = lone.allCalls.filter(
          ({ at, from }) => at < call.at && from === call.from && !background.some((one) => one.at === at),
        );
        const polled = earlier.filter((one) => !lone.calls.includes(one));
        const hasRead =
          polled.length > 0
            ? intersects(footprintOf(background).writes, footprintOf(polled.filter((one) => lab.isToTables(one))).reads)
            : intersects(footprintOf([call]).writes, footprintOf(earlier).reads);
        if (hasRead) return () => inTurn(lab, script, isSpread, false);
        this.jobStarts.add(call);
        const held = this.caseOf(side, call);
        return () => lab.execute(() => preempt(lab, held), lab.quietAfter(script.a, script.b));
      });
      for (const order of orders) {
        const execution = yield* this.add(order);
        this.serial.push(side === 0 ? execution : reversed(execution));
      }
    }
  }

  /**
   * Repeats every reference, to learn the generated columns.
   * @throws NoVerdict if a status changes.
   */
  *repeat(pause = 1.1 * SECOND): Task {
    yield* this.lab.sleep(pause);
    for (const [order, earlier] of this.repetitions) {
      const again = yield* order();
      if (okFlags(again) !== okFlags(earlier)) throw unrepeatable(earlier, again);
      this.comparison.learn(earlier, again);
    }
  }

  /** Whether one request affects the other, or both change one row. */
  get interact(): boolean {
    const [a, b] = this.lone;
    if (a === undefined || b === undefined || !isOk(b.exchanges[0])) return true;
    const rowsOf = (one: Outcome): string[] =>
      this.comparison.factsOf(one).flatMap(({ change }) => (change.before ? `${change.table} ${change.identity}` : []));
    const shapeOf = (one: Outcome): string[] =>
      this.comparison.factsOf(one).map(({ change, column }) => `${change.table} ${column}`);
    const sum = [...shapeOf(a), ...shapeOf(b)].sort().join();
    const [first, second = first] = this.serial as [Execution, Execution?];
    return (
      intersects(rowsOf(a), new Set(rowsOf(b))) ||
      this.serial.some((one) => okFlags(one) !== 'true,true' || shapeOf(one).sort().join() !== sum) ||
      !this.comparison.matches(first, [second], (change, _column, value) => !change.before || value === NOW)
    );
  }

  /**
   * Returns the interleavings to try. Holding a call matters only if the call before it and a later one conflict with
   * the other request. A program's memory is shared on one instance, so there `triesAll` includes the other calls.
   */
  cases(triesAll: boolean): Interleaving[] {
    return this.directions.flatMap((_, side) => {
      const { calls } = this.lone[side] as Execution;
      const other = this.footprintOfOther(side);
      const conflicting = calls.map((call) => conflicts(footprintOf([call]), other));
      const background = backgroundOf(this.lone[side] as Execution);
      const isPossible = (call: GatedCall): boolean => !needsFirst(this.script) || background.includes(call);
      const isUseful = (call: GatedCall, at: number): boolean => {
        const isBetween = conflicting[at - 1] === true && conflicting.includes(true, at);
        const startsJob = background.includes(call) && call.at - (calls[at - 1]?.at ?? 0) > QUIET;
        return isBetween || startsJob || call === background[0];
      };
      const useful = calls.filter(isUseful).sort((a, b) => Number(mayWrite(b)) - Number(mayWrite(a)));
      const chosen = [
        ...this.batch.limited(useful, MAX_HOLDS.conflicting, this.script.routes[side], 'places for a second request'),
        ...(triesAll ? calls.slice(0, MAX_HOLDS.others) : []),
      ];
      const held = calls.filter((call) => chosen.includes(call) && isPossible(call) && !this.jobStarts.has(call));
      // One statement that checks and writes can race until it has committed.
      const checking = calls.filter(
        (call, at) => call.access.checksFirst && isEffect(call) && conflicting[at] && isPossible(call),
      );
      return [
        ...held.map((call) => this.caseOf(side, call)),
        ...checking.map((call): Case => ({
          ...this.caseOf(side, call),
          action: 'hold commit',
          at: addressOf(call, calls),
        })),
      ].map((one) => [side, one] as const);
    });
  }

  /** Returns interleavings in lockstep if a request reads a key that the other writes, and then writes itself. */
  lockstepCases(): Interleaving[] {
    const { lab, script } = this;
    if (needsFirst(script)) return [];
    const isOneRoute = script.routes[0] === script.routes[1];
    return this.directions.flatMap((_, side) => {
      const { calls } = this.lone[side] as Execution;
      const { writes } = this.footprintOfOther(side);
      const check = calls.findLastIndex(
        (call, at) => checksKey(lab, call, writes) && calls.slice(at + 1).some(mayWrite),
      );
      // Requests for different routes reach their checks after different numbers of calls.
      const starts = calls.slice(0, check + 1).slice(0, isOneRoute ? 1 - side : MAX_HOLDS.others);
      return starts.map((call): Interleaving => [
        side,
        { ...this.caseOf(side, call), action: 'hold', at: addressOf(call, calls), isLockstep: true },
      ]);
    });
  }

  /** `execution` has the requests in the order of the script. */
  judge(side: number, held: Case, execution: Execution): Finding | undefined {
    return withoutGuessing(this.lab.world.exceptions, (guesses) => this.compare(side, held, execution, guesses));
  }

  private compare(side: number, held: Case, execution: Execution, guesses: boolean): Finding | undefined {
    const { comparison, serial, lone, script } = this;
    const flags = execution.exchanges.map(isOk);
    const orders = script.b === 'same' ? [...serial, ...serial.map(reversed)] : serial;
    const alike = orders.filter((one) => okFlags(one) === okFlags(execution));
    const isBoth = !flags.includes(false);
    const survivor = flags[0] ? lone[0] : flags[1] ? (lone[1] ?? lone[0]) : NOTHING;
    // A request may leave something behind even if it is rejected without a race.
    const rejected = flags.includes(true) ? [] : lone.filter(({ exchanges }) => !isOk(exchanges[0]));
    const allowed: Outcome[] = [...alike, ...rejected, ...(isBoth || survivor === undefined ? [] : [survivor])];
    if (comparison.matches(execution, allowed)) return undefined;
    const { habits } = this.lab;
    const always = [logTable(habits), timestamp(habits), ...(guesses ? [expiring(SHORT_LIFE)] : [])];
    // If both requests got through although one had to be rejected, a second row matters even if nothing reads it.
    const ifAccepted = [readCounter(habits), ...(guesses ? [unreadTable(habits)] : []), eventLog(habits)];
    const rules = allowed.length > 0 ? [...always, ...ifAccepted] : always;
    const lenient = neededRules(rules, (omits) => comparison.matches(execution, allowed, omits));
    const asSerial = neededRules(rules, (omits) => comparison.matches(execution, serial, omits));
    // Two users who are both told that they have the one seat leave the data of a serial order.
    const isContested = isBoth && !comparison.matches(serial[0] as Execution, serial.slice(1, 2), omitsOf(rules));
    // If a serial order has these statuses and other data, a response has misinformed its user.
    const isBroken = alike.length > 0 || (isContested && this.directions.length > 1);
    const isStatusOnly = asSerial !== undefined && !isBroken;
    const facts = isStatusOnly && isBoth ? comparison.factsOf(execution, omitsOf(rules)) : [];
    const spent = spentTwice(facts, serial[0] as Execution, script);
    const ofLoser = isBoth ? undefined : survivor && this.excuseLoser(execution, survivor, omitsOf(rules));
    const excuses = lenient ?? (isStatusOnly && !spent ? [STATUS_ONLY, ...asSerial] : ofLoser && [ofLoser]);
    const candidates = allowed.length > 0 ? allowed : serial;
    const cells = differingCells(comparison, execution, candidates, excuses ? undefined : omitsOf(rules));
    const inOrder = (one: Execution): Execution => (side === 0 ? one : reversed(one));
    const twin = excuses ? undefined : serial.find((one) => comparison.matches(execution, [one], omitsOf(rules)));
    const race = {
      held,
      execution: inOrder(execution),
      serial: serial.map(inOrder),
      lone: lone[side] as Execution,
      footprints: [this.footprintOfOther(1 - side), this.footprintOfOther(side)] as const,
      isAccepted: alike.length > 0,
      coversAllOrders: serial.every((order) => comparison.matches(order, candidates)),
      contrasts: candidates.flatMap((one) => differingCells(comparison, execution, [one], omitsOf(rules)).slice(0, 1)),
      spent,
      sameData: alike.length > 0 && twin !== undefined ? inOrder(twin) : undefined,
    };
    const finding = describeRace(this.lab, race, cells);
    const ignore = lenient ? ignorableData(comparison, execution, allowed, lenient) : [];
    return { ...finding, excuse: excuses && excuseOf(excuses), evidence: { ...finding.evidence, ignore } };
  }

  /** Returns the rule that explains what the rejected requests have added to the effects of the `survivor`. */
  private excuseLoser(execution: Execution, survivor: Outcome, omits: Omits): Omit<Leniency, 'omits'> | undefined {
    const { comparison, lone, serial } = this;
    const left = comparison.differenceOf(execution, survivor, omits);
    if (recordsRejection(comparison, execution, left, [...lone, ...serial])) return RECORDED;
    return isCreatedOnDemand(this.lab.habits, execution, left, serial) ? ON_DEMAND : undefined;
  }

  private footprintOfOther(side: number): Footprint {
    const other = this.script.b === 'same' ? this.lone[0] : this.lone[1 - side];
    const { calls, changes } = other !== undefined && isOk(other.exchanges[0]) ? other : (this.serial[0] as Execution);
    const declared = footprintOf(calls);
    // Triggers and cascades write tables that no statement names.
    return { ...declared, writes: new Set([...declared.writes, ...changes.map(({ table }) => table)]) };
  }

  private caseOf(side: number, call: GatedCall): Case {
    const { calls } = this.lone[side] as Execution;
    const patience = holdFor((this.serial[0] as Execution).exchanges[1 - side]);
    const longest = Math.max(patience, holdFor(this.lone.at(side === 0 ? -1 : 0)?.exchanges[0]));
    const script = this.directions[side] as Script;
    return {
      oracle: 'race',
      script,
      ...stopBefore(this.lab, call, calls, this.isSpread),
      isSpread: this.isSpread,
      patience: longest,
    };
  }

  private *add(order: () => Task<Execution>): Task<Execution> {
    const execution = yield* order();
    this.repetitions.push([order, execution]);
    return execution;
  }
}

export const unrepeatable = (first: Execution, second: Execution): NoVerdict =>
  new NoVerdict(
    'unrepeatable',
    `it got ${statusesOf(first).join(' and ')}, and after a restore ${statusesOf(second).join(' and ')}, so it depends on state that cannot be restored, such as a program's memory or files`,
  );

export function* interleaved(lab: Lab, side: number, held: Case): Task<Execution> {
  const execution = yield* lab.execute(() => preempt(lab, held), lab.quietAfter(held.script.a, held.script.b));
  return side === 0 ? execution : reversed(execution);
}
