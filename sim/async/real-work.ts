/**
 * Finds the work that an async node hands to the host. Real I/O cannot finish during a run, so it is an error. One of Node's own
 * timers moves to the node's clock, which serves `node:timers/promises` and the functions that a library has saved.
 */
import { valueAt } from '../base/collections.ts';
import { callerPackage } from '../base/source-line.ts';
import { interceptAlso } from '../world/host-calls.ts';
import type { Owner, Replacement } from '../world/host-functions.ts';
import { startTimer } from '../world/host-timers.ts';
import type { SimulatedHost } from '../world/simulated-host.ts';
import { stackOf } from './errors.ts';

const REMEDY =
  'pass the class a transport or store that uses node.call, node.connect or node.storage, or run it as a program with machines()';
const COMPUTES = 'use its synchronous form, such as createHash, pbkdf2Sync or gzipSync';

export function ioError(name: string, site: Error, remedy = REMEDY): Error {
  const caller = callerPackage(site);
  const subject = caller === undefined ? name : `${name} in the package ${caller}`;
  const error = new Error(`${subject} is real I/O, which cannot finish during a run: ${remedy}`);
  error.stack = stackOf(String(error), site);
  return error;
}

/** The fields of Node's timers, jobs and handles. */
interface Resource {
  _onTimeout?: Callback | null;
  _onImmediate?: Callback | null;
  readonly _idleTimeout?: number;
  readonly _repeat?: number | null;
  readonly _timerArgs?: readonly unknown[];
  readonly _argv?: readonly unknown[];
  /** Set on a job of `node:crypto`, and on a handle of `node:zlib`, if the work is asynchronous. */
  readonly ondone?: unknown;
  readonly cb?: unknown;
  refresh?(): unknown;
  hasRef?(): boolean;
  unref?(): void;
}

type Callback = (...args: unknown[]) => unknown;

/** Returns whether a resource of this type waits for the host at the end of its turn, or undefined if it always does. */
function waits(type: string, resource: Resource, { stack = '' }: Error): boolean | undefined {
  // From Node 26 on, a job of `crypto.subtle` settles its promise without a callback.
  if (type.endsWith('REQUEST')) return resource.ondone !== undefined || /\bSubtleCrypto\./.test(stack);
  if (type === 'ZLIB') return typeof resource.cb === 'function';
  // A port has a reference while it has a listener. Those of `structuredClone` have none.
  return type === 'MESSAGEPORT' ? resource.hasRef?.() === true : undefined;
}

/** These run in the turn, only count, or belong to `process.stdout` and `process.on`. */
const HARMLESS = new Set(['PROMISE', 'TickObject', 'Microtask', 'TTYWRAP', 'SIGNALWRAP', 'ELDHISTOGRAM']);
const STANDARD_STREAMS = /node:internal\/bootstrap\/switches|node:internal\/console/;

const NAMES: readonly (readonly [RegExp, string])[] = [
  [/^FS|^FILEHANDLE|^DIRHANDLE|^STATWATCHER/, 'an access to a file'],
  [/^TCP|^UDP|^PIPE|^TLS|^HTTP/, 'a socket'],
  [/^GET|^QUERY|^DNS/, 'a DNS lookup'],
  [/^PROCESS/, 'a child process'],
  [/^WORKER|^MESSAGEPORT/, 'a worker or a message port'],
];

const adoptedByRun = new WeakMap<SimulatedHost, Set<Resource>>();

export class RealWork {
  private readonly host: SimulatedHost;
  private readonly started: { readonly type: string; readonly resource: Resource; readonly site: Error }[] = [];

  constructor(host: SimulatedHost) {
    this.host = host;
  }

  created(type: string, resource: Resource): void {
    if (HARMLESS.has(type) || 'runInAsyncScope' in resource) return;
    if (type === 'Timeout' || type === 'Immediate') this.adopt(resource, type === 'Timeout');
    else this.started.push({ type, resource, site: this.host.site() });
  }

