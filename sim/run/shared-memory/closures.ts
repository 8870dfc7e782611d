/**
 * Reads and writes what the language hides: the variables of closures, the uses of private fields, and the places at which
 * functions return. It uses V8's inspector on the same thread, which responds synchronously.
 *
 * The inspector can read a closure, but not change it. So a function gets a breakpoint, whose condition V8 evaluates in the
 * function's scope at its next call. The condition hands over an accessor, and is false, so the code never pauses.
 */
import { countAtMost } from '../../base/binary-search.ts';
import { authorOf, type Author } from '../../base/source-line.ts';
import { stackHere } from '../../world/host/simulated-host.ts';
import {
  builtIn,
  canInterrupt,
  hasInspector,
  isCoverageMeasured,
  isDebugged,
  realProcess,
} from '../hangs/interrupt.ts';

const newSession = () => new (builtIn('node:inspector').Session)();
type Session = ReturnType<typeof newSession>;

/** The inspector's handle of a value. */
interface RemoteObject {
  readonly objectId?: string;
  readonly value?: unknown;
}

interface Property {
  readonly name: string;
  readonly value?: RemoteObject;
}

interface Location {
  readonly scriptId: string;
  readonly lineNumber: number;
  readonly columnNumber?: number;
}

/** For a variable, `owner` is ignored. */
export interface Accessor {
  get(owner?: object): unknown;
  set(value: unknown, owner?: object): void;
}

export interface FunctionFacts {
  /** Undefined for a native or bound function. */
  readonly author: Author | undefined;
  /** Identifies its source, which the closures from one factory have in common. */
  readonly location: string;
  /** The function and the values that `bind` has fixed. */
  readonly bound: readonly unknown[];
  /** Returns copies of its scopes, the innermost first. */
  scopes(): Readonly<Record<string, unknown>>[];
}

type Receiver = (name: string, accessor: Accessor) => void;

export interface PrivateUse {
  readonly owner: unknown;
  /** It has no `#`. */
  readonly name: string;
  readonly value: unknown;
  readonly isAssigned: boolean;
  /** Whether the statement calls a method that changes a collection, such as `push`. */
  readonly isMutated: boolean;
}

/** Matches the use of a private field, and the operator if that assigns it. The call of a private method is none. */
const PRIVATE_USE = /this\.#([\p{ID_Continue}$]+)(?![\p{ID_Continue}$(])(\s*(?:\+\+|--|[-+*/%&|?]*=(?!=)))?/gu;

