/**
 * RGA (replicated growable array): a sequence, such as a text, in which any replica can insert and delete at any
 * position (Roh, Jeon, Kim and Lee, "Replicated abstract data types: building blocks for collaborative applications",
 * J. Parallel and Distributed Computing 71(3), 2011).
 *
 * Each element has an identifier (counter, replica), whose counter exceeds all that its replica has seen, and refers to
 * the element that it was inserted after. The elements form a tree. The sequence is its pre-order traversal, with the
 * newest sibling first. The paper reaches the same order by skipping later identifiers when an insertion arrives
 * (proved by Attiya et al., PODC 2016). This version is state-based, and a merge is a union.
 *
 * An inserted element keeps its relative position, and consecutive insertions at one replica are not interleaved with
 * others. Deleted elements remain as tombstones, because other replicas may insert after them. The paper's garbage
 * collection needs to know what every replica has seen, and is not modelled.
 */
import { ConfigError, byName } from '../../sim/index.ts';
import { appendTo } from '../../sim/base/collections.ts';
import type { Crdt } from './crdt.ts';

/** An element of an RGA sequence, identified by `counter` and `replica`. */
export interface RgaElement<T> {
  readonly value: T;
  /** The identifier of the element that this one was inserted after, or '' for the start of the sequence. */
  readonly after: string;
  readonly counter: number;
  readonly replica: string;
}

export interface RgaState<T> {
  /** All elements, keyed by identifier. */
  readonly elements: Readonly<Record<string, RgaElement<T>>>;
  /** The identifiers of the deleted elements. */
  readonly deleted: Readonly<Record<string, true>>;
  /** The highest counter seen so far. */
  readonly clock: number;
}

/** An update to an RGA sequence, which inserts or deletes one element. */
export type SequenceChange<T> =
  /** Inserts at index `at` of the visible sequence, from 0 to its length. */
  | { readonly f: 'insert'; readonly at: number; readonly value: T }
  /** Deletes the element at index `at` of the visible sequence. */
  | { readonly f: 'delete'; readonly at: number };

/** Returns the identifiers of the elements that are not deleted, in order. */
function visible<T>({ elements, deleted }: RgaState<T>): string[] {
  const children = new Map<string, string[]>();
  for (const [id, { after }] of Object.entries(elements)) appendTo(children, after, id);
  // Push the oldest sibling first, so that the newest is popped first.
  const earliestFirst = (a: string, b: string): number => {
    const one = elements[a] as RgaElement<T>;
    const other = elements[b] as RgaElement<T>;
    return one.counter - other.counter || (one.replica < other.replica ? -1 : 1);
  };
  const order: string[] = [];
  const stack = (children.get('') ?? []).sort(earliestFirst);
  for (let id = stack.pop(); id !== undefined; id = stack.pop()) {
    if (deleted[id] === undefined) order.push(id);
    stack.push(...(children.get(id) ?? []).sort(earliestFirst));
  }
  return order;
}

/**
 * Creates an RGA (replicated growable array), a sequence CRDT for collaborative editing. Its `apply` throws ConfigError
 * if the index is out of range.
 */
export const rga = <T>(): Crdt<RgaState<T>, SequenceChange<T>, readonly T[]> => ({
  name: 'RGA',
  empty: () => ({ elements: byName(), deleted: byName(), clock: 0 }),
  apply(state, change, { replica }) {
    const { elements, deleted, clock } = state;
    const order = visible(state);
    const last = change.f === 'insert' ? order.length : order.length - 1;
    if (!Number.isInteger(change.at) || change.at < 0 || change.at > last)
      throw new ConfigError(`rga.${change.f}.at`, change.at, `an index from 0 to ${last}`);
    if (change.f === 'delete')
      return { elements, deleted: byName({ ...deleted, [order[change.at] as string]: true }), clock };
    const counter = clock + 1;
    const after = change.at === 0 ? '' : (order[change.at - 1] as string);
    const element = { value: change.value, after, counter, replica };
    return { elements: byName({ ...elements, [`${counter}@${replica}`]: element }), deleted, clock: counter };
  },
  merge: (a, b) => ({
    elements: byName({ ...a.elements, ...b.elements }),
    deleted: byName({ ...a.deleted, ...b.deleted }),
    clock: Math.max(a.clock, b.clock),
  }),
  value: (state) => visible(state).map((id) => (state.elements[id] as RgaElement<T>).value),
});
