/**
 * Serial equivalence, as in Line-Up (Burckhardt, Dern, Musuvathi and Tan, PLDI 2010): two concurrent requests must end
 * as one of their serial orders does. A request may also be rejected if it has no effect. Only one call is preempted,
 * and the job that a request starts counts as a request of its own.
 */
import type { DifferingCell } from '../../../sim/world/experiment.ts';
import { SECOND } from '../sessions/session.ts';
import type { Task } from '../sessions/task.ts';
import type { GatedCall } from '../steps/gate-types.ts';
import { addressOf, callAt, conflicts, footprintOf, intersects, mayWrite, type Footprint } from './calls.ts';
import { callOf, cellText, differingCells, evidenceOf, ignoreNamesOf, statusesOf, type Finding } from './findings.ts';
import { alone, backgroundOf, holdFor, inTurn, preempt } from './interleave.ts';
import { isOk, type Execution, type Lab } from './lab.ts';
import { NOTHING, type Comparison, type Outcome } from './outcomes.ts';
import { NoVerdict, type Case, type Script } from './plan.ts';
import { excuseOf, expiring, LOG_TABLE, neededRules, omitsOf, SHORT_LIFE, TIMESTAMP, unreadTable } from './rules.ts';
import { needsFirst, swapped } from './scripts.ts';

const MAX_HOLDS = 10;

const STATUS_ONLY = { name: 'status-only', reason: 'the data is that of a serial order' };

const REMEDIES = {
  'lost update':
    'Compute the new value in the UPDATE itself, or lock the row with SELECT … FOR UPDATE in a transaction, or check a version column.',
  'check-then-insert race':
    'Add a unique constraint. If the rule counts rows or compares ranges, lock a parent row with SELECT … FOR UPDATE before the check, or use SERIALIZABLE with a retry.',
  'check-then-act race':
    'Lock the row with SELECT … FOR UPDATE in a transaction before the check, or repeat the check in the WHERE clause of the UPDATE and test its row count.',
  'race on a key': 'Use one atomic command, such as INCR or SET NX, or a script, or WATCH with MULTI.',
};

const okFlags = ({ exchanges }: Execution): string => exchanges.map(isOk).join();

const reversed = (execution: Execution): Execution => ({ ...execution, exchanges: execution.exchanges.toReversed() });

/** The executions with which the interleavings of a script are compared. */
export class RaceReferences {
  /** Those of `a` and of `b` alone. The second is absent if `b` needs the response to `a`. */
  lone: Execution[] = [];
  serial: Execution[] = [];
  private readonly lab: Lab;
  private readonly script: Script;
  private readonly comparison: Comparison;
  private readonly isSpread: boolean;
  private readonly repetitions: (readonly [() => Task<Execution>, Execution])[] = [];
  /** The first calls of jobs, whose holding gives a serial order. */
  private readonly jobStarts = new Set<GatedCall>();

  constructor(lab: Lab, script: Script, comparison: Comparison, isSpread: boolean) {
    this.lab = lab;
    this.script = script;
    this.comparison = comparison;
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
        const hasRead = intersects(footprintOf([call]).writes, footprintOf(polled.length > 0 ? polled : earlier).reads);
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
      this.comparison.factsOf(one).flatMap(({ change }) => (change.before ? `${change.table} ${change.key}` : []));
    const shapeOf = (one: Outcome): string[] =>
      this.comparison.factsOf(one).map(({ change, column }) => `${change.table} ${column}`);
    const sum = [...shapeOf(a), ...shapeOf(b)].sort().join();
    const [first, second = first] = this.serial as [Execution, Execution?];
    return (
      intersects(rowsOf(a), new Set(rowsOf(b))) ||
      this.serial.some((one) => okFlags(one) !== 'true,true' || shapeOf(one).sort().join() !== sum) ||
      !this.comparison.matches(first, [second])
    );
  }

