/**
 * Makes `process` that of the incarnation whose turn it is.
 *
 * Its properties are replaced for each run, with functions that do not refer to the run. V8 keeps accessors in the old generation,
 * where a closure would keep a finished world alive.
 */
import { callerPackage } from '../base/source-line.ts';
import { print } from '../world/host/console.ts';
import { endProcess } from '../world/host/exit.ts';
import type { Owner } from '../world/host/functions.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import { currentLoop } from './current-loop.ts';
import { cancelExit, realProcess } from './host-process.ts';
import { override, SharedObject, type Key } from './overlay.ts';

type Method = (...args: unknown[]) => unknown;

class SharedEnvironment extends SharedObject {
  protected override stored(value: unknown): unknown {
    return String(value);
  }

  /** Returns the environment for code outside the nodes. A package must not act on a node's setting, such as NODE_ENV. */
  outside(): object {
    const { base, host } = this;
    if (!this.isChanged) return base;
    const isNodes = (key: Key): boolean => this.isChangedAt(key) && callerPackage(host.site()) === undefined;
    return new Proxy(base, {
      get: (_, key) => (isNodes(key) ? this.readOutside(key) : Reflect.get(base, key)),
      set: (_, key, value) => Reflect.set(base, key, value),
    });
  }
}

const LISTENING = [
  'on',
  'addListener',
  'once',
  'prependListener',
  'prependOnceListener',
  'off',
  'removeListener',
  'removeAllListeners',
  'listeners',
  'listenerCount',
];

/** Returns a function that adds or removes a listener of the node in its turn, and otherwise one of the host. */
function listening(real: NodeJS.Process, name: string): Method {
  const original = Reflect.get(real, name) as Method;
  return (...args) => {
    const listeners = currentLoop()?.process.listeners;
    if (listeners === undefined) return original.apply(real, args);
    const result = (Reflect.get(listeners, name) as Method).apply(listeners, args);
    return result === listeners ? real : result;
  };
}

function emitting(real: NodeJS.Process): Method {
  const emit = real.emit as Method;
  return (event, ...args) => {
    const loop = currentLoop();
    if (loop === undefined) return emit.call(real, event, ...args);
    if (event === 'uncaughtException') loop.process.uncaught(args[0]);
    else if (event === 'unhandledRejection') loop.process.rejected(args[0], args[1]);
    else if (event === 'exit') {
      // The node has called a reference to the real function, which was saved before the run.
      cancelExit();
      throw endProcess(loop.host, 'exit', args[0]);
    } else
      return loop.process.emit(event as string, ...args) || (event === 'warning' && emit.call(real, event, ...args));
    return true;
  };
}

/** The real stream would call back only after the run, if that is on a worker thread. A test's spy stays in place. */
function redirectOutput(name: 'stdout' | 'stderr', stream: NodeJS.WritableStream): () => void {
  const write = stream.write as Method;
  const value: Method = (...args) => {
    const loop = currentLoop();
    if (loop === undefined) return write.apply(stream, args);
    const [chunk] = args;
    const done = args.at(-1);
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk as Uint8Array).toString();
    print(loop.host, name, [text.replace(/\n$/, '')]);
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
  return 'mock' in write ? () => {} : assign(stream, { write: value });
}

/** The accessors of one `process`, and its environment during a run. */
class Accessors {
  environment: SharedEnvironment | undefined = undefined;
  readonly descriptors: PropertyDescriptorMap;

  constructor({ pid }: NodeJS.Process) {
    const get = (): object => {
      const shared = this.environment as SharedEnvironment;
      const own = currentLoop()?.process;
      return own === undefined ? shared.outside() : (own.env ??= shared.view(Object.create(null)));
    };
    const set = (env: object): void => {
      const own = currentLoop()?.process;
      if (own !== undefined) own.env = env;
    };
    this.descriptors = { pid: { get: () => currentLoop()?.process.pid ?? pid }, env: { get, set } };
  }
}

const accessors = new WeakMap<object, Accessors>();

/** Assigns properties, and returns the function that assigns the earlier values. Deleting a property would be slow. */
function assign(object: object, values: Readonly<Record<string, unknown>>): () => void {
  const before = Object.fromEntries(Object.keys(values).map((name) => [name, Reflect.get(object, name)]));
  for (const name in values)
    if (Object.hasOwn(object, name)) Reflect.set(object, name, values[name]);
    else Object.defineProperty(object, name, { value: values[name], writable: true, configurable: true });
  return () => void Object.assign(object, before);
}

function separate(host: SimulatedHost, real: NodeJS.Process): () => void {
  const own = accessors.getOrInsertComputed(real, () => new Accessors(real));
  const outer = own.environment;
  own.environment = new SharedEnvironment(host, 'process.env', outer?.base ?? real.env);
  const restoreAccessors = override(real, own.descriptors);
  const restoreMethods = assign(real, {
    ...Object.fromEntries(LISTENING.map((name) => [name, listening(real, name)])),
    emit: emitting(real),
    // A test runner's channel to its parent is not the node's.
    ...(real.send && { send: undefined }),
  });
  return () => {
    restoreMethods();
    restoreAccessors();
    own.environment = outer;
  };
}

/** Returns the function that undoes it. Under Jest, there are two objects. */
export function separateProcess(host: SimulatedHost): () => void {
  const restores = [...new Set([realProcess(), process])].map((real) => separate(host, real));
  for (const name of ['stdout', 'stderr'] as const) {
    // Loggers write to the console's own streams, which a test runner may have replaced.
    const own = Reflect.get(console, `_${name}`) as NodeJS.WritableStream | undefined;
    for (const stream of new Set([process[name], own ?? process[name]])) restores.push(redirectOutput(name, stream));
  }
  return () => restores.forEach((restore) => restore());
}

export const HOST_NAME: Owner = {
  path: ['node:os'],
  replacements: {
    hostname: { call: ({ node }, _, original) => (node?.eventLoop === undefined ? original() : node.id) },
  },
};

/** Returns a function that undoes changes through a reference to `process.env` that is older than the run. It is slow. */
export function keepEnvironment(): () => void {
  const { env } = process;
  const before = { ...env };
  return () => {
    for (const name of Object.keys(env)) if (!(name in before)) delete env[name];
    for (const [name, value] of Object.entries(before)) if (env[name] !== value) env[name] = value;
  };
}
