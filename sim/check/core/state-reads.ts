/** Finds the parts of the nodes' states that a predicate reads, by evaluating it once more on proxies. */
import { builtInTypeOf } from '../../base/built-in.ts';
import { isData, pathKey, type StatePath } from '../../trace/state-changes.ts';
import type { StateRead } from '../../trace/trace.ts';
import type { NodeView, RunView } from './check.ts';

/** A predicate that scans a collection stops at the offending item, so the last reads matter. */
const MAX_READS = 256;

export function stateReads(view: RunView, predicate: (view: RunView) => unknown): readonly StateRead[] {
  const reads = new Map<string, StateRead>();
  const note = (read: StateRead): void => {
    const key = JSON.stringify([read.node, read.path]);
    reads.delete(key);
    reads.set(key, read);
  };
  const spyOn = (node: NodeView): NodeView =>
    new Proxy(node, {
      get: (_, key) => (key === 'state' ? spy(node.state, node.id, [], note) : Reflect.get(node, key)),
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
  return [...reads.values()].slice(-MAX_READS);
}

function spy(value: unknown, node: string, path: StatePath, note: (read: StateRead) => void): unknown {
  if (typeof value !== 'object' || value === null) {
    note({ node, path, ...(typeof value !== 'bigint' && { value }) });
    return value;
  }
  if (!(isData(value) || builtInTypeOf(value) === 'Object') || Object.isFrozen(value)) {
    note({ node, path });
    return value;
  }
  return new Proxy(value, {
    get(_, key) {
      const field: unknown = Reflect.get(value, key);
      if (value instanceof Map && key === 'get')
        return (item: unknown) => spy(value.get(item), node, [...path, pathKey(item)], note);
      if (value instanceof Map || value instanceof Set || (Array.isArray(value) && key === 'length')) {
        note({ node, path, size: Array.isArray(value) ? value.length : value.size });
        return typeof field === 'function' ? field.bind(value) : field;
      }
      // A proxy has no private fields, and what a method of an instance reads is unknown.
      if (typeof field === 'function' && !isData(value) && key !== 'constructor') {
        note({ node, path });
        return field.bind(value);
      }
      if (typeof key === 'symbol' || typeof field === 'function') return field;
      return spy(field, node, [...path, Array.isArray(value) ? Number(key) : key], note);
    },
    ownKeys() {
      note({ node, path, size: Object.keys(value).length });
      return Reflect.ownKeys(value);
    },
  });
}
