/**
 * Fault equivalence, as in Sieve (Sun et al., OSDI 2022): after one fault and the recovery from it, an acknowledged
 * request must have the effects that it has without the fault. A failed request must have those or none.
 */
import { listed } from '../os/protocols/decoder.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { GateAction, GatedCall } from '../calls/gate-types.ts';
import type { Batch } from './batch.ts';
import { addressOf, callAt, footprintOf, isEffect, traceOf } from './calls.ts';
import { compareSteadyRows } from './drift.ts';
import {
  callOf,
  cellText,
  dataOf,
  differingCells,
  evidenceOf,
  MAX_CELLS,
  statusesOf,
  type Finding,
} from './findings.ts';
import { withoutGuessing } from './guesses.ts';
import { alone, backgroundOf, inTurn, statesDuring, trapAt } from './interleave.ts';
import { isOk, type Acted, type Execution, type Lab } from './lab.ts';
import { isNew, NOTHING, type Comparison, type Difference, type Fact, type Omits, type Outcome } from './outcomes.ts';
import { NoVerdict, type CallAddress, type Case, type Script } from './plan.ts';
import { unrepeatable } from './races.ts';
import { attemptCount, isCompensated, RECORDED, type Observed } from './recovery.ts';
import * as rules from './rules.ts';

/** The time to recover: for a client's retries, for a job whose worker has died, and for a periodic repair. */
export const RECOVERY = { least: 6 * SECOND, request: 12 * SECOND, job: 70 * SECOND, repair: 330 * SECOND };
const MAX_POINTS = 24;

const RETRY = { name: 'retry-completes', reason: 'a retry of the request completes it' };

const ACTIONS: Readonly<Record<string, string>> = {
  drop: 'was lost',
  'lose reply': 'lost its reply',
  kill: 'was followed by a crash',
};

const REMEDIES = {
  'repeated call': 'Send an idempotency key that is the same in every attempt, such as the id of the order.',
  'repeated request':
    'The request is idempotent only while nothing fails. Store its idempotency key under a unique constraint, in the same transaction as its effect.',
  'repeated effect':
    'Make the work idempotent: record its id under a unique constraint, in the same transaction as its effect.',
  'lost effect':
    'Use an outbox: record the pending work in the transaction of the first write, and let a job retry it until it has succeeded.',
  'partial write': 'Make the writes in one transaction.',
};

export interface FaultFinding extends Finding {
  /** Whether an effect is missing, so that more time might help. */
  readonly isIncomplete: boolean;
}

export interface FaultExecution extends Execution {
  /** The outcome before the client has retried a request that failed and left changes. */
  readonly beforeRetry?: Observed | undefined;
}

/** `isDone` may end the wait for the recovery early. */
export const withFault = (
  lab: Lab,
  { script, action, at, patience = 0 }: Case,
  isDone?: (outcome: Observed, isAcknowledged: boolean) => boolean,
): Task<FaultExecution> =>
  lab.execute(function* (): Task<Acted & Pick<FaultExecution, 'beforeRetry'>> {
    const { date, world } = lab;
    const trap = trapAt(lab, action as GateAction, at as CallAddress);
    const exchange = yield* lab.send(script.a);
    yield* lab.sleep(lab.timeUntilJob);
    const end = world.now + patience;
    for (let pause = RECOVERY.least; world.now < end; pause *= 1.5) {
      yield* lab.sleep(isDone === undefined ? patience : Math.min(pause, end - world.now));
      if (trap.caught !== undefined && isDone?.(lab.observe(date), isOk(exchange)) === true) break;
    }
    trap.release();
    if (action === 'kill') yield* lab.awaitPrograms();
    const acted = { exchanges: [exchange], caught: trap.caught };
    const beforeRetry = isOk(exchange) ? undefined : lab.observe(date);
    if (beforeRetry === undefined || beforeRetry.changes.length === 0) return acted;
    yield* lab.send(script.a);
    return { ...acted, beforeRetry };
  }, lab.quietAfter(script.a));

