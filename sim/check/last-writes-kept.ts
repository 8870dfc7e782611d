/**
 * Checks that each key ends with its last acknowledged write, or with a write that may have come later.
 *
 * Use it for stores that keep one value per key, where a lost write leaves no trace once it is overwritten. Written
 * values must be unique. The check takes O(operations).
 */
import { undecided } from '../base/undecided.ts';
import { clientText } from '../history/client-groups.ts';
import { canonicalJson } from '../base/json.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, CheckRun, RunView } from './core/check.ts';
import type { LossProbe } from './core/loss.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { noneNamed } from './core/operation-names.ts';
import type { Verdict } from './core/verdict.ts';

export interface LastWritesOptions {
  /** Returns the final value of each key, or undefined if the values cannot be read. */
  readonly values: (view: RunView) => ReadonlyMap<string, unknown> | undefined;
  /**
   * The name of the write operation, whose input is the value.
   * @defaultValue `'write'`
   */
  readonly f?: string;
  /**
   * The title of the check.
   * @defaultValue `'the last acknowledged write is kept'`
   */
  readonly name?: string;
}

const LAST_WRITES_OPTIONS: OptionFields<LastWritesOptions> = {
  values: 'a function from the view of a run to the value of each key',
  f: true,
  name: true,
};

/**
 * Checks that no key loses its last acknowledged write: at the end of the run, no key has reverted to an overwritten
 * value or to no value.
 */
export function lastWritesKept(options: LastWritesOptions): Check {
  checkOptions(options, LAST_WRITES_OPTIONS, 'lastWritesKept');
  const { values, f = 'write', name = 'the last acknowledged write is kept' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const held = values(view);
    if (held === undefined)
      return {
        ...base,
        ...undecided('state-unreadable', 'no node is up at the end of the run, so the values cannot be read'),
      };
    const written = view.operations.filter((op) => op.f === f && op.key !== undefined);
    const last = lastAcknowledged(written);
    if (last.size === 0) return notEvaluated({ name, kind: 'history' }, noneNamed(f, 'f', view.operations));
    const writers = new Map(written.map((op) => [`${op.key} ${canonicalJson(op.input)}`, op]));
    const lost = [...last.values()].filter((op) => {
      const value = held.get(op.key as string);
      const writer = writers.get(`${op.key} ${canonicalJson(value ?? null)}`);
      // Many stores return null for a missing key.
      if (value === undefined || (value === null && writer === undefined)) return true;
      // The write is lost if the final value was acknowledged before the write started, because no valid order puts
      // that value last.
      return writer?.outcome === 'ok' && writer.completedAt < op.invokedAt;
    });
    const [first] = lost;
    if (first === undefined)
      return {
        ...base,
        status: 'held',
        message: `${last.size} keys hold their last acknowledged write, or a later one`,
      };
    const sentence =
      `${lost.length} of ${last.size} keys have lost their last acknowledged write: ${clientText(first)} wrote ${canonicalJson(first.input)} to ` +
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
        lost: { operation: first.id, count: lost.length, acknowledged: last.size },
      },
    };
  };
  return {
    ...titleAndId(name),
    kind: 'history',
    promise: `at the end, each key holds its last acknowledged ${f} or a later one`,
    begin: (view): CheckRun & LossProbe => ({
      finish: () => verdict(view),
      isStored: ({ key, input }) => canonicalJson(values(view)?.get(key as string) ?? null) === canonicalJson(input),
    }),
  };
}

/** Returns, for each key, the acknowledged write that started last. */
function lastAcknowledged(written: readonly Operation[]): ReadonlyMap<string, Operation> {
  const last = new Map<string, Operation>();
  for (const op of written) {
    const key = op.key as string;
    if (op.outcome === 'ok' && op.invokedAt > (last.get(key)?.invokedAt ?? -1)) last.set(key, op);
  }
  return last;
}
