/**
 * Version vectors with siblings. Concurrently written values are all kept (crdt/mv-register.ts), and the application's
 * `reconcile` function merges them on read. The next write by a client that has read them replaces them all (Dynamo's
 * shopping cart: DeCandia et al., SOSP 2007, §4.4).
 *
 * No write is dropped silently, but the result depends on `reconcile`. For example, a set union keeps every addition,
 * but resurrects an element that was removed from only one sibling.
 */
import { checkOptions, reject, type OptionFields } from '../../sim/index.ts';
import { mvRegister } from '../crdt/mv-register.ts';
import { applyChange } from '../replication/apply-change.ts';
import type { StoredValue } from '../replication/command.ts';
import type { DottedCell } from '../versioning/dotted-version-vectors.ts';
import type { ConflictPolicy } from './conflict-policy.ts';

export interface SiblingsOptions {
  /**
   * Merges two or more siblings into one value.
   * @defaultValue The sorted union for sets; otherwise the value that sorts last as a string.
   */
  readonly reconcile?: (values: readonly StoredValue[]) => StoredValue;
}

const SIBLINGS_OPTIONS: OptionFields<SiblingsOptions> = { reconcile: true };

function unionOf(values: readonly StoredValue[]): StoredValue {
  const texts = (value: StoredValue): readonly (string | number)[] => (typeof value === 'object' ? value : [value]);
  const all = [...new Set(values.flatMap(texts))].toSorted((a, b) => (String(a) < String(b) ? -1 : 1));
  return values.some((value) => typeof value === 'object') ? all : (all.at(-1) as StoredValue);
}

/**
 * Creates a conflict policy that keeps concurrent writes as siblings and merges them on read. It supports every change
 * except compare-and-set. A change without a context replaces all siblings that its node has.
 */
export function siblings(options: SiblingsOptions = {}): ConflictPolicy<DottedCell> {
  checkOptions(options, SIBLINGS_OPTIONS, 'siblings');
  const { reconcile = unionOf } = options;
  const register = mvRegister<StoredValue>();
  const one = (values: readonly StoredValue[]): StoredValue | null =>
    values.length > 1 ? reconcile(values) : (values[0] ?? null);
  return {
    ...register,
    name: 'siblings',
    apply(state, { change, context }, at) {
      const known = register.value(state);
      const value = change.f === 'cas' ? undefined : applyChange(one(known.values), change);
      if (value === undefined) throw reject('unsupported', `the siblings policy does not support ${change.f}`);
      return register.apply(state, { value, context: context ?? known.context }, at);
    },
    value(state) {
      const { values, context } = register.value(state);
      return { value: one(values), context };
    },
  };
}