/** The executions of a request without a fault. */
export class FaultReferences {
  /** The first has ended as soon as it was quiet. The others have waited as long as an execution with a fault. */
  readonly executions: Execution[] = [];
  /** What happens in that time without the request. */
  private readonly untouched: Outcome[] = [NOTHING];
  /** Whether the request has its effects once if it is sent twice, as with an idempotency key. */
  private isIdempotent = false;
  /** The data before each effect. Only a difference needs it. */
  private states: readonly Outcome[] | undefined;
  private readonly batch: Batch;
  private readonly lab: Lab;
  private readonly script: Script;
  readonly comparison: Comparison;

  constructor(batch: Batch, script: Script) {
    this.batch = batch;
    this.lab = batch.lab;
    this.script = script;
    this.comparison = batch.comparison();
  }

  get first(): Execution {
    return this.executions[0] as Execution;
  }

  /** @throws NoVerdict if the request does not succeed each time. */
  *repeat(pause = 1.1 * SECOND): Task {
    if (this.executions.length > 0) yield* this.lab.sleep(pause);
    const execution = yield* alone(this.lab, this.script.a);
    const [first] = this.executions;
    if (!isOk(execution.exchanges[0]))
      throw first ? unrepeatable(first, execution) : new NoVerdict('request-failed', 'it did not succeed again');
    if (first !== undefined) return this.comparison.learn(first, execution);
    this.executions.push(execution);
    yield* compareSteadyRows(this.batch, this.comparison, this.script, execution.calls);
  }

  *collectStates(): Task {
    this.states ??= yield* statesDuring(this.lab, this.script.a, this.first.calls.filter(isEffect).length);
  }

  /** Call it once the generated columns are known. */
  *checkIdempotence(): Task {
    const twice = yield* inTurn(this.lab, { ...this.script, b: 'same' });
    const bookkeeping = [rules.logTable, rules.timestamp, rules.readCounter].map((rule) => rule(this.lab.habits));
    this.isIdempotent = this.comparison.matches(twice, [this.first], rules.omitsOf(bookkeeping));
  }

  /** Allows for what time alone changes, and if it `restarts` for what a program writes whenever it starts. */
  *collectLate({ action, at, patience = 0, isAcknowledged, hasCrashed }: Case, restarts: boolean): Task {
    const { lab, script } = this;
    const isRestarted = restarts && (action === 'kill' || hasCrashed === true);
    const late = yield* lab.execute(function* () {
      const exchanges = [yield* lab.send(script.a)];
      yield* lab.settle(lab.quietAfter(script.a));
      if (isRestarted) lab.gate.restart((at as CallAddress).component);
      yield* lab.sleep(patience);
      yield* lab.awaitPrograms();
      return { exchanges };
    }, lab.quietAfter(script.a));
    if (isOk(late.exchanges[0])) this.executions.push(late);
    if (isRestarted) this.omitStartUpData(late);
    if (lab.habits.idle.length === 0 || isAcknowledged === true) return;
    const waiting = function* (): Task<Acted> {
      yield* lab.sleep(patience);
      return { exchanges: [] };
    };
    this.untouched.push(yield* lab.execute(waiting, lab.quietAfter(script.a)));
  }

  /** Returns the compared tables that an execution has changed, and that the request alone leaves as they are. */
  foreignTables(outcome: Outcome): string[] {
    const own = new Set([...this.first.changes.map(({ table }) => table), ...footprintOf(this.first.calls).writes]);
    return this.comparison
      .factsOf(outcome)
      .map(({ change }) => change.table)
      .filter((table) => !own.has(table));
  }

