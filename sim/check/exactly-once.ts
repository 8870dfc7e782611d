/**
 * Checks exactly-once processing, the guarantee of an idempotent operation.
 *
 * At the end of the run, the check compares the operations with their effects, such as the entries of a ledger. It
 * takes O(operations + effects).
 */
import { undecided } from '../base/diagnostics/undecided.ts';
import { clientText } from '../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { withPending } from './core/pending.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { noneNamed } from './core/operation-names.ts';
import type { Verdict } from './core/verdict.ts';

export interface ExactlyOnceOptions {
  /**
   * Returns, for each effect in order, the id of the operation that caused it, as `idOf` defines it. Return undefined
   * if the effects cannot be read because all nodes are down.
   */
  readonly effects: (view: RunView) => Iterable<string> | undefined;
  /**
   * Returns the id by which the effects refer to an operation, such as its idempotency key.
   * @defaultValue The operation's input, as a string.
   */
  readonly idOf?: (op: Operation) => string;
  /**
   * Returns the ids of the operations that are still waiting in a queue or log at the end of the run. They are reported
   * as pending, not as lost. Return undefined if the backlog cannot be read, for example because a queue is down.
   * @defaultValue Nothing is pending.
   */
  readonly pending?: (view: RunView) => Iterable<string> | undefined;
  /** The name of the operation to check. */
  readonly f: string;
  /**
   * The title of the check.
   * @defaultValue `'each operation takes effect once'`
   */
  readonly name?: string;
}

const EXACTLY_ONCE_OPTIONS: OptionFields<ExactlyOnceOptions> = {
  effects: 'a function from the view of a run to its effects',
  idOf: true,
  pending: true,
  f: 'the name of an operation',
  name: true,
};

interface Fault {
  readonly kind: 'twice' | 'missing' | 'failed' | 'from-nowhere';
  readonly sentence: string;
  readonly at: number;
  readonly operations: readonly number[];
}

/**
 * Checks exactly-once processing: every successful operation takes effect once. A duplicate effect, a missing effect,
 * an effect of a failed operation and an effect that no client requested all violate it. An operation with an unknown
 * outcome may have one effect or none.
 */
export function exactlyOnce(options: ExactlyOnceOptions): Check {
  checkOptions(options, EXACTLY_ONCE_OPTIONS, 'exactlyOnce');
  const { f, name = 'each operation takes effect once' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const effects = options.effects(view);
    if (effects === undefined)
      return {
        ...base,
        ...undecided('state-unreadable', 'no node is up at the end of the run, so the effects cannot be read'),
      };
    const backlog = options.pending === undefined ? [] : options.pending(view);
    const books = balance(view, options, effects, backlog && new Set(backlog));
    const { asked, ok, done, pending } = books;
    // No operation has this name, so the effects cannot be attributed. That is probably a mismatched name, not a
    // violation.
    if (asked === 0 && (view.operations.length > 0 || done === 0))
      return notEvaluated({ name, kind: 'history' }, noneNamed(f, 'f', view.operations));
    if (books.fault === undefined) {
      if (ok === 0) return notEvaluated({ name, kind: 'history' }, `no ${f} succeeded (${asked} sent)`);
      const message = `${asked} requested, ${ok} succeeded, ${done} took effect, none twice`;
      return withPending({ ...base, status: 'held', message }, { pending, done, isKnown: backlog !== undefined });
    }
    const { kind, sentence, at, operations } = books.fault;
    const facts = { kind, asked: books.asked, ok: books.ok, done: books.done, twice: books.twice };
    const witness = { sentence, at, operations, mandatory: operations, facts };
    return { ...base, status: 'violated', message: sentence, witness };
  };
  return {
    name,
    kind: 'history',
    promise: `every successful ${f} takes effect exactly once, and none takes effect twice`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

interface Tally {
  readonly asked: number;
  readonly ok: number;
  readonly done: number;
  readonly twice: number;
  readonly pending: number;
  readonly fault: Fault | undefined;
}

function balance(
  view: RunView,
  { f, idOf = (op) => String(op.input) }: ExactlyOnceOptions,
  effects: Iterable<string>,
  backlog: ReadonlySet<string> | undefined,
): Tally {
  const counts = new Map<string, number>();
  let done = 0;
  for (const id of effects) {
    counts.set(id, (counts.get(id) ?? 0) + 1);
    done++;
  }
  const operations = view.operations.filter((op) => op.f === f);
  const twice = operations.filter((op) => (counts.get(idOf(op)) ?? 0) > 1);
  const open = operations.filter((op) => op.outcome === 'ok' && !counts.has(idOf(op)));
  const missing = open.filter((op) => backlog?.has(idOf(op)) === false);
  // Retries share an id, so an effect can belong to any attempt that did not fail.
  const mayHaveEffect = new Set(operations.filter((op) => op.outcome !== 'fail').map(idOf));
  const failedButApplied = operations.filter((op) => counts.has(idOf(op)) && !mayHaveEffect.has(idOf(op)));
  const known = new Set(operations.map(idOf));
  const stray = [...counts.keys()].find((id) => !known.has(id));
  const about = (
    kind: Fault['kind'],
    op: Operation | undefined,
    sentence: (op: Operation) => string,
  ): Fault | undefined => op && { kind, sentence: sentence(op), at: op.invokedAt, operations: [op.id] };
  const fault =
    about('twice', twice[0], (op) => {
      const ended = endOf(op);
      const more = twice.length === 1 ? '' : `; ${twice.length} operations took effect more than once`;
      return `${f} ${idOf(op)} took effect ${counts.get(idOf(op))} times: ${clientText(op)} ${ended}${more}`;
    }) ??
    about('missing', missing[0], (op) => `${f} ${idOf(op)} was acknowledged to ${clientText(op)} but had no effect`) ??
    about(
      'failed',
      failedButApplied[0],
      (op) => `${f} ${idOf(op)} was reported to ${clientText(op)} as failed but took effect`,
    ) ??
    (stray === undefined
      ? undefined
      : {
          kind: 'from-nowhere',
          sentence: `${f} ${stray} took effect but no client requested it`,
          at: view.end,
          operations: [],
        });
  const ok = operations.filter((op) => op.outcome === 'ok').length;
  return { asked: operations.length, ok, done, twice: twice.length, pending: open.length - missing.length, fault };
}

/** Says what the client of an operation saw. */
function endOf({ outcome, error }: Operation): string {
  if (outcome === 'ok') return 'received one acknowledgement';
  if (outcome === 'fail') return 'was told that it had failed';
  if (outcome === 'pending') return 'was still waiting';
  return error === 'timeout' ? 'timed out' : 'did not learn the outcome';
}
