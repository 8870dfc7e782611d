/**
 * Nobody has to go back: of each key the end shows the last write that was acknowledged, or one that may have come after it.
 *
 * For stores that keep one value a key, where a lost write that was overwritten later has left no trace. Values written are unique.
 * O(operations).
 */
import { canonicalJson } from '../base/json.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { noneAnswered, nothingJudged } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface LastWritesOptions {
  /** What each key holds at the end; undefined while nobody can say. */
  readonly values: (view: RunView) => ReadonlyMap<string, unknown> | undefined;
  /** The operation that writes: its key and, as its input, the value. Default `write`. */
  readonly f?: string;
  /** Default `the last acknowledged write is there`. */
  readonly name?: string;
}

const LAST_WRITES_OPTIONS: OptionFields<LastWritesOptions> = {
  values: 'a function from the view of a run to the value of each key',
  f: true,
  name: true,
};

/** Violated when a key is back at a value that was replaced, or at none. */
export function lastWritesKept(options: LastWritesOptions): Check {
  checkOptions(options, LAST_WRITES_OPTIONS, 'lastWritesKept');
  const { values, f = 'write', name = 'the last acknowledged write is there' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const held = values(view);
    if (held === undefined)
      return { ...base, status: 'undecided', message: 'nobody is up at the end to say what is there' };
    const written = view.operations.filter((op) => op.f === f && op.key !== undefined);
    const last = lastAcknowledged(written);
    if (last.size === 0) return nothingJudged({ name, kind: 'history' }, noneAnswered([f], view.operations));
    const writers = new Map(written.map((op) => [`${op.key} ${canonicalJson(op.input)}`, op]));
    const lost = [...last.values()].filter((op) => {
      const value = held.get(op.key as string);
      const writer = writers.get(`${op.key} ${canonicalJson(value ?? null)}`);
      // Who wrote what is there now was done before the lost write began: nothing can have put them in the other order.
      return (
        value === undefined || (writer !== undefined && writer.outcome === 'ok' && writer.completedAt < op.invokedAt)
      );
    });
    const [first] = lost;
    if (first === undefined)
      return {
        ...base,
        status: 'held',
        message: `${last.size} keys hold their last acknowledged write, or a later one`,
      };
    const sentence =
      `${lost.length} of ${last.size} keys have lost their last acknowledged write: ${first.client} wrote ${canonicalJson(first.input)} to ` +
      `${first.key}, acknowledged at ${instantText(first.completedAt)}, and at the end it holds ${canonicalJson(held.get(first.key as string) ?? null)}`;
    const operations = lost.slice(0, 5).map(({ id }) => id);
    return {
      ...base,
      status: 'violated',
      message: sentence,
      witness: {
        sentence,
        at: first.completedAt,
        operations,
        facts: { kind: 'lost', keys: last.size, lost: lost.length },
      },
    };
  };
  return {
    name,
    kind: 'history',
    promise: `of each key the last acknowledged ${f}, or a later one, is there at the end`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** By key the write that began last among those acknowledged. */
function lastAcknowledged(written: readonly Operation[]): ReadonlyMap<string, Operation> {
  const last = new Map<string, Operation>();
  for (const op of written) {
    const key = op.key as string;
    if (op.outcome === 'ok' && op.invokedAt > (last.get(key)?.invokedAt ?? -1)) last.set(key, op);
  }
  return last;
}
