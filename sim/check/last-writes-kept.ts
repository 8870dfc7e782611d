/**
 * Checks that each key ends with its last acknowledged write, or with a write that may have come later.
 *
 * Use it for stores that keep one value per key, where a lost write leaves no trace once it is overwritten. Written
 * values must be unique. The check takes O(operations).
 */
import { undecided } from '../base/diagnostics/undecided.ts';
import { clientText } from '../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { comparableJson } from '../base/values/comparable.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, CheckRun, RunView } from './core/check.ts';
import type { LossProbe } from './core/loss.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { noneNamed } from './core/operation-names.ts';
import type { Verdict } from './core/verdict.ts';

export interface LastWritesOptions {
  /** Returns the final value of each key, or undefined if the values cannot be read. Give a deleted key the value null. */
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
    const writers = new Map(written.map((op) => [`${op.key} ${comparableJson(op.input)}`, op]));
    const others = Map.groupBy(
      view.operations.filter((op) => op.f !== f && op.outcome !== 'fail'),
      ({ key }) => key,
    );
    const isRead = readTest(others, writers);
    const keyless = (others.get('') ?? []).filter((op) => !isRead(op));
    const explained: Operation[] = [];
    const lost = [...last.values()].filter((op) => {
      const value = held.get(op.key as string);
      const writer = writers.get(`${op.key} ${comparableJson(value ?? null)}`);
      if (value === undefined) return true;
      // The write is lost if the final value was acknowledged before the write started, because no valid order puts
      // that value last.
      if (writer !== undefined) return precedes(writer, op);
      const onKey = others.get(op.key) ?? [];
      if (!isOlder(value, op, onKey.filter(isRead))) return false;
      // An operation on the key or without a key, such as a delete or a clear, explains any value if it may be later.
      const mayOverwrite = (other: Operation): boolean => !isRead(other) && !precedes(other, op);
      const change = onKey.find(mayOverwrite) ?? keyless.find(mayOverwrite);
      if (change !== undefined) explained.push(change);
      return change === undefined;
    });
    const [first] = lost;
    if (first === undefined) return { ...base, status: 'held', message: heldText(last.size, explained) };
    const sentence =
      `${lost.length} of ${last.size} keys have lost their last acknowledged write: ${clientText(first)} wrote ${comparableJson(first.input)} to ` +
      `${first.key}, acknowledged at ${instantText(first.completedAt)}, and at the end it holds ${comparableJson(held.get(first.key as string) ?? null)}`;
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
      isStored: ({ key, input }) => comparableJson(values(view)?.get(key as string) ?? null) === comparableJson(input),
    }),
  };
}

/**
 * Returns a test for reads. Besides those of a register and a key-value store, an operation is a read if it has returned
 * one written value twice in succession, because it did not remove the value.
 */
function readTest(
  byKey: ReadonlyMap<string, readonly Operation[]>,
  writers: ReadonlyMap<string, Operation>,
): (op: Operation) => boolean {
  const reads = new Set(['read', 'get']);
  const firstToReturn = new Map<string, Operation>();
  for (const op of [...byKey.values()].flat()) {
    if (reads.has(op.f) || op.outcome !== 'ok' || op.input !== undefined || (op.output ?? null) === null) continue;
    const value = `${op.key} ${comparableJson(op.output)}`;
    if (!writers.has(value)) continue;
    const first = firstToReturn.get(`${op.f} ${value}`);
    if (first === undefined) firstToReturn.set(`${op.f} ${value}`, op);
    else if (precedes(first, op)) reads.add(op.f);
  }
  return ({ f }) => reads.has(f);
}

const precedes = (a: Operation, b: Operation): boolean => a.outcome === 'ok' && a.completedAt < b.invokedAt;

/**
 * Returns whether a final value that no write produced is older than `write`: it is null, as for a missing key, or it
 * was read before the write. Any other value may be the store's own encoding of the write.
 */
function isOlder(value: unknown, write: Operation, reads: readonly Operation[]): boolean {
  const json = comparableJson(value);
  return value === null || reads.some((op) => precedes(op, write) && comparableJson(op.output) === json);
}

/** `explained` has, for each key with an older value, the operation that is assumed to have set it. */
function heldText(keys: number, explained: readonly Operation[]): string {
  const kept = `${keys - explained.length} keys hold their last acknowledged write, or a later one`;
  if (explained.length === 0) return kept;
  const names = [...new Set(explained.map(({ f }) => f))].join(' or ');
  return `${kept}; a later ${names} is not known to be a read, so it is assumed to have reset ${explained.length} more`;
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