  /** What a start writes, as in a backfill, depends on how far the request has got, so no reference can match it. */
  private omitStartUpData(restarted: Execution): void {
    const { batch, comparison } = this;
    const { ignores } = comparison;
    const tables = this.foreignTables(restarted);
    for (const table of tables) batch.skip('start-up-data', table, 'a program changes it after each restart', true);
    comparison.ignores = (change, column) => tables.includes(change.table) || ignores(change, column);
  }

  /** A request with one effect can go wrong only by repeating it, and its last effect leaves nothing to interrupt. */
  cases(kills: boolean): Case[] {
    const { script, first } = this;
    const background = backgroundOf(first);
    const all = (script.a.isTimed ? background : first.calls).filter(isEffect);
    const effects = this.batch.limited(all, MAX_POINTS, script.routes[0], 'places for a fault');
    const direct = effects.filter(({ isToProgram }) => !isToProgram);
    const patience = background.length > 0 ? RECOVERY.job : RECOVERY.request;
    return effects.flatMap((call) => {
      const isLast = direct.findLast(({ from }) => from === call.from) === call;
      const isFinal = background.length === 0 ? call === direct.at(-1) : isLast && !background.includes(call);
      const isFirstOfRequest = call === effects[0] && !background.includes(call);
      const losses: GateAction[] = isFirstOfRequest && direct.length < 2 ? ['lose reply'] : ['drop', 'lose reply'];
      const isWorthKilling = !isFinal || (background.length > 0 && call === effects[0]);
      const actions: GateAction[] = kills ? (isWorthKilling && !call.isToProgram ? ['kill'] : []) : losses;
      return actions.map((action): Case => ({
        oracle: 'fault',
        script,
        action,
        at: addressOf(call, first.calls, background.includes(call)),
        patience,
      }));
    });
  }

  /** Whether the data is as it should be, so that waiting would show nothing. A job queue that is not compared may yet redeliver. */
  isDone(outcome: Observed, isAcknowledged: boolean): boolean {
    const { lab, first } = this;
    const isHidden = (call: GatedCall): boolean =>
      isEffect(call) &&
      (!lab.isToTables(call) ? lab.mayQueue(call) : call.access.writes.some((table) => rules.JOB_QUEUE.test(table)));
    if (!isAcknowledged && this.comparison.matches(outcome, [NOTHING])) return true;
    const omits = rules.omitsOf([...this.attemptRule(outcome), rules.logTable(lab.habits), rules.expiringLock(first)]);
    return !first.calls.some(isHidden) && this.comparison.matches(outcome, this.executions, omits);
  }

  judge(faulty: Case, execution: FaultExecution): FaultFinding | undefined {
    return withoutGuessing(this.lab.world.exceptions, (guesses) => this.compare(faulty, execution, guesses));
  }

  private compare(faulty: Case, execution: FaultExecution, guesses: boolean): FaultFinding | undefined {
    const { comparison, executions, first } = this;
    const { beforeRetry } = execution;
    const point = callAt(faulty.at as CallAddress, first.calls);
    const outcome = beforeRetry ?? execution;
    const leniencies = this.leniencies(outcome, point, guesses);
    const omits = rules.omitsOf(leniencies);
    const isRetried = beforeRetry !== undefined && this.completes(beforeRetry, execution, omits);
    const allowed = isOk(execution.exchanges[0]) ? executions : [...executions, ...this.untouched];
    const lenient = rules.neededRules(leniencies, (some) => comparison.matches(outcome, allowed, some));
    const isComplete = beforeRetry !== undefined && comparison.matches(beforeRetry, [first], omits);
    if (this.isIdempotent && isComplete && !isRetried) return this.describe(faulty, execution, execution, omits);
    if (lenient?.length === 0) return undefined;
    if (lenient !== undefined) {
      const matched = comparison.byDistance(outcome, allowed, omits).slice(0, 1);
      const finding = this.describe(faulty, execution, outcome, () => false, matched);
      const ignore = rules.ignorableData(comparison, outcome, matched, lenient);
      return { ...finding, excuse: rules.excuseOf(lenient), evidence: { ...finding.evidence, ignore } };
    }
    const ended = { ...outcome, isAcknowledged: isOk(execution.exchanges[0]) };
    const isUndone = this.states && isCompensated(comparison, ended, { execution: first, states: this.states }, omits);
    const excuse = isRetried ? RETRY : isUndone ? RECORDED : undefined;
    return { ...this.describe(faulty, execution, outcome, omits), excuse: excuse && rules.excuseOf([excuse]) };
  }

