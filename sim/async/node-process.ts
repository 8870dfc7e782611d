/** The `process` of one incarnation: its id, its listeners, its environment, its output and its exit. The host's process sees none of them. */
import { withRemedy } from '../base/guarded.ts';
import { callerPackage } from '../base/source-line.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { print } from '../world/host-console.ts';
import { endProcess, exitError } from '../world/host-exit.ts';
import type { Owner } from '../world/host-functions.ts';
import { exit } from '../world/process.ts';
import type { SimulatedHost } from '../world/simulated-host.ts';
import { isRemovedOperation, unhandled } from './errors.ts';
import { builtIn, cancelExit, realProcess } from './host-process.ts';
import type { NodeLoop } from './node-loop.ts';
import { override, SharedObject, type Key } from './overlay.ts';

const ON_EXIT = "if the node is meant to end here, pass { onExit: 'stop' } or { onExit: 'restart' } to asyncNodes";

const FIRST_PID = 1_000;

export class NodeProcess {
  hasExited = false;
  /** Exists once the node has read or replaced `process.env`. */
  env: object | undefined = undefined;
  private readonly loop: NodeLoop;
  private emitter: NodeJS.EventEmitter | undefined = undefined;
  private isExiting = false;

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  /** It differs between all boots of a run, and is the same on every host. */
  get pid(): number {
    const { index, life, world } = this.loop.node;
    return FIRST_PID + index + life * world.nodes.length;
  }

  get listeners(): NodeJS.EventEmitter {
    return (this.emitter ??= new (builtIn('node:events').EventEmitter)());
  }

  /** Returns false if the node has no listener for the event. An exception of a listener fails the run. */
  emit(event: string, ...args: unknown[]): boolean {
    try {
      return !this.hasExited && this.emitter?.emit(event, ...args) === true;
    } catch (error) {
      this.loop.fail(error);
      return true;
    }
  }

  /** As in Node, an exception is fatal unless the process has a listener for it. */
  uncaught(error: unknown): void {
    if (isRemovedOperation(error) || this.loop.hasFailed) return;
    if (!this.emit('uncaughtException', error, 'uncaughtException')) this.loop.fail(error);
  }

  rejected(reason: unknown, promise: unknown): void {
    if (isRemovedOperation(reason) || this.loop.hasFailed || this.emit('unhandledRejection', reason, promise)) return;
    if (!this.emit('uncaughtException', reason, 'unhandledRejection')) this.loop.fail(unhandled(reason));
  }

  /** The rest of the turn cannot be kept from running, so it loses the use of the node's API instead. */
  exit(call: string, code: unknown): Error {
    const { node } = this.loop;
    const error = withRemedy(exitError(call), ON_EXIT);
    if (asyncTraitsOf(node)?.mayExit !== true) this.loop.fail(error);
    else if (!this.isExiting) {
      this.isExiting = true;
      this.emit('exit', code ?? 0);
      this.hasExited = true;
      node.world.later(node, () => exit(node.world, node, call));
    }
    return error;
  }

  kill(pid: unknown, signal: unknown): true {
    if (pid !== this.pid) throw this.loop.rejectIo('a signal to another process');
    if (signal === 0) return true;
    const name = String(signal);
    if (name === 'SIGKILL' || this.listeners.listenerCount(name) === 0) throw this.exit('process.kill()', undefined);
    setImmediate(() => this.emit(name, name));
    return true;
  }
}

class SharedEnvironment extends SharedObject {
  protected override stored(value: unknown): unknown {
    return String(value);
  }
}

function environment(host: SimulatedHost, real: object, running: () => NodeLoop | undefined): PropertyDescriptor {
  const shared = new SharedEnvironment(host, 'process.env', real);
  // A package that the engine or a check calls must not act on a node's setting, such as NODE_ENV.
  const get = (_: object, key: Key): unknown =>
    shared.isChangedAt(key) && callerPackage(host.site()) === undefined
      ? shared.readOutside(key)
      : Reflect.get(real, key);
  return {
    enumerable: true,
    get() {
      const own = running()?.process;
      if (own !== undefined) return (own.env ??= shared.view(Object.create(null)));
      return shared.isChanged ? new Proxy(real, { get, set: (_, key, value) => Reflect.set(real, key, value) }) : real;
    },
    set(env: object) {
      const own = running()?.process;
      if (own !== undefined) own.env = env;
    },
  };
}

type Method = (...args: unknown[]) => unknown;

const LISTENING = [
  ...['on', 'addListener', 'once', 'prependListener', 'prependOnceListener', 'off', 'removeListener'],
  ...['removeAllListeners', 'listeners', 'listenerCount'],
];

function emitting(real: NodeJS.Process, running: () => NodeLoop | undefined): Method {
  const emit = real.emit as Method;
  return (event, ...args) => {
    const loop = running();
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
function redirectOutput(name: 'stdout' | 'stderr', running: () => NodeLoop | undefined): () => void {
  const stream = process[name];
  const write = stream.write as Method;
  const value: Method = (...args) => {
    const loop = running();
    if (loop === undefined) return write.apply(stream, args);
    const [chunk] = args;
    const done = args.at(-1);
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk as Uint8Array).toString();
    print(loop.host, name, [text.replace(/\n$/, '')]);
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
  return override(stream, 'mock' in write ? {} : { write: { value, writable: true } });
}

/** Makes `process` that of the incarnation whose turn it is, until the returned function is called. */
export function separateProcess(host: SimulatedHost, running: () => NodeLoop | undefined): () => void {
  const restores = [...new Set([realProcess(), process])].map((real) => {
    const method = (value: Method | undefined): PropertyDescriptor => ({ value, writable: true });
    const { pid } = real;
    const own: PropertyDescriptorMap = {
      pid: { get: () => running()?.process.pid ?? pid },
      env: environment(host, real.env, running),
      emit: method(emitting(real, running)),
    };
    // A test runner's channel to its parent is not the node's.
    if (real.send !== undefined) own['send'] = method(undefined);
    for (const name of LISTENING) {
      const original = Reflect.get(real, name) as Method;
      own[name] = method((...args) => {
        const listeners = running()?.process.listeners;
        if (listeners === undefined) return original.apply(real, args);
        const result = (Reflect.get(listeners, name) as Method).apply(listeners, args);
        return result === listeners ? real : result;
      });
    }
    return override(real, own);
  });
  restores.push(redirectOutput('stdout', running), redirectOutput('stderr', running));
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
