/**
 * Checks transactions with Orrery's isolation checker.
 *
 * Registers do not reveal the order of their writes, and the checker's search for one gives up on long histories. Read
 * uncommitted and read committed need no search: any order of whole transactions will do in which each follows those
 * that it depends on.
 */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import {
  checkTransactions,
  isolation,
  transactionSteps,
  type Check,
  type Level,
  type Operation,
} from '../../../sim/internal.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, show, succeeded, violated } from './history-check.ts';
import type { Finding } from './history-check.ts';

type MicroOperation = readonly [f: string, key: number, value: unknown];

/** Replaces the general checker's advice, which names options that a Maelstrom test does not have. */
const TOO_MANY_ORDERS =
  'no anomaly found, but registers do not reveal the order of their writes, and there are too many orders to try: lower the rate or the time limit, or use txn-list-append';

const stepsOf = transactionSteps<MicroOperation>;

/**
 * Returns a function that lists the transactions that one has read from. With `onlyOverwritten`, a read counts only if
 * it precedes the reader's first write of the key, which Maelstrom takes to order the two writes.
 */
function sourcesIn(transactions: readonly Operation[], onlyOverwritten: boolean): (op: Operation) => Operation[] {
  const writers = new Map<string, Operation>();
  for (const op of transactions)
    for (const [f, key, value] of stepsOf(op)) if (f === 'w') writers.set(`${key} ${value}`, op);
  return (op) =>
    stepsOf(op).flatMap(([f, key, value], i, steps) => {
      const writer = f === 'r' && typeof value === 'number' ? writers.get(`${key} ${value}`) : undefined;
      if (writer === undefined || writer === op) return [];
      return !onlyOverwritten || steps.findIndex((step) => step[0] === 'w' && step[1] === key) > i ? [writer] : [];
    });
}

/** Sorts the transactions topologically, or returns a cycle in which each has the next as a source. */
function sorted(
  transactions: readonly Operation[],
  sourcesOf: (op: Operation) => Operation[],
): { order: Iterable<Operation>; cycle?: Operation[] } {
  const order = new Set<Operation>();
  const entered = new Set<Operation>();
  for (const root of transactions) {
    const path = order.has(root) ? [] : [root];
    for (let op = path.at(-1); op !== undefined; op = path.at(-1)) {
      entered.add(op);
      const source = sourcesOf(op).find((one) => !order.has(one));
      if (source === undefined) order.add(path.pop() as Operation);
      else if (entered.has(source)) return { order, cycle: path.slice(path.indexOf(source)) };
      else path.push(source);
    }
  }
  return { order };
}

/** Decides a weak level for registers, or returns undefined if the general checker has an anomaly to report. */
function checkWeakLevel(operations: readonly Operation[], level: Level): Finding | undefined {
  const transactions = operations.filter(({ f, outcome }) => f === 'txn' && outcome !== 'fail');
  const isUncommitted = level === 'read uncommitted';
  const { order, cycle } = sorted(transactions, sourcesIn(transactions, isUncommitted));
  if (cycle !== undefined) {
    const list = cycle.map((op) => `${describe(op)}: ${show(stepsOf(op))}`).join('; ');
    const sentence = `not ${level}: G0: each of these transactions read and overwrote a value of the next, in a cycle. ${list}`;
    return isUncommitted ? violated('G0', sentence, cycle) : undefined;
  }
  const versions = new Map<string, unknown[]>();
  for (const op of order)
    for (const [f, key, value] of stepsOf(op)) {
      if (!versions.has(String(key))) versions.set(String(key), []);
      if (f === 'w') versions.get(String(key))?.push(value);
    }
  const { status } = checkTransactions(operations, level, { versions: (key) => versions.get(key) ?? [] });
  return status === 'held' ? held(`no anomaly in ${plural(transactions.length, 'transaction')}`) : undefined;
}

/** Written values count up from 1, so a smaller number stands for a missing key, as the zero value of a Go map does. */
const isPlaceholder = ([f, , value]: MicroOperation): boolean => f === 'r' && typeof value === 'number' && value < 1;

/** A placeholder breaks the protocol but no isolation level, so the levels are decided as if it were null. */
function withoutPlaceholders(op: Operation): Operation {
  if (op.outcome !== 'ok' || !stepsOf(op).some(isPlaceholder)) return op;
  return { ...op, output: stepsOf(op).map((step) => (isPlaceholder(step) ? ['r', step[1], null] : step)) };
}

export const missingKeysCheck = (): Check =>
  historyCheck('missing keys read as null', 'a read of a key that has no value returns null', ({ operations }) => {
    let reads = 0;
    for (const op of succeeded(operations, 'txn')) {
      reads += stepsOf(op).filter(([f]) => f === 'r').length;
      const [, key, value] = stepsOf(op).find(isPlaceholder) ?? [];
      if (key === undefined) continue;
      const sentence =
        `${describe(op)} read ${show(value)} from key ${key}, but no client writes that value. A key that has no value must read ` +
        "as null. Maelstrom's protocol requires this too, although Maelstrom may pass such a node";
      return violated('placeholder', sentence, [op]);
    }
    return reads === 0 ? unevaluated('no transaction with a read succeeded') : held(plural(reads, 'read'));
  });

export function isolationCheck(level: Level, hasRegisters: boolean): Check {
  const check = isolation(level);
  const isWeak = hasRegisters && (level === 'read uncommitted' || level === 'read committed');
  return historyCheck(check.name, check.promise, (view) => {
    const operations = hasRegisters ? view.operations.map(withoutPlaceholders) : view.operations;
    if (!succeeded(operations, 'txn').some((op) => stepsOf(op).some(([f]) => f === 'r')))
      return unevaluated('no transaction with a read succeeded');
    const finding =
      (isWeak ? checkWeakLevel(operations, level) : undefined) ?? check.begin({ ...view, operations }).finish();
    return hasRegisters && finding.status === 'undecided' ? { ...finding, message: TOO_MANY_ORDERS } : finding;
  });
}