  private attemptRule(outcome: Observed): rules.Leniency[] {
    const { lab, first, states } = this;
    return states === undefined ? [] : [attemptCount(lab.habits, outcome, { execution: first, states })];
  }

  private completes(attempt: Outcome, retried: Outcome, omits: Omits): boolean {
    const { comparison, executions } = this;
    const isReplaced = rules.replacedByRetry(comparison, attempt, retried);
    const kept = { ...retried, changes: retried.changes.filter((change) => !isReplaced(change)) };
    return [retried, kept].some((one) => comparison.matches(one, executions, omits));
  }

  /**
   * Returns the route to blame. If the fault has separated or repeated the writes of a route that this request calls in
   * another program, it is that route, so that all its callers share one finding.
   */
  private brokenRoute({ script, action }: Case, point: GatedCall | undefined, isRepeated: boolean): string {
    const { calls } = this.first;
    const isWithin = (outer: GatedCall, { from, at }: GatedCall): boolean =>
      outer.isToProgram && outer.to === from && outer.at <= at && at <= (outer.repliedAt ?? 0);
    const outer = point && calls.findLast((call) => isWithin(call, point));
    const effects = calls.filter((call) => outer !== undefined && isEffect(call) && isWithin(outer, call));
    const firstMissing = effects.indexOf(point as GatedCall) + Number(action !== 'drop');
    const isInside = isRepeated || (firstMissing > 0 && firstMissing < effects.length);
    const route = (isInside ? outer?.name : undefined) ?? script.routes[0];
    return (route as string).replace(/ at .*/, '').replace(/\{.*?\}|(?<=\/):\w+/g, '{id}');
  }

  /** `outcome` is the execution's own, or that before its retry. */
  private describe(
    faulty: Case,
    execution: FaultExecution,
    outcome: Outcome,
    omits: Omits,
    expected: readonly Outcome[] = this.executions,
  ): FaultFinding {
    const { comparison, first } = this;
    const point = callAt(faulty.at as CallAddress, first.calls);
    const nearest = comparison.byDistance(outcome, expected, omits)[0] as Outcome;
    const difference = comparison.differenceOf(outcome, nearest, omits);
    const cells = differingCells(comparison, outcome, [nearest], omits);
    const isRetry = execution.beforeRetry !== undefined && outcome === execution;
    const diagnosis = isRetry ? 'repeated request' : this.diagnose(difference, execution, point);
    const isRepeated = diagnosis.startsWith('repeated');
    const cell = cells.find(({ table }) => isRepeated && table === repeatedOf(difference)?.change.table) ?? cells[0];
    const { name, component } = faulty.at as CallAddress;
    const [route] = faulty.script.routes;
    const isWorker = point !== undefined && point.from !== first.calls[0]?.from && backgroundOf(first).includes(point);
    const isAcknowledged = isOk(execution.exchanges[0]);
    const [status] = statusesOf(execution);
    const told = isAcknowledged ? `got ${status}` : status === 0 ? 'got no response' : `failed with ${status}`;
    const changed = listed(comparison.factsOf(outcome, omits).map(({ change }) => change.table));
    const left = isAcknowledged || isRepeated ? '' : `, after it had changed ${changed}`;
    const fault = `${name} from ${component} ${ACTIONS[faulty.action as string]}${isRetry ? ', and was retried' : left}`;
    const culprit = isWorker ? `the job of ${route}` : this.brokenRoute(faulty, point, isRepeated);
    const code = isRepeated ? 'repeated-effect' : isWorker ? 'lost-effect' : 'partial-write';
    const effects = execution.calls.filter((call) => isEffect(call) && call.from === execution.caught?.from);
    const from = Math.max(0, effects.indexOf(execution.caught as GatedCall) - 1);
    const violation = { code, subject: culprit, ...(code !== 'partial-write' && cell && { data: cell.table }) };
    return {
      data: dataOf(cells),
      trace: traceOf(first.calls),
      culprits: effects.slice(from, from + 2).map(callOf),
      violation,
      ...(isWorker && { formerViolation: { ...violation, subject: component } }),
      sentence: `${route} ${told} when ${fault}: ${cell && cellText(cell, 'without the fault')}`,
      isIncomplete: !isRepeated,
      evidence: {
        ...evidenceOf(faulty, execution),
        expectedStatuses: [statusesOf(first)],
        cells: cells.slice(0, MAX_CELLS),
        diagnosis,
        remedy: REMEDIES[diagnosis],
        ignore: [],
      },
    };
  }

