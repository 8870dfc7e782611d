/** Notes where the code of a custom node uses its state and its API during one turn. */
import { isObject } from '../../sim/base/objects.ts';
import { builtInTypeOf, isGetter } from '../../sim/base/values/kinds.ts';
import { currentLoop } from '../../sim/async/current-loop.ts';
import type { Node } from '../../sim/world/nodes/node.ts';
import { breakpointsOf } from './breakpoints.ts';

/** A turn's line is that of its last use of the highest rank. A return counts as a reply if its event sends a value back. */
export const RANK = {
  show: 0,
  end: 1,
  wait: 2,
  return: 3,
  read: 4,
  reply: 5,
  send: 6,
  store: 7,
  useOfChanged: 8,
  write: 9,
  journalWrite: 10,
} as const;

/** The stack is formatted only for the few uses whose line is wanted. */
export interface Use {
  readonly rank: number;
  readonly site: Error | undefined;
}

/** The number of values within a field that are compared to notice a change in place. */
const MAX_COMPARED = 2_000;

export function currentStack(): Error {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', Infinity);
  const site = new Error('a step');
  Reflect.set(Error, 'stackTraceLimit', limit);
  return site;
}

/** Lists the keys and values within a value, breadth first. It calls no getter. */
function contentsOf(root: unknown): unknown[] {
  const contents = [root];
  for (let i = 0; i < contents.length && contents.length < MAX_COMPARED; i++) {
    const value = contents[i];
    if (!isObject(value) || ArrayBuffer.isView(value)) continue;
    if (Array.isArray(value) || value instanceof Set) for (const item of value) contents.push(item);
    else if (value instanceof Map) for (const [key, item] of value) contents.push(key, item);
    else for (const key of Object.keys(value)) contents.push(key, Object.getOwnPropertyDescriptor(value, key)?.value);
  }
  return contents;
}

interface LastRead {
  readonly value: unknown;
  readonly contents: unknown[];
  readonly site: Error;
  readonly isMutated: boolean;
}

export class Turn {
  /** The uses in order. Orrery also uses a node's API, as for a reply, so the highest use may have no line. */
  readonly uses: Use[] = [];
  /** The last write of each top-level field, or else its last use. */
  readonly fields: Map<unknown, Use> = new Map();
  readonly sends: { readonly message: unknown; readonly site: Error }[] = [];
  /** The stack at the last return of a method of the state, or else of a handler. */
  lastReturn: Error | undefined;
  private hasMethodReturned = false;
  /** The number of trace rows when the turn began. */
  readonly rowsBefore: number;
  private readonly changing: ReadonlySet<unknown>;
  private readonly lastReads = new Map<unknown, LastRead>();

  constructor(changing: ReadonlySet<unknown>, rowsBefore: number) {
    this.rowsBefore = rowsBefore;
    this.changing = changing;
  }

  note(rank: number, siteOf: () => Error | undefined = currentStack): void {
    const last = this.uses.at(-1)?.rank ?? rank;
    if (rank < last) return;
    if (rank === RANK.read && last === RANK.read) this.uses.pop();
    this.uses.push({ rank, site: siteOf() });
  }

  sent(message: unknown): void {
    const site = currentStack();
    this.sends.push({ message, site });
    this.note(RANK.send, () => site);
  }

  read(field: unknown, value: unknown, isMutated = false): void {
    const hasChanged = this.settle(field);
    // The arguments of `set` or `push` can read the field before that call changes it.
    if (!hasChanged && !isMutated && this.lastReads.get(field)?.isMutated) return;
    const site = currentStack();
    this.note(RANK.read, () => site);
    if (this.fields.get(field)?.rank !== RANK.write) this.fields.set(field, { rank: RANK.useOfChanged, site });
    if (isObject(value) && this.changing.has(field))
      this.lastReads.set(field, { value, contents: contentsOf(value), site, isMutated });
  }

  assigned(field: unknown): void {
    this.note(RANK.read);
    this.lastReads.delete(field);
    if (this.changing.has(field)) this.fields.set(field, { rank: RANK.write, site: currentStack() });
  }

  returned(isMethod: boolean): void {
    if (this.hasMethodReturned && !isMethod) return;
    this.hasMethodReturned = isMethod;
    this.lastReturn = currentStack();
  }

  end(): void {
    for (const field of this.lastReads.keys()) this.settle(field);
  }

  /** A change in place, such as `this.log.push(entry)`, belongs to the last read of its field before it. */
  private settle(field: unknown): boolean {
    const last = this.lastReads.get(field);
    if (last === undefined) return false;
    const now = contentsOf(last.value);
    const hasChanged =
      now.length !== last.contents.length || now.some((value, i) => !Object.is(value, last.contents[i]));
    if (hasChanged) this.fields.set(field, { rank: RANK.write, site: last.site });
    return hasChanged;
  }
}

const hasFields = (state: unknown): state is object => isObject(state) && builtInTypeOf(state) === 'Object';

