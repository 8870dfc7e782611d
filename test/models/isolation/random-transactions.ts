/** Runs randomly interleaved list-append transactions, and returns a history for the isolation checker. */
import { isolationState, TransactionTable, type IsolationRules, type StatementOutcome } from '../../../models/index.ts';
import type { Operation } from '../../../sim/index.ts';
import { numbers } from '../../check/register-histories.ts';

type Micro = ['r', string, unknown] | ['append', string, number];

interface Running {
  readonly op: number;
  readonly id: number;
  readonly plan: readonly Micro[];
  readonly done: Micro[];
  isWaiting: boolean;
}

const KEYS = ['x', 'y', 'z'];
const CLIENTS = 4;

export interface RandomRun {
  readonly operations: readonly Operation[];
  readonly aborted: readonly string[];
  /** The state that the table still holds after all transactions have finished. */
  readonly left: { readonly transactions: number; readonly locks: number; readonly waiting: number };
}

const randomPlan = (below: (bound: number) => number, nextValue: () => number): Micro[] =>
  Array.from({ length: 2 + below(3) }, (): Micro => {
    const key = KEYS[below(KEYS.length)] as string;
    return below(2) === 0 ? ['r', key, null] : ['append', key, nextValue()];
  });

const invoked = (id: number, client: number, input: readonly Micro[], at: number): Operation =>
  ({
    id,
    client: `c${client}`,
    f: 'txn',
    key: '',
    input,
    output: undefined,
    outcome: 'pending',
    invoked: at,
    completed: Number.MAX_SAFE_INTEGER,
    invokedAt: at,
    completedAt: Number.MAX_SAFE_INTEGER,
  }) as Operation;

export function randomTransactions(rules: IsolationRules, seed: number, count = 30): RandomRun {
  const below = numbers(seed);
  const table = new TransactionTable(rules);
  const state = isolationState(KEYS.map((key) => [key, []]));
  const operations: Operation[] = [];
  const aborted: string[] = [];
  const running = new Map<number, Running>();
  let event = 0;
  let values = 0;

  const begin = (client: number, plan = randomPlan(below, () => ++values)): void => {
    const op = operations.length;
    operations.push(invoked(op, client, plan, event++));
    running.set(client, { op, id: table.begin(state), plan, done: [], isWaiting: false });
  };
  const end = (client: number, txn: Running, outcome: 'ok' | 'fail'): void => {
    const at = event++;
    const output = outcome === 'ok' ? txn.done : undefined;
    operations[txn.op] = { ...(operations[txn.op] as Operation), outcome, output, completed: at, completedAt: at };
    running.delete(client);
  };
  const note = (client: number, txn: Running, outcome: StatementOutcome): void => {
    txn.isWaiting = outcome.kind === 'waits';
    if (outcome.kind === 'aborted') {
      aborted.push(outcome.why);
      end(client, txn, 'fail');
    } else if (outcome.kind === 'done') {
      const micro = txn.plan[txn.done.length];
      if (micro === undefined) end(client, txn, 'ok');
      else txn.done.push(micro[0] === 'r' ? ['r', micro[1], outcome.rows[0]?.[1] ?? null] : micro);
    }
  };
  const settle = (settled: readonly { readonly transaction: number; readonly outcome: StatementOutcome }[]): void => {
    for (const { transaction, outcome } of settled)
      for (const [client, txn] of running) if (txn.id === transaction) note(client, txn, outcome);
  };

  for (let isLast = false; !isLast || running.size > 0;) {
    const client = below(CLIENTS);
    if (operations.length === count && running.size === 0) {
      // Read every list, so that the order of all appends is known.
      begin(
        client,
        KEYS.map((key): Micro => ['r', key, null]),
      );
      isLast = true;
      continue;
    }
    const txn = running.get(client);
    if (txn === undefined && operations.length < count) begin(client);
    if (txn === undefined || txn.isWaiting) {
      const first = state.waiting[0];
      const isStuck = [...running.values()].every(({ isWaiting }) => isWaiting);
      if (isStuck && first !== undefined) settle(table.abort(state, first, 'timeout').settled);
      continue;
    }
    const [f, key, value] = txn.plan[txn.done.length] ?? ['end', '', 0];
    const { outcome, settled } =
      f === 'end'
        ? table.commit(state, txn.id)
        : table.execute(state, txn.id, f === 'r' ? { op: 'read', key } : { op: 'write', key, append: value });
    note(client, txn, outcome);
    settle(settled);
    if (outcome.kind === 'waits') settle(table.breakDeadlock(state, txn.id));
  }
  const left = { transactions: state.transactions.size, locks: state.locks.size, waiting: state.waiting.length };
  return { operations, aborted, left };
}
