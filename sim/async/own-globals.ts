/** Gives each boot of a node's file its own global object. The file's code is evaluated in a `with` statement on that object. */
import type { EventLoop } from '../world/event-loop.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import { DATA, restore, SharedObject, type Key } from './overlay.ts';

/** A name that passes a `with` statement is slow, so these globals are variables inside it. */
const FREQUENT = [
  'Array',
  'Date',
  'Error',
  'JSON',
  'Map',
  'Math',
  'Number',
  'Object',
  'Promise',
  'Reflect',
  'Set',
  'String',
  'Symbol',
  'Uint8Array',
  'setTimeout',
  'clearTimeout',
  'performance',
  'process',
  'console',
  'Buffer',
];

type Assign = (name: Key, value: unknown) => void;

/** Receives the global object and the values of `FREQUENT`. Returns the function that updates these, and the code's own. */
export type Scoped<F> = (scope: object, ...values: unknown[]) => [Assign, F];

/** Returns the source of a `Scoped` function around the source of a function. No line moves. */
export function scoped(source: string): string {
  const cases = FREQUENT.map((name) => `case '${name}': return ${name} = value;`).join(' ');
  const inner = `function (${FREQUENT.join()}) { return [(name, value) => { switch (name) { ${cases} } }, ${source}]; }`;
  return `(function (scope, ...values) { return (function () { with (scope) return ${inner}; })()(...values); })`;
}

/** Returns the globals that a boot has in addition to the host's, or instead of them. `scope` is its global object. */
export type FurtherGlobals = (scope: object) => PropertyDescriptorMap;

/** The language's and Node's own globals are used by the engine too, so they stay as they are. */
const isBuiltIn = (descriptor: PropertyDescriptor | undefined): boolean =>
  descriptor !== undefined &&
  (!descriptor.enumerable || !descriptor.writable || typeof descriptor.value === 'function');

/** The host's global object during one run. */
export class SharedGlobals extends SharedObject {
  /** The properties that an accessor has replaced, so that the run notices code that reads a boot's global. */
  private readonly hidden = new Map<Key, PropertyDescriptor | undefined>();
  private readonly scopes = new Map<EventLoop | undefined, object>();

  constructor(host: SimulatedHost) {
    super(host, 'globalThis', globalThis);
    host.world.cleanUps.push(() => void this.release());
  }

  /** Evaluates code with a new global object for the boot that is running, and returns the code's function. */
  enter<F>(code: Scoped<F>, further?: FurtherGlobals): F {
    const own: object = Object.create(null);
    const scope = this.view(own, (key) => FREQUENT.includes(key as string) && assign(key, Reflect.get(scope, key)));
    for (const name of ['globalThis', 'global']) Object.defineProperty(own, name, { ...DATA, value: scope });
    if (further !== undefined) Object.defineProperties(own, further(scope));
    this.scopes.set(this.host.node?.eventLoop, scope);
    const values = FREQUENT.map((name) => (name in own ? Reflect.get(own, name) : this.get(name)));
    const [assign, evaluate] = code(scope, ...values);
    return evaluate;
  }

  protected override descriptorOf(key: Key): PropertyDescriptor | undefined {
    return this.hidden.has(key) ? this.hidden.get(key) : super.descriptorOf(key);
  }

  protected override has(key: Key): boolean {
    return this.hidden.has(key) ? this.hidden.get(key) !== undefined : super.has(key);
  }

  protected override get(key: Key): unknown {
    return this.hidden.has(key) ? this.hidden.get(key)?.value : super.get(key);
  }

  protected override changes(key: Key): void {
    const before = super.descriptorOf(key);
    if (key === 'global' || isBuiltIn(before) || before?.configurable === false) return;
    this.hidden.set(key, before);
    this.intercept(key);
  }

  /** A name that a boot does not have passes its `with` statement, and arrives at this accessor too. */
  private intercept(key: Key): void {
    const scope = (): object | undefined => this.scopes.get(this.host.node?.eventLoop);
    Object.defineProperty(globalThis, key, {
      configurable: true,
      get: () => (scope() === undefined ? this.readOutside(key) : Reflect.get(scope() as object, key)),
      set: (value: unknown) => {
        if (scope() === undefined) this.hidden.set(key, { ...DATA, value });
        else Reflect.set(scope() as object, key, value);
      },
    });
  }

  /** Restores the host's globals, until the returned function is called. */
  release(): () => void {
    this.hidden.forEach((descriptor, key) => restore(globalThis, key, descriptor));
    return () => this.hidden.forEach((_, key) => this.intercept(key));
  }
}