  /**
   * Returns the interleavings to try. Holding a call matters only if the call before it and a later one conflict with
   * the other request. A program's memory is shared on one instance, so there `triesAll` includes the other calls.
   */
  cases(triesAll: boolean): (readonly [side: number, Case])[] {
    return this.directions.flatMap((_, side) => {
      const { calls } = this.lone[side] as Execution;
      const other = this.footprintOfOther(side);
      const conflicting = calls.map((call) => conflicts(footprintOf([call]), other));
      const background = backgroundOf(this.lone[side] as Execution);
      const useful = calls.filter((call, at) => {
        const isBetween = conflicting.slice(0, at).includes(true) && conflicting.slice(at).includes(true);
        const startsJob = call === background[0];
        const isPossible = !this.jobStarts.has(call) && (!needsFirst(this.script) || background.includes(call));
        return isPossible && (triesAll || startsJob || (isBetween && conflicting[at - 1] === true));
      });
      return useful.slice(0, MAX_HOLDS).map((call) => [side, this.caseOf(side, call)] as const);
    });
  }

  /** `execution` has the requests in the order of the script. */
  judge(side: number, held: Case, execution: Execution): Finding | undefined {
    const { comparison, serial, lone, script } = this;
    const flags = execution.exchanges.map(isOk);
    const orders = script.b === 'same' ? [...serial, ...serial.map(reversed)] : serial;
    const alike = orders.filter((one) => okFlags(one) === okFlags(execution));
    const isBoth = !flags.includes(false);
    const survivor = flags[0] ? lone[0] : flags[1] ? (lone[1] ?? lone[0]) : NOTHING;
    const allowed: Outcome[] = [...alike, ...(isBoth || survivor === undefined ? [] : [survivor])];
    if (comparison.matches(execution, allowed)) return undefined;
    const always = [LOG_TABLE, TIMESTAMP, expiring(SHORT_LIFE)];
    // If both requests got through although one had to be rejected, a second row matters even if nothing reads it.
    const rules = allowed.length > 0 ? [...always, unreadTable(this.lab.habits)] : always;
    const lenient = neededRules(rules, (omits) => comparison.matches(execution, allowed, omits));
    const asSerial = neededRules(rules, (omits) => comparison.matches(execution, serial, omits));
    // Two users who are both told that they have the one seat leave the data of a serial order.
    const isContested = isBoth && !comparison.matches(serial[0] as Execution, serial.slice(1, 2), omitsOf(rules));
    const isBroken = isContested && this.directions.length > 1 && alike.length === 0;
    const excuses = lenient ?? (asSerial && !isBroken ? [STATUS_ONLY, ...asSerial] : undefined);
    const candidates = allowed.length > 0 ? allowed : serial;
    const cells = differingCells(comparison, execution, candidates, excuses ? undefined : omitsOf(rules));
    return { ...this.describe(side, held, execution, cells, alike.length > 0), excuse: excuses && excuseOf(excuses) };
  }

