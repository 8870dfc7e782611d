/**
 * Finds the state changes of a step while the step changes the state in place, through proxies that last as long as
 * their objects. Unlike immer, it copies no containers and keeps no history, so a run takes a fraction of the time.
 */
import { pathKey } from '../../base/values/path-key.ts';
import { addChanges, gained, isData, lost, type StateChange, type StatePath } from '../../trace/state-changes.ts';

/** The key under which a proxy returns its tracked object. */
const TRACKED = Symbol('tracked');

type Fields = Record<string | symbol, unknown>;
type Method = (this: unknown, ...args: unknown[]) => unknown;

const trackedOf = (proxy: unknown): Tracked => (proxy as Fields)[TRACKED] as Tracked;

/** Returns the object for which a proxy stands, and any other object unchanged. */
export const untracked = (value: object): object => (trackedOf(value) as Tracked | undefined)?.raw ?? value;

export class WriteTracker {
  private readonly tracked = new Map<object, Tracked | null>();
  /** The objects that the current step has changed. */
  private readonly changed: Tracked[] = [];
  /** The objects that the current step has added to the state. It gets them back without proxies, as it would with immer. */
  private readonly added: object[] = [];

  /** Returns the value as a step sees it, having read it at `key` of `parent`. */
  view(value: unknown, parent: Tracked | undefined, key: unknown): unknown {
    if (typeof value !== 'object' || value === null || this.added.includes(value)) return value;
    let tracked = this.tracked.get(value);
    if (tracked === undefined) {
      tracked = isData(value) && !Object.isFrozen(value) ? new Tracked(this, value) : null;
      this.tracked.set(value, tracked);
    }
    if (tracked === null) return value;
    tracked.parent = parent;
    tracked.key = key;
    return tracked.proxy;
  }

  /** Returns the value to store in the state. */
  stored(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const tracked = (value as Fields)[TRACKED] as Tracked | undefined;
    if (tracked !== undefined) return tracked.raw;
    this.added.push(value);
    return value;
  }

  noteChanged(tracked: Tracked): void {
    this.changed.push(tracked);
  }

  /** Ends a step, and returns its changes. */
  finish(): StateChange[] {
    const changes: StateChange[] = [];
    while (this.added.length > 0) removeProxies(this.added.pop() as object, 0);
    for (const tracked of this.changed) tracked.addChangesTo(changes);
    while (this.changed.length > 0) this.changed.pop()?.reset();
    return changes;
  }
}

/** New objects can contain parts of the state, as after `state.list = state.list.filter(…)`. */
function removeProxies(container: object, depth: number): void {
  if (depth > 100 || !isData(container)) return;
  const clean = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const tracked = (value as Fields)[TRACKED] as Tracked | undefined;
    if (tracked === undefined) removeProxies(value, depth + 1);
    return tracked?.raw ?? value;
  };
  if (container instanceof Map) for (const [key, value] of container) container.set(key, clean(value));
  else
    for (const key in container) {
      const value = (container as Fields)[key];
      const cleaned = clean(value);
      if (cleaned !== value && typeof value === 'object') (container as Fields)[key] = cleaned;
    }
}

/** An object of the state, and the handler of its proxy. */
class Tracked implements ProxyHandler<object> {
  readonly tracker: WriteTracker;
  readonly raw: object;
  readonly proxy: object;
  /** Where the object was last read. */
  parent: Tracked | undefined = undefined;
  key: unknown = undefined;
  private readonly methods: Readonly<Record<string | symbol, Method | undefined>> | undefined;
  /** A list's items before the step. For other containers, each changed key and its earlier value in turn. */
  private earlier: unknown[] | undefined = undefined;

  constructor(tracker: WriteTracker, raw: object) {
    this.tracker = tracker;
    this.raw = raw;
    this.proxy = new Proxy(raw, this);
    if (Array.isArray(raw)) this.methods = LIST_METHODS;
    else this.methods = raw instanceof Map ? MAP_METHODS : raw instanceof Set ? SET_METHODS : undefined;
  }

  get(raw: object, key: string | symbol): unknown {
    if (key === TRACKED) return this;
    const value = (raw as Fields)[key];
    if (typeof value === 'object') return this.tracker.view(value, this, key);
    if (typeof value !== 'function' || this.methods === undefined || key === 'constructor') return value;
    return this.methods[key] ?? (this.methods === LIST_METHODS ? value : value.bind(raw));
  }

