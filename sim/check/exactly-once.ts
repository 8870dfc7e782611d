/**
 * Effects at most once, and at least once where that was answered: the promise of an idempotent operation.
 *
 * Looks at the end of the run into what the operations have left behind, such as the lines of a ledger. Violated by an operation with
 * two effects, by one that ended ok without any, by one that certainly failed with one, and by an effect that nobody asked for. An
 * operation of unknown outcome may have had one or none. O(operations + effects).
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { withPending } from './core/pending.ts';
import { noneAnswered, nothingJudged } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface EffectsOptions {
  /** For each effect, in their order, the operation that it is of, as `idOf` names it. undefined: nobody can tell, all are down. */
  readonly effects: (view: RunView) => Iterable<string> | undefined;
  /** What the operation calls itself in the effects. Default: its input, which then is text. */
  readonly idOf?: (op: Operation) => string;
  /**
   * Returns the operations, as `idOf` names them, that still wait in a queue or log at the end of the run. They are reported as pending, not as lost.
   * Return undefined if that cannot be read, for example because a queue is down.
   * @defaultValue nothing is pending
   */
  readonly pending?: (view: RunView) => Iterable<string> | undefined;
  /** The operations that have effects. */
  readonly f: string;
  /** Default `no operation takes effect twice`. */
  readonly name?: string;
}

const EFFECTS_OPTIONS: OptionFields<EffectsOptions> = {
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

export function exactlyOnce(options: EffectsOptions): Check {
  checkOptions(options, EFFECTS_OPTIONS, 'exactlyOnce');
  const { f, name = 'no operation takes effect twice' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const effects = options.effects(view);
    if (effects === undefined)
      return { ...base, status: 'undecided', message: 'nobody is up at the end to say what has been done' };
    const backlog = options.pending === undefined ? [] : options.pending(view);
    const books = balance(view, options, effects, backlog && new Set(backlog));
    const { asked, ok, done, pending } = books;
    // Nobody asked by that name: what took effect cannot be held against them.
    if (asked === 0 && (view.operations.length > 0 || done === 0))
      return nothingJudged({ name, kind: 'history' }, noneAnswered([f], view.operations));
    if (books.fault === undefined) {
      if (ok === 0)
        return nothingJudged(
          { name, kind: 'history' },
          asked === 0 ? noneAnswered([f], []) : `no ${f} succeeded (${asked} sent)`,
        );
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
    promise: `every ${f} that ended ok took effect once, and none twice`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

interface Books {
  readonly asked: number;
  readonly ok: number;
  readonly done: number;
  readonly twice: number;
  readonly pending: number;
  readonly fault: Fault | undefined;
}

function balance(
  view: RunView,
  { f, idOf = (op) => String(op.input) }: EffectsOptions,
  effects: Iterable<string>,
  backlog: ReadonlySet<string> | undefined,
): Books {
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
  const undead = operations.filter((op) => op.outcome === 'fail' && counts.has(idOf(op)));
  const known = new Set(operations.map(idOf));
  const stray = [...counts.keys()].find((id) => !known.has(id));
  const about = (
    kind: Fault['kind'],
    op: Operation | undefined,
    sentence: (op: Operation) => string,
  ): Fault | undefined => op && { kind, sentence: sentence(op), at: op.invokedAt, operations: [op.id] };
  const fault =
    about('twice', twice[0], (op) => {
      const ended = op.outcome === 'ok' ? 'was told of one' : `knows only that it ended "${op.outcome}"`;
      const more = twice.length === 1 ? '' : `; ${twice.length} operations took effect more than once`;
      return `${f} ${idOf(op)} took effect ${counts.get(idOf(op))} times: ${op.client} ${ended}${more}`;
    }) ??
    about(
      'missing',
      missing[0],
      (op) => `${op.client} was told that ${f} ${idOf(op)} is done, and it took no effect`,
    ) ??
    about('failed', undead[0], (op) => `${op.client} was told that ${f} ${idOf(op)} has failed, and it took effect`) ??
    (stray === undefined
      ? undefined
      : {
          kind: 'from-nowhere',
          sentence: `${f} ${stray} took effect, which nobody asked for`,
          at: view.end,
          operations: [],
        });
  const ok = operations.filter((op) => op.outcome === 'ok').length;
  return { asked: operations.length, ok, done, twice: twice.length, pending: open.length - missing.length, fault };
}
