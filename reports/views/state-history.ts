/**
 * Reconstructs the state of any node at any trace row from the recorded patches. A state is the preceding checkpoint
 * plus the few patches since, and it shares all unchanged objects with that checkpoint.
 */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { copyOf } from '../../sim/base/values/copy-of.ts';
import { isSameData } from '../../sim/base/values/same-data.ts';
import { pathKey } from '../../sim/base/values/path-key.ts';
import type { StatePatch, TraceData } from '../../sim/trace/trace.ts';

/** The number of state-changing rows of one node between two checkpoints. */
const SPACING = 400;

/** The parts of a trace from which states follow. */
export type StateTrace = Pick<TraceData, 'nodes' | 'initial' | 'patches' | 'from' | 'customNodes' | 'wordings'> &
  Readonly<Record<'at' | 'node' | 'cause', ArrayLike<number>>>;

interface NodeHistory {
  /** The rows that changed the node's state, in ascending order. */
  readonly rows: number[];
  /** `checkpoints[k]` is the state after the first `k * SPACING` of these rows. */
  readonly checkpoints: unknown[];
}

export class StateHistory {
  private readonly trace: StateTrace;
  private readonly nodes: readonly NodeHistory[];

  constructor(trace: StateTrace) {
    this.trace = trace;
    this.nodes = trace.nodes.map((name) => ({ rows: [], checkpoints: [copyOf(trace.initial[name])] }));
    for (const key of Object.keys(trace.patches)) {
      const row = Number(key);
      this.nodes[trace.node[row - 1] as number]?.rows.push(row);
    }
    for (const { rows } of this.nodes) rows.sort((a, b) => a - b);
  }

  /**
   * Returns the state of the node with this index after `row`, or undefined if it has none yet. Do not modify the
   * result, because states share objects.
   */
  at(node: number, row: number): unknown {
    const history = this.nodes[node];
    if (history === undefined) return undefined;
    const count = countAtMost(history.rows, row);
    const checkpoint = Math.floor(count / SPACING);
    this.checkpointsUpTo(history, checkpoint);
    return this.applied(history, checkpoint, count);
  }

  /** Returns the changes that a row made, with the old and new values. */
  changes(
    row: number,
  ): readonly { readonly path: StatePatch['path']; readonly before: unknown; readonly after: unknown }[] {
    const patches = this.trace.patches[row];
    const node = this.trace.node[row - 1];
    if (patches === undefined || node === undefined) return [];
    const before = this.at(node, row - 1);
    return patches.map(({ op, path, value }) => {
      const after = op === 'remove' ? undefined : value;
      const parent = path.length === 0 ? undefined : valueAt(before, path.slice(0, -1));
      // The items of a Set have no positions, and an insertion into an array replaces nothing.
      if (parent instanceof Set) return { path: path.slice(0, -1), before: op === 'remove' ? value : undefined, after };
      return { path, before: op === 'add' && Array.isArray(parent) ? undefined : valueAt(before, path), after };
    });
  }

  /** Returns the rows from `first` to `last` that changed the node's state. */
  changingRows(node: number, first: number, last: number): readonly number[] {
    const rows = this.nodes[node]?.rows ?? [];
    return rows.slice(countAtMost(rows, first - 1), countAtMost(rows, last));
  }

  /** Yields each row that assigned a field of a node's state, with the assigned value. */
  *settings(node: number, field: string): Generator<readonly [row: number, value: unknown]> {
    const { rows = [], checkpoints = [] } = this.nodes[node] ?? {};
    yield [0, valueAt(checkpoints[0], [field])];
    for (const row of rows) {
      for (const { path, op, value } of this.trace.patches[row] ?? []) {
        if (path.length === 0) yield [row, valueAt(value, [field])];
        else if (path.length === 1 && path[0] === field) yield [row, op === 'remove' ? undefined : value];
      }
    }
  }

  /** Returns the last row up to `row` that changed the node's state, or 0 if there is none. */
  lastChange(node: number, row: number): number {
    const rows = this.nodes[node]?.rows ?? [];
    return rows[countAtMost(rows, row) - 1] ?? 0;
  }