  set(raw: object, key: string | symbol, value: unknown): boolean {
    this.willChange(key);
    (raw as Fields)[key] = this.tracker.stored(value);
    return true;
  }

  deleteProperty(raw: object, key: string | symbol): boolean {
    this.willChange(key);
    return delete (raw as Fields)[key];
  }

  willChange(key: unknown): void {
    const { raw } = this;
    if (this.earlier === undefined) {
      this.earlier = Array.isArray(raw) ? raw.slice() : [];
      this.tracker.noteChanged(this);
    }
    if (!Array.isArray(raw) && !this.hasChanged(key)) this.earlier.push(key, this.valueAt(key));
  }

  reset(): void {
    this.earlier = undefined;
  }

  addChangesTo(changes: StateChange[]): void {
    const { raw, earlier = [] } = this;
    const path = this.path();
    if (path === undefined) return;
    if (Array.isArray(raw)) return addChanges(changes, path, earlier, raw);
    for (let i = 0; i < earlier.length; i += 2) {
      const key = earlier[i];
      const after = this.valueAt(key);
      if (after === earlier[i + 1]) continue;
      if (raw instanceof Set) changes.push(after === true ? gained(path, key) : lost(path, key));
      else addChanges(changes, [...path, pathKey(key)], earlier[i + 1], after);
    }
  }

  private hasChanged(key: unknown): boolean {
    const { earlier = [] } = this;
    for (let i = 0; i < earlier.length; i += 2) if (earlier[i] === key) return true;
    return false;
  }

  private valueAt(key: unknown): unknown {
    const { raw } = this;
    if (this.methods === MAP_METHODS) return (raw as Map<unknown, unknown>).get(key);
    return this.methods === SET_METHODS ? (raw as Set<unknown>).has(key) : (raw as Fields)[key as string];
  }

  /** Returns undefined if the step has removed the object from the state. */
  private path(): StatePath | undefined {
    const { parent, key, raw } = this;
    if (parent === undefined) return [];
    const above = parent.path();
    if (above === undefined) return undefined;
    const isInPlace = parent.valueAt(key) === raw;
    if (!Array.isArray(parent.raw)) return isInPlace ? [...above, pathKey(key)] : undefined;
    const index = isInPlace ? Number(key) : parent.raw.indexOf(raw);
    return index < 0 ? undefined : [...above, index];
  }
}

/** Returns methods that change the raw container at once. Through the proxy, `shift` would assign every item. */
function changing(prototype: object, names: readonly string[]): Record<string, Method> {
  const methods: Record<string, Method> = Object.create(null);
  for (const name of names) {
    const original = (prototype as Record<string, Method>)[name] as Method;
    methods[name] = function (...args) {
      const tracked = trackedOf(this);
      const { raw, tracker } = tracked;
      const stored = args.map((value) => tracker.stored(value));
      if (name === 'clear') for (const key of (raw as Set<unknown>).keys()) tracked.willChange(key);
      else tracked.willChange(stored[0]);
      const result = original.apply(raw, stored);
      return result === raw ? this : result;
    };
  }
  return methods;
}

function* entriesOf(this: unknown): Generator<[unknown, unknown]> {
  const tracked = trackedOf(this);
  for (const [key, value] of tracked.raw as Map<unknown, unknown>)
    yield [key, tracked.tracker.view(value, tracked, key)];
}

const LIST_METHODS = changing(Array.prototype, ['push', 'pop', 'shift', 'unshift', 'splice', 'sort', 'reverse']);
const SET_METHODS = changing(Set.prototype, ['add', 'delete', 'clear']);
const MAP_METHODS: Record<string | symbol, Method> = {
  ...changing(Map.prototype, ['set', 'delete', 'clear']),
  get(key) {
    const tracked = trackedOf(this);
    return tracked.tracker.view((tracked.raw as Map<unknown, unknown>).get(key), tracked, key);
  },
  getOrInsert(key, value) {
    return (this as Map<unknown, unknown>).getOrInsertComputed(key, () => value);
  },
  getOrInsertComputed(key, create) {
    const map = this as Map<unknown, unknown>;
    if (!map.has(key)) map.set(key, (create as Method)(key));
    return map.get(key);
  },
  *values() {
    for (const [, value] of entriesOf.call(this)) yield value;
  },
  forEach(visit, self) {
    for (const [key, value] of entriesOf.call(this)) (visit as Method).call(self, value, key, this);
  },
  entries: entriesOf,
  [Symbol.iterator]: entriesOf,
};
