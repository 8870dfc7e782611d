/** Finds the parts of the nodes' states that a predicate reads, by evaluating it once more on proxies. */
import { builtInTypeOf } from '../../base/values/kinds.ts';
import { pathKey } from '../../base/values/path-key.ts';
import { isData, type StatePath } from '../../trace/state-changes.ts';
import type { StateRead } from '../../trace/trace.ts';
import type { NodeView, RunView } from './check.ts';

/** A predicate that scans a collection stops at the offending item, so the last reads matter. */
const MAX_READS = 256;

/** A read of an object's field, which may be absent. */
export interface FieldRead {
  readonly node: string;
  /** The path of `holder` in the node's state. */
  readonly path: StatePath;
  readonly holder: object;
  readonly field: string;
}

interface Notes {
  read?(read: StateRead): void;
  /** With it, the values of maps and sets, and the fields of frozen objects, are followed too. */
  field?(read: FieldRead): void;
}

export function stateReads(view: RunView, predicate: (view: RunView) => unknown): readonly StateRead[] {
  const reads = new Map<string, StateRead>();
  spyOnStates(view, predicate, {
    read(read) {
      const key = JSON.stringify([read.node, read.path]);
      reads.delete(key);
      reads.set(key, read);
    },
  });
  return [...reads.values()].slice(-MAX_READS);
}

export function spyOnStates(view: RunView, predicate: (view: RunView) => unknown, notes: Notes): void {
  const spyOn = (node: NodeView): NodeView =>
    new Proxy(node, {
      get: (_, key) => (key === 'state' ? spy(node.state, node.id, [], notes) : Reflect.get(node, key)),
    });
  const spying: RunView = Object.create(view, {
    nodes: { value: view.nodes.map(spyOn) },
    node: { value: (ref: string) => spyOn(view.node(ref)) },
  });
  try {
    predicate(spying);
  } catch {
    // The verdict is already known. A predicate that rejects proxies only has fewer reads.
  }
}

const ITERATIONS: readonly PropertyKey[] = ['values', 'entries', 'forEach', Symbol.iterator];

/** A proxy must return the very fields of a frozen target, so it gets a shallow copy. */
const thawed = (value: object): object =>
  Array.isArray(value) ? [...value] : Object.assign(Object.create(Object.getPrototypeOf(value)) as object, value);

interface Place {
  readonly node: string;
  readonly path: StatePath;
  readonly notes: Notes;
}

function memberOf(collection: Map<unknown, unknown> | Set<unknown>, key: string | symbol, place: Place): unknown {
  const { node, path, notes } = place;
  const member: unknown = Reflect.get(collection, key);
  const entryOf = (item: unknown, value: unknown): unknown => spy(value, node, [...path, pathKey(item)], notes);
  if (collection instanceof Map && key === 'get') return (item: unknown) => entryOf(item, collection.get(item));
  notes.read?.({ node, path, size: collection.size });
  if (typeof key === 'string') notes.field?.({ node, path, holder: collection, field: key });
  if (typeof member !== 'function') return member;
  if (notes.field === undefined || !ITERATIONS.includes(key)) return member.bind(collection);
  const spied = new Map([...collection.entries()].map(([item, value]) => [item, entryOf(item, value)]));
  return member.bind(collection instanceof Map ? spied : new Set(spied.values()));
}

function spy(value: unknown, node: string, path: StatePath, notes: Notes): unknown {
  if (typeof value !== 'object' || value === null) {
    notes.read?.({ node, path, ...(typeof value !== 'bigint' && { value }) });
    return value;
  }
  const isFrozen = Object.isFrozen(value);
  if (!(isData(value) || builtInTypeOf(value) === 'Object') || (isFrozen && notes.field === undefined)) {
    notes.read?.({ node, path });
    return value;
  }
  return new Proxy(isFrozen ? thawed(value) : value, {
    get(_, key) {
      const field: unknown = Reflect.get(value, key);
      if (value instanceof Map || value instanceof Set) return memberOf(value, key, { node, path, notes });
      if (Array.isArray(value) && key === 'length') {
        notes.read?.({ node, path, size: value.length });
        return field;
      }
      // A proxy has no private fields, and what a method of an instance reads is unknown.
      if (typeof field === 'function' && !isData(value) && key !== 'constructor') {
        notes.read?.({ node, path });
        return field.bind(value);
      }
      if (typeof key === 'symbol' || typeof field === 'function') return field;
      notes.field?.({ node, path, holder: value, field: key });
      return spy(field, node, [...path, Array.isArray(value) ? Number(key) : key], notes);
    },
    ownKeys() {
      notes.read?.({ node, path, size: Object.keys(value).length });
      return Reflect.ownKeys(value);
    },
  });
}