  /** Called at the end of a turn. Returns the error about the first work that has not finished. */
  pending(): Error | undefined {
    if (this.started.length === 0) return undefined;
    const open = this.started
      .splice(0)
      .filter(({ type, resource, site }) => waits(type, resource, site) ?? !STANDARD_STREAMS.test(site.stack ?? ''));
    // A server would keep the process alive.
    for (const { resource } of open) resource.unref?.();
    if (open[0] === undefined) return undefined;
    const { type, site } = open[0];
    if (type.endsWith('REQUEST') || type === 'ZLIB') return ioError('work in the thread pool', site, COMPUTES);
    return ioError(NAMES.find(([pattern]) => pattern.test(type))?.[1] ?? type, site);
  }

  /** The real timer cannot fire during the run, and is cleared after it. Clearing it earlier removes its callback. */
  private adopt(timer: Resource, isTimeout: boolean): void {
    const key = isTimeout ? '_onTimeout' : '_onImmediate';
    const timeout = typeof timer._repeat === 'number' ? 'setInterval' : 'setTimeout';
    let callback = timer[key];
    const fire = (): unknown => callback?.apply(timer, [...(timer._timerArgs ?? timer._argv ?? [])]);
    const own = startTimer(this.host, isTimeout ? timeout : 'setImmediate', [fire, timer._idleTimeout]);
    const set = (next: Callback | null): void => {
      callback = next;
      if (next === null && !this.host.hasEnded) own.close();
    };
    Object.defineProperty(timer, key, { get: () => callback, set });
    if (isTimeout) timer.refresh = () => (own.refresh(), timer);
    valueAt(adoptedByRun, this.host, () => this.clearedAtEnd()).add(timer);
  }

  private clearedAtEnd(): Set<Resource> {
    const timers = new Set<Resource>();
    this.host.world.cleanUps.push(() => {
      for (const timer of timers) (timer as Disposable)[Symbol.dispose]();
    });
    return timers;
  }
}

/** Jest transforms a module, and writes its cache, when a node first requires it. */
const isRunnersOwn = ({ stack = '' }: Error): boolean => /@jest[\\/]transform/.test(stack);

/** Returns the replacements for functions that create no resource, or create it too late to name the caller. */
const rejecting = (module: string, names: readonly string[]): Owner['replacements'] =>
  Object.fromEntries(
    names.map((name): [string, Replacement] => [
      name,
      {
        call(host, args, original, self) {
          const loop = host.node?.eventLoop;
          const onlyReads = name === 'openSync' && (args[1] ?? 'r') === 'r';
          if (loop === undefined || onlyReads || isRunnersOwn(host.site())) return Reflect.apply(original, self, args);
          throw loop.rejectIo(`${module}${name}()`);
        },
      },
    ]),
  );

const FILE_CHANGES = ['writeFile', 'appendFile', 'open', 'mkdir', 'mkdtemp', 'rename', 'copyFile', 'unlink', 'rm'];

interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

const wasm = (): Wasm => Reflect.get(globalThis, 'WebAssembly') as Wasm;

/** V8 would compile on another thread, without any resource. */
const atOnce = (compute: (...args: unknown[]) => unknown): Replacement => ({
  call: (host, args, original, self) =>
    host.node?.eventLoop === undefined ? Reflect.apply(original, self, args) : (async () => compute(...args))(),
});

function instantiate(source: unknown, imports: unknown): object {
  const { Module, Instance } = wasm();
  if (source instanceof Module) return new Instance(source, imports);
  const module = new Module(source);
  return { module, instance: new Instance(module, imports) };
}

let owners: readonly Owner[] | undefined;

const ioOwners = (): readonly Owner[] => [
  { path: [], replacements: rejecting('', ['fetch']) },
  {
    path: ['node:fs'],
    replacements: rejecting(
      'fs.',
      FILE_CHANGES.map((name) => `${name}Sync`),
    ),
  },
  {
    path: ['node:child_process'],
    replacements: rejecting('child_process.', ['execSync', 'execFileSync', 'spawnSync']),
  },
  {
    path: ['WebAssembly'],
    replacements: { compile: atOnce((bytes) => new (wasm().Module)(bytes)), instantiate: atOnce(instantiate) },
  },
];

/** Replaces the functions that only async nodes must not call, until the returned function is called. */
export const watchIoFunctions = (): (() => void) => interceptAlso((owners ??= ioOwners()));