  private leniencies(outcome: Observed, point: GatedCall | undefined, guesses: boolean): rules.Leniency[] {
    const effects = this.first.calls.filter((call) => isEffect(call) && call.from === point?.from);
    const at = effects.indexOf(point as GatedCall);
    const isBesideMail = effects
      .slice(Math.max(0, at - 1), at + 1)
      .some(({ access }) => access.writes.includes('mail'));
    const count = ({ changes }: Outcome, table: string): number => changes.filter((one) => one.table === table).length;
    const isRepeated = (table: string): boolean =>
      count(outcome, table) > count(this.first, table) && count(this.first, table) > 0;
    const redelivery: rules.Leniency = {
      name: 'at-least-once',
      reason: 'a sender that does not know whether its message has arrived must send it again',
      omits: ({ kind, table }) => (kind === 'messages' || (kind === 'mail' && isBesideMail)) && isRepeated(table),
    };
    const { habits } = this.lab;
    return [
      rules.logTable(habits),
      rules.timestamp(habits),
      rules.readCounter(habits),
      rules.idCounter(habits),
      ...this.attemptRule(outcome),
      redelivery,
      rules.expiringLock(this.first),
      ...(guesses ? [rules.expiring(Infinity), rules.unreadTable(habits)] : []),
      rules.eventLog(habits),
    ];
  }

  private diagnose(difference: Difference, { calls }: Execution, point: GatedCall | undefined): keyof typeof REMEDIES {
    const { first } = this;
    const repeated = repeatedOf(difference);
    if (
      repeated !== undefined &&
      (isNew(repeated) || calls.filter(isEffect).length > first.calls.filter(isEffect).length)
    )
      return repeated.change.kind === 'calls' ? 'repeated call' : 'repeated effect';
    const effects = first.calls.filter((call) => isEffect(call) && call.from === (point ?? call).from);
    const isOneStore = effects.every(({ to }) => to === effects[0]?.to);
    return isOneStore &&
      difference.missing.every(({ change }) => change.kind === 'tables') &&
      backgroundOf(first).length === 0
      ? 'partial write'
      : 'lost effect';
  }
}

/** Returns a new item beyond the usual number, or a value that has changed by another amount than usual. */
function repeatedOf({ surplus, missing }: Difference): Fact | undefined {
  const count = (facts: readonly Fact[], { change }: Fact): number =>
    facts.filter((one) => isNew(one) && one.change.table === change.table).length;
  const isRecounted = ({ change, column = '', cells }: Fact): boolean =>
    Number.isFinite(Number(cells.get(column))) &&
    missing.some(
      (one) => one.change.table === change.table && one.change.identity === change.identity && one.column === column,
    );
  return surplus.find((one) => isNew(one) && count(surplus, one) > count(missing, one)) ?? surplus.find(isRecounted);
}
