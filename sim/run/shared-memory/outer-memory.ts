/**
 * Finds the memory that the code of nodes can reach although no node owns it: the variables around its functions, and the objects in
 * those. The variables of packages are left out, so that their caches and id counters stay shared.
 */
import { builtInTypeOf, factsOf } from '../../base/values/kinds.ts';
import { isObject } from '../../base/objects.ts';
import { contentsOf, hasContents, setContents, type Contents } from '../../world/guards/object-contents.ts';
import { isInstance } from '../../base/values/kinds.ts';
import { builtIn } from '../hangs/interrupt.ts';
import type { Accessor, Closures, FunctionFacts } from './closures.ts';
import { privateEntriesOf } from '../../base/values/private-fields.ts';

/** A variable, a private field, or the direct contents of an object. */
export interface Cell {
  /** The variable through which the code reaches it. */
  readonly variable: string;
  /** Set for the contents of an object. */
  readonly object?: object;
  read(): Contents;
  has(contents: Contents): boolean;
  write(contents: Contents): void;
}

/** The nearest functions and values come first. */
const MAX_FUNCTIONS = 400;
const MAX_VALUES = 10_000;
/** A source that several closures have keeps its breakpoint for this many calls, unless each of them has been called by then. */
const MAX_CALLS = 200;

const NAME = String.raw`#?[\p{ID_Start}_$][\p{ID_Continue}$]*`;
const WORDS = new RegExp(NAME, 'gu');
/** The targets of `x = 1` or `x++`, of `++this.#x`, and of `[x, y] = pair`. They may match too much, which costs only time. */
const ASSIGNMENTS = [
  new RegExp(String.raw`${NAME}\s*(?:\+\+|--|[-+*/%&|^?<>]*=(?![=>]))`, 'gu'),
  new RegExp(String.raw`(?:\+\+|--)\s*(?:${NAME}\.)*${NAME}`, 'gu'),
  /[[{][^[\]{}]*[\]}]\s*=(?![=>])/g,
];

const assignedIn = (source: string): Set<string> =>
  new Set(ASSIGNMENTS.flatMap((pattern) => source.match(pattern)?.join().match(WORDS) ?? []));

/** Test runners compile an import into a property of such an object. */
const isModule = (value: object): boolean => '__esModule' in value || builtInTypeOf(value) === 'Module';

interface Found {
  readonly value: object;
  readonly variable: string;
  /** The names in the function that has led to it. */
  readonly words: ReadonlySet<string>;
}

/** The functions with one source. */
interface Source {
  closures: number;
  calls: number;
  /** The number of calls that have brought a new variable. */
  bound: number;
  stop: (() => void) | undefined;
}

export class OuterMemory {
  /** Each object and function, with its variable. */
  readonly reached = new Map<unknown, string>();
  private readonly closures: Closures;
  private readonly added: (cell: Cell) => void;
  private readonly queue: Found[] = [];
  private readonly facts = new Map<object, FunctionFacts>();
  private readonly sources = new Map<string, Source>();
  /** The instances and classes with private fields, each with the objects in these. */
  private readonly withPrivateFields = new Map<object, readonly unknown[]>();
  private readonly slots: { readonly owner: object | undefined; get(): unknown }[] = [];
  private values = 0;

  /** `added` gets a variable or a private field only just before the first call of a function that assigns it. */
  constructor(closures: Closures, roots: readonly unknown[], added: (cell: Cell) => void) {
    this.closures = closures;
    this.added = added;
    for (const root of roots) this.reach(root, '', new Set());
    for (const found of this.queue) {
      if (typeof found.value === 'function') this.visitFunction(found);
      else if (this.isData(found.value)) this.visitObject(found);
    }
  }

  /** Removes the breakpoints that have done their work. Call it between events. */
  tidy(): void {
    for (const [location, { closures, calls, bound, stop }] of this.sources) {
      if (calls === 0 || (closures > Math.max(bound, 1) && calls < MAX_CALLS)) continue;
      stop?.();
      this.sources.delete(location);
    }
  }

  /** Returns the values in the private fields of an outer object, as far as they can have changed. */
  privateValuesOf(owner: object): unknown[] {
    const objects = this.withPrivateFields.get(owner);
    return objects ? [...objects, ...this.slots.filter((slot) => slot.owner === owner).map((slot) => slot.get())] : [];
  }

  private reach(value: unknown, variable: string, words: Found['words']): void {
    if (!(isObject(value) || typeof value === 'function') || this.reached.has(value)) return;
    this.reached.set(value, variable);
    if (!builtIn('node:util').types.isProxy(value)) this.queue.push({ value, variable, words });
  }

  private factsOf(callee: object): FunctionFacts | undefined {
    if (this.facts.size >= MAX_FUNCTIONS) return this.facts.get(callee);
    return this.facts.getOrInsertComputed(callee, () => this.closures.factsOf(callee));
  }