  private describe(
    side: number,
    held: Case,
    execution: Execution,
    cells: DifferingCell[],
    isAccepted: boolean,
  ): Finding {
    const { script, serial } = this;
    const { culprit, write, read } = this.blame(side, execution);
    const inOrder = (one: Execution): Execution => (side === 0 ? one : reversed(one));
    const expectedStatuses = [
      ...new Map(serial.map((one) => statusesOf(inOrder(one))).map((one) => [one.join(), one])).values(),
    ];
    const tables = footprintOf(write ? [write] : []).writes;
    const cell = cells.find(({ table }) => tables.has(table)) ?? cells[0];
    const statuses = `they get ${statusesOf(inOrder(execution)).join(' and ')}; in turn they get ${expectedStatuses.map((one) => one.join(' and ')).join(', or ')}`;
    const [a, b] = held.script.routes;
    const isJob =
      execution.caught !== undefined && execution.caught.at >= (execution.exchanges[side]?.end ?? Infinity) - 1000;
    const subject = isJob ? `${b} during the job of ${a}` : a === b ? `${a} twice at once` : `${b} during ${a}`;
    const users = typeof script.b === 'object' && script.b.user !== script.a.user ? ', by two users' : '';
    const isKey =
      this.lab.stores.some(({ kind }) => kind === 'keys') &&
      /^(?!INSERT|UPDATE|DELETE|COMMIT)[A-Z]+ [^/]/.test(write?.name ?? '');
    const isInsert = write?.name.startsWith('INSERT') === true && cell?.column === undefined;
    const diagnosis = isKey
      ? 'race on a key'
      : isInsert
        ? 'check-then-insert race'
        : isAccepted
          ? 'lost update'
          : 'check-then-act race';
    return {
      cause: `${culprit} acts on outdated ${[...footprintOf(read ? [read] : []).reads][0] ?? 'data'}`,
      sentence: `${subject}${users}: ${cell === undefined ? statuses : cellText(cell, 'in either order')}`,
      evidence: {
        ...evidenceOf(held, inOrder(execution)),
        expectedStatuses,
        ...(write && { staleWrite: callOf(write) }),
        ...(read && { staleRead: callOf(read) }),
        cells: cell === undefined ? [] : [cell, ...cells.filter((one) => one !== cell)],
        diagnosis,
        remedy: REMEDIES[diagnosis],
        ignore: ignoreNamesOf(cells),
      },
    };
  }

  /** The held request acts on outdated data, unless the other one has read it and then waited for a lock. */
  private blame(side: number, { calls, allCalls, caught, releasedAt = 0, exchanges }: Execution): Blame {
    const { routes } = this.script;
    const heldAt = calls.indexOf(caught as GatedCall);
    const during = calls.slice(heldAt + 1).filter(({ at }) => at < releasedAt);
    const isWaiting = (exchanges[1 - side]?.end ?? 0) > releasedAt;
    const blocked = during.find((call) => isWaiting && mayWrite(call) && (call.repliedAt ?? Infinity) >= releasedAt);
    const later = [...calls.slice(heldAt, heldAt + 1), ...calls.slice(heldAt + 1 + during.length)];
    const other = this.footprintOfOther(blocked ? 1 - side : side);
    const writes = later.filter((call) => mayWrite(call) && !call.isToProgram);
    const write = blocked ?? writes.find((call) => conflicts(footprintOf([call]), other)) ?? writes[0];
    const before = blocked
      ? during.slice(0, during.indexOf(blocked))
      : allCalls.slice(0, allCalls.indexOf(caught as GatedCall));
    const reads = before.filter((call) => !mayWrite(call) && intersects(footprintOf([call]).reads, other.writes));
    const written = footprintOf(write ? [write] : []).writes;
    const read = reads.findLast((call) => intersects(footprintOf([call]).reads, written)) ?? reads.at(-1);
    const lone = this.lone[side] as Execution;
    const twin = caught && callAt(addressOf(caught, calls), lone.calls);
    const isJob = blocked === undefined && twin !== undefined && backgroundOf(lone).includes(twin);
    const route = routes[blocked ? 1 - side : side] as string;
    return { culprit: isJob ? `the job of ${route}` : route, write, read };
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
      action: 'hold',
      at: addressOf(call, calls),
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

interface Blame {
  readonly culprit: string;
  readonly write: GatedCall | undefined;
  readonly read: GatedCall | undefined;
}

export const unrepeatable = (first: Execution, second: Execution): NoVerdict =>
  new NoVerdict(
    `it got ${statusesOf(first).join(' and ')}, and after a restore ${statusesOf(second).join(' and ')}, so it depends on state that cannot be restored, such as a program's memory or files`,
  );

export function* interleaved(lab: Lab, side: number, held: Case): Task<Execution> {
  const execution = yield* lab.execute(() => preempt(lab, held), lab.quietAfter(held.script.a, held.script.b));
  return side === 0 ? execution : reversed(execution);
}