/** `turn` returns undefined while other code, such as a check, uses the state. */
type Watcher = (node: Node, turn: () => Turn | undefined) => () => void;

const watchActor: Watcher = (node, turn) => {
  const { state, ctx } = node;
  const view = hasFields(state)
    ? new Proxy(state, {
        get(target, key): unknown {
          const value: unknown = Reflect.get(target, key);
          turn()?.read(key, value);
          // A proxy has no private fields.
          return typeof value === 'function' && key !== 'constructor' ? value.bind(target) : value;
        },
        set(target, key, value) {
          turn()?.assigned(key);
          return Reflect.set(target, key, value);
        },
      })
    : state;
  node.state = view;
  const methods = { send: ctx.send, call: ctx.call, operation: ctx.operation };
  for (const [name, method] of Object.entries(methods))
    Reflect.set(ctx, name, (...args: unknown[]): unknown => {
      if (name === 'operation') turn()?.note(RANK.journalWrite);
      else turn()?.sent(args[1]);
      return Reflect.apply(method, ctx, args);
    });
  return () => {
    if (node.state === view) node.state = state;
    Object.assign(ctx, methods);
  };
};

/**
 * The code of an async node holds its objects itself, so the fields of its state become accessors. The use of its API and the
 * place at which it has waited count too.
 */
const watchAsync: Watcher = (node, turn) => {
  const { state, world } = node;
  const { guards } = world;
  const acted = (action: string): void => {
    const message = /^(?:sends|calls) (.*)/.exec(action)?.[1];
    if (message !== undefined) turn()?.sent(message);
    else if (/^(?:stores|deletes|writes to)\b/.test(action)) turn()?.note(RANK.store);
    else if (!action.startsWith('replies to ')) turn()?.note(RANK.send);
  };
  // After a restart, the line that has loaded the state says more.
  const shown = (): void => turn()?.note(node.eventLoop?.isLoading ? RANK.show : RANK.write);
  const outer = guards.asyncObserver;
  guards.asyncObserver = {
    acted: (own, action, data) => (own === node ? acted(action) : outer?.acted?.(own, action, data)),
    shown: (own) => (own === node ? shown() : outer?.shown?.(own)),
    handles: (own, handler) => (own === node ? breakpointsOf(world).follow(handler) : outer?.handles?.(own, handler)),
    resumed: (own, site) => (own === node ? turn()?.note(RANK.wait, () => site) : outer?.resumed?.(own, site)),
  };
  const fields: PropertyDescriptorMap = hasFields(state) ? Object.getOwnPropertyDescriptors(state) : {};
  const plain = Object.entries(fields).filter(([, { writable, configurable }]) => writable && configurable);
  for (const [key, own] of plain) {
    const get = (): unknown => (turn()?.read(key, own.value), own.value);
    const set = (value: unknown): void => {
      if (value !== own.value) turn()?.assigned(key);
      own.value = value;
    };
    Object.defineProperty(state, key, { get, set });
  }
  return () => {
    guards.asyncObserver = outer;
    for (const [key, own] of plain) if (isGetter(state as object, key)) Object.defineProperty(state, key, own);
  };
};

/** Neither a proxy nor an accessor sees a private field or a return. */
const watchCode: Watcher = (node, turn) => {
  const { state, world, actor } = node;
  const breakpoints = breakpointsOf(world);
  // A state such as `{ limiter, jobs }` has its instances in its fields.
  const fields = Object.entries<PropertyDescriptor>(hasFields(state) ? Object.getOwnPropertyDescriptors(state) : {});
  const holders = new Map(fields.flatMap(([key, { value }]) => (hasFields(value) ? [[value, key] as const] : [])));
  for (const instance of [state, ...holders.keys()]) if (hasFields(instance)) breakpoints.followClassOf(instance);
  if (node.eventLoop === undefined)
    for (const handler of Object.values(actor.spec.on ?? {})) breakpoints.follow(handler);
  const ownTurn = (): Turn | undefined =>
    (currentLoop()?.node ?? world.nodes[world.queue.node]) === node ? turn() : undefined;
  return breakpoints.listen({
    used({ owner, name, value, isAssigned, isMutated }) {
      // A node that loads its state after a restart has not shown it yet.
      const isState = owner === state || (node.eventLoop?.isLoading === true && ownTurn() !== undefined);
      const field = holders.get(owner as object) ?? (isState ? name : undefined);
      if (field === undefined) return;
      if (isAssigned) turn()?.assigned(field);
      else turn()?.read(field, value, isMutated);
    },
    returned: (isMethod) => ownTurn()?.returned(isMethod),
  });
};

/** Observes a node until the returned function is called. Watchers must be stopped in reverse order. */
export const watch: Watcher = (node, turn) => {
  const stops = [watchCode(node, turn), (node.eventLoop === undefined ? watchActor : watchAsync)(node, turn)];
  return () => stops.forEach((stop) => stop());
};