const MUTATOR = /^\s*\.(?:set|getOrInsert|getOrInsertComputed|add|delete|clear|push|pop|shift|unshift|splice)\(/;

/** The inspector's scripts find the exchange on `process`, and conditions on `Symbol`, because Jest gives a test its own `process`. */
const KEY = 'orrery.closures';

const accessorOf = (name: string): string =>
  name.startsWith('#')
    ? `{ get: (owner) => owner.${name}, set: (value, owner) => owner.${name} = value }`
    : `{ get: () => ${name}, set: (orrery$value) => ${name} = orrery$value }`;

/** The URLs of the thread's scripts by their ids. */
const urls = new Map<string, string>();

let keeper: Session | undefined;

/**
 * When its last debugger ends, V8 discards its counters of blocks, after which c8 and Vitest report every branch as covered.
 * A thread that is measured therefore keeps one debugger, which never pauses.
 */
function keepBlockCoverage(): void {
  if (keeper !== undefined || !isCoverageMeasured()) return;
  keeper = newSession();
  keeper.connect();
  keeper.post('Debugger.enable');
  keeper.post('Debugger.setSkipAllPauses', { skip: true });
}

export class Closures {
  private readonly session: Session;
  private isDebugging = false;
  private readonly exchange = { value: undefined as unknown, receivers: [] as object[] };
  private readonly own = stackHere();
  /** The locations of the functions whose returns have breakpoints. */
  private readonly returning = new Set<string>();

  /** Returns undefined in a browser, under a debugger, and where Node forbids the inspector. */
  static open(): Closures | undefined {
    if (!canInterrupt() || !hasInspector() || isDebugged()) return undefined;
    try {
      const session = newSession();
      session.connect();
      return new Closures(session);
    } catch {
      return undefined;
    }
  }

  private constructor(session: Session) {
    this.session = session;
    for (const holder of [realProcess(), Symbol])
      Object.defineProperty(holder, Symbol.for(KEY), { value: this.exchange, configurable: true });
    session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
    // The user's code may have a `debugger` statement.
    session.on('Debugger.paused', () => this.post('Debugger.resume', {}));
  }

  /** It lists all scripts, which takes some milliseconds. */
  private startDebugging(): void {
    keepBlockCoverage();
    if (!this.isDebugging) this.post('Debugger.enable', {});
    this.isDebugging = true;
  }

  /** Each hit of a breakpoint compiles its condition, so they should be active only while their calls matter. */
  setActive(active: boolean): void {
    if (this.isDebugging) this.post('Debugger.setBreakpointsActive', { active });
  }

  close(): void {
    this.session.disconnect();
    for (const holder of [realProcess(), Symbol]) Reflect.deleteProperty(holder, Symbol.for(KEY));
  }

  private post<T>(method: string, params: object): T | undefined {
    let response: object | undefined;
    this.session.post(method, params, (_, result) => (response = result));
    return response as T | undefined;
  }

  private idOf(value: object): string | undefined {
    this.exchange.value = value;
    const expression = `process[Symbol.for('${KEY}')].value`;
    return this.post<{ result: RemoteObject }>('Runtime.evaluate', { expression })?.result.objectId;
  }

  /** Returns undefined for a primitive. */
  private objectOf(remote: RemoteObject | undefined): unknown {
    if (remote?.objectId === undefined) return undefined;
    const functionDeclaration = `function () { process[Symbol.for('${KEY}')].value = this; }`;
    this.post('Runtime.callFunctionOn', { objectId: remote.objectId, functionDeclaration });
    return this.exchange.value;
  }

  private hiddenOf(value: object): { readonly internalProperties?: Property[] } {
    return this.post('Runtime.getProperties', { objectId: this.idOf(value), ownProperties: true }) ?? {};
  }

  factsOf(callee: object): FunctionFacts {
    const { internalProperties = [] } = this.hiddenOf(callee);
    const slot = (key: string): RemoteObject | undefined =>
      internalProperties.find(({ name }) => name === `[[${key}]]`)?.value;
    const at = slot('FunctionLocation')?.value as Location | undefined;
    const scopes = (): Readonly<Record<string, unknown>>[] =>
      Array.from((this.objectOf(slot('Scopes')) ?? []) as ArrayLike<{ description: string; object: never }>)
        .filter(({ description }) => description !== 'Global')
        .map(({ object }) => object);
    const bound = ['TargetFunction', 'BoundThis', 'BoundArgs'].map((key) => this.objectOf(slot(key)));
    return { author: at && authorOf(this.fileOf(at), this.own), location: JSON.stringify(at), bound, scopes };
  }

  /** The command line bundles a scenario with its packages. */
  private fileOf({ scriptId, lineNumber, columnNumber = 0 }: Location): string {
    if (!urls.has(scriptId)) this.startDebugging();
    const url = urls.getOrInsert(scriptId, '');
    const entry =
      url.startsWith('file:') && builtIn('node:module').findSourceMap(url)?.findEntry(lineNumber, columnNumber);
    return entry && 'originalSource' in entry ? entry.originalSource : url;
  }

  /**
   * Passes an accessor for each name to `receive`, at every call of a function with this source. A name that starts with `#` is a
   * private field. Returns the function that stops it.
   */
  atCalls(callee: object, names: readonly string[], receive: Receiver): () => void {
    const receiver = this.expressionOf(receive);
    const condition = names.map((name) => `${receiver}('${name}', ${accessorOf(name)})`).join();
    const breakpoint = this.post<object>('Debugger.setBreakpointOnFunctionCall', {
      objectId: this.idOf(callee),
      condition: `${condition}, false`,
    });
    return () => void (breakpoint && this.post('Debugger.removeBreakpoint', breakpoint));
  }

  private locationOf(callee: object): Location | undefined {
    const slot = this.hiddenOf(callee).internalProperties?.find(({ name }) => name === '[[FunctionLocation]]');
    return slot?.value?.value as Location | undefined;
  }

  /** Calls `receive` just before each statement of a class that uses `this.#name`, until `close`. */
  atPrivateUses(type: object, receive: (use: PrivateUse) => void): void {
    const start = this.locationOf(type);
    const text = Function.prototype.toString.call(type);
    if (start === undefined || !text.includes('this.#')) return;
    const receiver = this.expressionOf(receive);
    const { scriptId } = start;
    const script = this.post<{ scriptSource: string }>('Debugger.getScriptSource', { scriptId })?.scriptSource ?? '';
    const lineStarts = [0, ...Array.from(script.matchAll(/\n/g), ({ index }) => index + 1)];
    // The location of a class is that of its constructor, and private methods have no function object.
    const offset = script.lastIndexOf(text, (lineStarts[start.lineNumber] ?? 0) + (start.columnNumber ?? 0));
    if (offset < 0) return;
    const locationAt = (index: number): Location => {
      const lineNumber = countAtMost(lineStarts, index) - 1;
      return { scriptId, lineNumber, columnNumber: index - (lineStarts[lineNumber] as number) };
    };
    // V8 moves a breakpoint within an expression to the next place at which it can stop, which is after the use.
    const stops = this.stopsIn({ start: locationAt(offset), end: locationAt(offset + text.length) })
      .map(({ lineNumber, columnNumber = 0 }) => (lineStarts[lineNumber] as number) + columnNumber)
      .toSorted((a, b) => a - b);
    // The stop of an assignment is at its operator, so a statement can start with a use.
    const stopOf = (index: number): number | undefined => {
      const count = countAtMost(stops, index);
      const before = stops[count - 1];
      return before === undefined || /[;\n]/.test(script.slice(before, index)) ? stops[count] : before;
    };
    const usesByStop = Map.groupBy(text.matchAll(PRIVATE_USE), ({ index }) => stopOf(offset + index));
    for (const [stop, uses] of usesByStop) {
      const calls = uses.map(({ index, 0: whole, 1: name, 2: assignment }) => {
        const kind = `isAssigned: ${assignment !== undefined}, isMutated: ${MUTATOR.test(text.slice(index + whole.length))}`;
        return `${receiver}({ owner: this, name: '${name}', value: this.#${name}, ${kind} })`;
      });
      if (stop !== undefined)
        this.post('Debugger.setBreakpoint', { location: locationAt(stop), condition: `${calls}, false` });
    }
  }

  private stopsIn(range: object): (Location & { readonly type?: string })[] {
    return this.post<{ locations: Location[] }>('Debugger.getPossibleBreakpoints', range)?.locations ?? [];
  }

  /** Calls `receive` just before a function with this source returns, until `close`. */
  atReturns(callee: object, receive: () => void): void {
    const start = this.locationOf(callee);
    if (start === undefined || this.returning.size === this.returning.add(JSON.stringify(start)).size) return;
    const condition = `${this.expressionOf(receive)}(), false`;
    if (authorOf(this.fileOf(start), this.own) !== 'user') return;
    for (const { type, ...location } of this.stopsIn({ start, restrictToFunction: true }))
      if (type === 'return') this.post('Debugger.setBreakpoint', { location, condition });
  }

  /** Returns the code by which the condition of a breakpoint reaches a function. */
  private expressionOf(receive: object): string {
    this.startDebugging();
    return `Symbol[Symbol.for('${KEY}')].receivers[${this.exchange.receivers.push(receive) - 1}]`;
  }
}