  /** The objects of Orrery and Node, such as the world or `process`, are no memory of the system. */
  private isData(value: object): boolean {
    if (Object.hasOwn(value, 'globalThis')) return false;
    if (!isInstance(value) || ArrayBuffer.isView(value) || builtInTypeOf(value) === 'Date') return true;
    const type: unknown = Object.getPrototypeOf(value).constructor;
    if (type === builtIn('node:events').EventEmitter) return true;
    const author = typeof type === 'function' && this.factsOf(type)?.author;
    return author === 'user' || author === 'package';
  }

  private visitObject(found: Found): void {
    const { value, variable, words } = found;
    if (isModule(value)) {
      for (const word of words) if (Object.hasOwn(value, word)) this.reachProperty(value, word, word, words);
      // Compiled code assigns an exported variable as a property.
      if (builtInTypeOf(value) === 'Module') return;
    }
    const contents = contentsOf(value);
    if (this.values + contents.length > MAX_VALUES) return;
    this.values += contents.length + 1;
    if (!Object.isFrozen(value) || !isRecordOrArray(value)) this.added(objectCell(value, variable));
    if (isModule(value) || ArrayBuffer.isView(value)) return;
    for (const item of Array.from(contents)) this.reach(item, variable, words);
    if (isInstance(value)) this.reach(Object.getPrototypeOf(value).constructor, variable, words);
    else if (!Array.isArray(value)) this.reachMethods(value, variable);
    if (factsOf(value).hasPrivateFields) this.visitPrivateFields(found);
  }

  private visitPrivateFields({ value, variable, words }: Found): void {
    const objects = privateEntriesOf(value).flatMap(([, item]) => (isObject(item) ? [item] : []));
    this.withPrivateFields.set(value, objects);
    for (const item of objects) this.reach(item, variable, words);
  }

  private reachProperty(owner: object, key: string | symbol, variable: string, words: Found['words']): void {
    const { value, get, set } = Object.getOwnPropertyDescriptor(owner, key) ?? {};
    for (const part of [value, get, set]) this.reach(part, variable, words);
  }

  private reachMethods(owner: object, variable: string): void {
    for (const key of Reflect.ownKeys(owner))
      if (key !== 'prototype') this.reachProperty(owner, key, variable, new Set());
  }

  private visitFunction(found: Found): void {
    const { value: callee, variable } = found;
    const facts = this.factsOf(callee);
    for (const part of facts?.bound ?? []) this.reach(part, variable, found.words);
    if (facts?.author !== 'user' && facts?.author !== 'package') return;
    const source = Function.prototype.toString.call(callee);
    const { prototype } = callee as { readonly prototype?: unknown };
    if (isObject(prototype)) this.reachMethods(prototype, variable);
    this.reach(Object.getPrototypeOf(callee), variable, found.words);
    const isClass = source.startsWith('class');
    const assigned = assignedIn(source);
    const names = isClass ? [] : [...assigned].filter((name) => name.startsWith('#'));
    if (facts.author === 'user') {
      const words = new Set(source.match(WORDS));
      const scopes = facts.scopes();
      for (const word of words) {
        const scope = scopes.find((one) => Object.hasOwn(one, word));
        if (scope === undefined) continue;
        this.reach(scope[word], word, words);
        if (assigned.has(word)) names.push(word);
      }
      // These are the static members of a class.
      if (isClass || Object.keys(callee).length > 0) this.added(objectCell(callee, variable));
      this.reachMethods(callee, variable);
      if (isClass && source.includes('static #')) this.visitPrivateFields(found);
    }
    if (names.length > 0) this.watchCalls(callee, facts.location, names);
  }

  private watchCalls(callee: object, location: string, names: readonly string[]): void {
    const source = this.sources.getOrInsertComputed(location, () => ({
      closures: 0,
      calls: 0,
      bound: 0,
      stop: undefined,
    }));
    if (source.closures++ > 0) return;
    let known = 0;
    source.stop = this.closures.atCalls(callee, names, (name, accessor) => {
      if (name === names[0]) known = this.slots.length;
      if (!name.startsWith('#')) this.addSlot(name, accessor);
      else
        for (const owner of this.withPrivateFields.keys())
          this.addSlot(this.reached.get(owner) ?? name, accessor, owner);
      if (name !== names.at(-1)) return;
      source.calls++;
      if (this.slots.length > known) source.bound++;
    });
  }

  /** Two accessors are of the same slot if one reads what the other has written. */
  private addSlot(variable: string, accessor: Accessor, owner?: object): void {
    const get = (): unknown => accessor.get(owner);
    const set = (value: unknown): void => accessor.set(value, owner);
    try {
      const value = get();
      set(accessor);
      const isKnown = this.slots.some((slot) => slot.get() === accessor);
      set(value);
      if (isKnown) return;
    } catch {
      // It is a constant, a local variable with the same name, or a field of another class.
      return;
    }
    this.slots.push({ owner, get });
    this.added({ variable, read: () => [get()], has: (one) => Object.is(one[0], get()), write: (one) => set(one[0]) });
  }
}

const isRecordOrArray = (value: object): boolean => Array.isArray(value) || builtInTypeOf(value) === 'Object';

const objectCell = (object: object, variable: string): Cell => ({
  variable,
  object,
  read: () => contentsOf(object),
  has: (contents) => hasContents(object, contents),
  write: (contents) => setContents(object, contents),
});