  /** Returns the last row up to `row` that changed the value at `path`, or 0 if there is none. */
  lastWrite(node: number, path: StatePatch['path'], row: number): number {
    const rows = this.nodes[node]?.rows ?? [];
    const startsWith = (long: StatePatch['path'], short: StatePatch['path']): boolean =>
      short.length <= long.length && short.every((step, i) => String(step) === String(long[i]));
    for (let i = countAtMost(rows, row) - 1; i >= 0; i--) {
      const one = rows[i] as number;
      const patches = this.trace.patches[one] ?? [];
      if (patches.some((patch) => patch.path.length > path.length && startsWith(patch.path, path))) return one;
      // The replacement of an outer value can keep this one, and an insertion can move another one here.
      const isNear = patches.some(({ op, path: own }) =>
        startsWith(path, op === 'replace' && own.at(-1) !== 'length' ? own : own.slice(0, -1)),
      );
      if (isNear && !isSameData(valueAt(this.at(node, one - 1), path), valueAt(this.at(node, one), path))) return one;
    }
    return 0;
  }

  private checkpointsUpTo(history: NodeHistory, checkpoint: number): void {
    const { checkpoints } = history;
    while (checkpoints.length <= checkpoint) {
      const last = checkpoints.length - 1;
      checkpoints.push(this.applied(history, last, (last + 1) * SPACING));
    }
  }

  /** Applies the patches from a checkpoint up to the node's `count`th change. */
  private applied({ rows, checkpoints }: NodeHistory, checkpoint: number, count: number): unknown {
    const change = new Change();
    let state = checkpoints[checkpoint];
    for (let i = checkpoint * SPACING; i < count; i++) {
      for (const patch of this.trace.patches[rows[i] as number] ?? []) state = change.patched(state, patch);
    }
    return state;
  }
}

type PathStep = string | number;

function child(value: unknown, step: PathStep): unknown {
  if (value instanceof Map) return value.has(step) ? value.get(step) : keyed(value, step);
  if (typeof value !== 'object' || value === null) return undefined;
  return (value as Record<PathStep, unknown>)[step];
}

/** Looks up a Map key by its string form, because a path may hold a numeric key as a string. */
function keyed(map: ReadonlyMap<unknown, unknown>, step: PathStep): unknown {
  for (const [key, value] of map) if (String(pathKey(key)) === String(step)) return value;
  return undefined;
}

const valueAt = (state: unknown, path: StatePatch['path']): unknown =>
  path.reduce<unknown>((value, step) => child(value, step), state);

/**
 * Applies a series of patches with copy-on-write: each object on a patch's path is copied the first time that it
 * changes.
 */
class Change {
  private readonly own = new WeakSet<object>();

  /** Applies one immer patch and returns the new state. Objects that this instance did not create are not modified. */
  patched(state: unknown, { op, path, value }: StatePatch): unknown {
    const last = path.at(-1);
    if (last === undefined) return copyOf(value);
    const root = this.owned(state);
    let parent = root;
    for (const step of path.slice(0, -1)) {
      const next = this.owned(child(parent, step));
      place(parent, step, next);
      parent = next;
    }
    if (parent instanceof Set) {
      // A Set is patched by value, not by position.
      if (op === 'remove') for (const item of parent) removeEqual(parent, item, value);
      else parent.add(copyOf(value));
    } else if (Array.isArray(parent)) patchArray(parent, op, last, value);
    else if (op !== 'remove') place(parent, last, copyOf(value));
    else if (parent instanceof Map) parent.delete(last);
    else if (typeof parent === 'object' && parent !== null) delete (parent as Record<PathStep, unknown>)[last];
    return root;
  }

  private owned(value: unknown): unknown {
    if (typeof value !== 'object' || value === null || this.own.has(value)) return value;
    const copy = Array.isArray(value)
      ? value.slice()
      : value instanceof Map
        ? new Map(value)
        : value instanceof Set
          ? new Set(value)
          : { ...value };
    this.own.add(copy);
    return copy;
  }
}

function place(parent: unknown, step: PathStep, value: unknown): void {
  if (parent instanceof Map) {
    let key: unknown = step;
    // Match the key by its string form, as `keyed` does.
    if (!parent.has(step)) for (const other of parent.keys()) if (String(other) === String(step)) key = other;
    parent.set(key, value);
  } else if (typeof parent === 'object' && parent !== null) (parent as Record<PathStep, unknown>)[step] = value;
}

function removeEqual(set: Set<unknown>, item: unknown, value: unknown): void {
  if (item === value || JSON.stringify(item) === JSON.stringify(value)) set.delete(item);
}

function patchArray(list: unknown[], op: StatePatch['op'], place: PathStep, value: unknown): void {
  if (place === 'length') list.length = value as number;
  else if (op === 'add') list.splice(place as number, 0, copyOf(value));
  else if (op === 'remove') list.splice(place as number, 1);
  else list[place as number] = copyOf(value);
}
