/**
 * Notes the fields that a program reads from the data of a request. Only a Proxy sees the read of a missing field. The
 * few functions of Node that can tell a Proxy from its target are given plain data.
 */
import { viewOf } from '../../../node/realm/turn.ts';
import type { Thread } from '../../../node/runtime/thread.ts';
import { clone } from '../../../node/threads/clone.ts';
import { watchedFunction, watchMethod } from './hooks.ts';
import { ITEM, type FieldPath, type Observation, type Reader } from './observation.ts';

export interface Origin {
  readonly observation: Observation;
  readonly path: FieldPath;
}

const FIELD = /^(?:_id|\p{L}[\p{L}\d_-]*)$/u;
/** The language and libraries read these to find out what kind of object they have. */
const PROTOCOL =
  /^(?:then|length|inspect|nodeType|pipe|buffer|to(?:JSON|Postgres|SQL|BSON|Object|ISOString)|is(?:Joi|Raw\w+|Objection\w+|SequelizeMethod)|getSQL|map|forEach)$/;

/** The parsers of queries give their results a prototype without any member. */
function isData(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Reflect.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || prototype === Object.prototype || !('constructor' in prototype);
}

export class WatchedData {
  private readonly proxies = new WeakMap<object, object>();
  private readonly targets = new WeakMap<object, object>();
  private readonly origins = new WeakMap<object, Origin>();
  private readonly readerOf: (field: string) => Reader;

  constructor(readerOf: (field: string) => Reader) {
    this.readerOf = readerOf;
  }

  originOf(value: unknown): Origin | undefined {
    return this.origins.get(value as object);
  }

  watch(value: unknown, origin: Origin): unknown {
    if (this.origins.has(value as object) || !isData(value)) return value;
    if (!this.proxies.has(value)) {
      const proxy = new Proxy(value, this.trapsFor(origin));
      this.proxies.set(value, proxy);
      this.targets.set(proxy, value);
      this.origins.set(proxy, origin);
    }
    return this.proxies.get(value);
  }

  noteRead({ observation, path: outer }: Origin, name: string, isCopy = false): void {
    const path: FieldPath = [...outer, name];
    const known = observation.reads.get(path.join('.'));
    // A router reads the path's parameters before the project's code does.
    const isFinal = path[0] === 'path' ? known?.reader?.locate() !== undefined : known?.isCopy === false;
    if (observation.isOver || isFinal || (known !== undefined && isCopy)) return;
    const reader = path[0] === 'header' || isCopy ? undefined : this.readerOf(name);
    // A real read replaces that of a copy, also in the order.
    observation.reads.delete(path.join('.'));
    observation.reads.set(path.join('.'), { path, isCopy, reader, at: observation.now() });
  }

  /** Call it in the thread's first turn. */
  hideFrom(thread: Thread): void {
    const types = thread.library('util/types');
    viewOf(thread).patches.claim(types, 'isProxy');
    watchMethod(types, 'isProxy', (_, [value]) => (this.originOf(value) ? () => false : undefined));
    const unwatch = (args: unknown[]): void => {
      if (this.isWithin(args[0])) args[0] = clone(args[0], (one) => (this.isWithin(one) ? undefined : one));
    };
    watchMethod(thread.library('v8'), 'serialize', (_, args) => unwatch(args));
    watchMethod(thread.globals, 'structuredClone', (_, args) => {
      const origin = this.originOf(args[0]);
      unwatch(args);
      return (copy) => origin && this.watch(copy, origin);
    });
    this.hideFromFormatting(thread);
  }

  /** Node 26 prints `Proxy(…)` around the target. */
  private hideFromFormatting(thread: Thread): void {
    const util = thread.library('util');
    for (const name of ['inspect', 'format', 'formatWithOptions']) {
      const original = Reflect.get(util, name) as object;
      const watched = watchedFunction(original, (_, args) => {
        for (const [index, value] of args.entries()) args[index] = this.targets.get(value as object) ?? value;
      });
      viewOf(thread).patches.claim(util, name);
      // The prototype provides the accessor `inspect.defaultOptions`.
      Reflect.set(util, name, Object.setPrototypeOf(watched, original));
    }
  }

  private isWithin(root: unknown): boolean {
    const seen = new Set([root]);
    for (const one of seen) {
      if (this.originOf(one) !== undefined) return true;
      if (typeof one !== 'object' || one === null || ArrayBuffer.isView(one)) continue;
      if (one instanceof Map || one instanceof Set) for (const value of one.values()) seen.add(value);
      for (const { value } of Object.values(Object.getOwnPropertyDescriptors(one))) seen.add(value);
    }
    return false;
  }

  private trapsFor(origin: Origin): ProxyHandler<object> {
    const { observation, path } = origin;
    /** The keys that the program has listed, and has not read since. */
    let listed = new Set<PropertyKey>();
    /** The program's own values are no part of the request, and must keep their identity. */
    const assigned = new Set<PropertyKey>();
    const use = (data: object): void => {
      if ((path[0] === 'body' || path[0] === 'query') && path.length === 1) observation.lastUsed = { path, data };
    };
    // A handler may treat a nested object as the string, number or list that it has expected.
    const expected: readonly object[] = path.length === 1 ? [{}] : [String.prototype, Number.prototype, []];
    const isBuiltIn = (key: string): boolean => PROTOCOL.test(key) || expected.some((one) => key in one);
    const note = (target: object, key: string | symbol, isCopy: boolean): void => {
      if (typeof key !== 'string' || Array.isArray(target) || assigned.has(key) || !FIELD.test(key)) return;
      if (!Object.hasOwn(target, key) && isBuiltIn(key)) return;
      use(target);
      this.noteRead(origin, key, isCopy);
    };
    return {
      get: (target, key) => {
        note(target, key, listed.delete(key));
        const value: unknown = Reflect.get(target, key);
        // A Proxy must return the very value of a frozen property.
        if (assigned.has(key) || Reflect.getOwnPropertyDescriptor(target, key)?.writable !== true) return value;
        return this.watch(value, { observation, path: [...path, Array.isArray(target) ? ITEM : String(key)] });
      },
      has(target, key) {
        note(target, key, key in target);
        return Reflect.has(target, key);
      },
      getOwnPropertyDescriptor(target, key) {
        note(target, key, key in target);
        return Reflect.getOwnPropertyDescriptor(target, key);
      },
      set: (target, key, value) => {
        if (!Object.hasOwn(target, key) || (isData(value) && !this.originOf(value))) assigned.add(key);
        return Reflect.set(target, key, value);
      },
      ownKeys(target) {
        use(target);
        observation.isBodyCopied ||= path.join() === 'body';
        listed = new Set(Reflect.ownKeys(target));
        return Reflect.ownKeys(target);
      },
    };
  }
}
