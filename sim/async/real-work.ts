/**
 * Finds the work that an async node hands to the host. One of Node's own timers moves to the node's clock, which serves
 * `node:timers/promises` and the functions that a library has saved, and a zlib stream gets a simulated thread pool. Any other
 * work has escaped refused-io.ts and computations.ts. It cannot finish during a run, so it is an error.
 */
import { callerPackage } from '../base/source-line.ts';
import type { Owner, Replacement } from '../world/host/functions.ts';
import { startTimer } from '../world/host/timers.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import { Refusal } from './errors.ts';
import type { NodeLoop } from './node-loop.ts';
import { CHILD, FILE, isStandardStream, LOOKUP, SOCKET, THREAD } from './refused-io.ts';
import { deferWrites, type ZlibStream } from './zlib-streams.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';

const REMEDY =
  'use the global fetch or WebSocket with node.serve, or node.call, node.connect or node.storage. Code with its own sockets or files runs as a program, with machines()';
const SAVED =
  "its function was saved before the run: import the module after 'orrery/test', or give the node its own file";

const IN_EXERCISE = "pass the class a fake in its place, such as t.fake('send')";
/** Axios uses sockets unless it is told otherwise. */
const AXIOS = "create the client with adapter: 'fetch', or give the node's file browser: true";

const IN_PROCESS = 'call the work as a function, or make it a node of its own';

function remedyFor({ node }: NodeLoop, name: string, { stack = '' }: Error, remedy: string | undefined): string {
  if (asyncTraitsOf(node)?.isExercise) return remedy === SAVED ? remedy : IN_EXERCISE;
  if (remedy === undefined && /child.process|worker/i.test(name)) return IN_PROCESS;
  return remedy ?? (/[\\/]node_modules[\\/](axios|follow-redirects)[\\/]/.test(stack) ? AXIOS : REMEDY);
}

export function ioError(loop: NodeLoop, name: string, site: Error, remedy?: string): Error {
  const caller = callerPackage(site);
  const subject = caller === undefined ? name : `${name} in the package ${caller}`;
  return new Refusal(
    `${subject} is real I/O, which cannot finish during a run: ${remedyFor(loop, name, site, remedy)}`,
    site,
  );
}

/** The fields of Node's timers, jobs and handles. */
interface Resource {
  _onTimeout?: Callback | null;
  _onImmediate?: Callback | null;
  readonly _idleTimeout?: number;
  readonly _repeat?: number | null;
  readonly _timerArgs?: readonly unknown[];
  readonly _argv?: readonly unknown[];
  /** Set on a job of `node:crypto` if the work is asynchronous. */
  readonly ondone?: unknown;
  refresh?(): unknown;
  listenerCount?(event: string): number;
  unref?(): void;
}

type Callback = (...args: unknown[]) => unknown;

/** Returns whether a resource of this type waits for the host at the end of its turn, or undefined if it always does. */
function waits(type: string, resource: Resource, { stack = '' }: Error): boolean | undefined {
  // From Node 26 on, a job of `crypto.subtle` settles its promise without a callback.
  if (type.endsWith('REQUEST')) return resource.ondone !== undefined || /\bSubtleCrypto\./.test(stack);
  // `structuredClone` may create ports too. A message on one of these is refused when it is posted.
  return type === 'MESSAGEPORT' ? (resource.listenerCount?.('message') ?? 0) > 0 : undefined;
}

/** These run in the turn, only count, or belong to `process.stdout` and `process.on`. */
const HARMLESS = new Set(['PROMISE', 'TickObject', 'Microtask', 'TTYWRAP', 'SIGNALWRAP', 'ELDHISTOGRAM', 'BLOBREADER']);

const NAMES: readonly (readonly [RegExp, string])[] = [
  [/^FS|^FILEHANDLE|^DIRHANDLE|^STATWATCHER/, FILE],
  [/^TCP|^UDP|^PIPE|^TLS|^HTTP/, SOCKET],
  [/^GET|^QUERY|^DNS/, LOOKUP],
  [/^PROCESS/, CHILD],
  [/^WORKER|^MESSAGEPORT/, THREAD],
];

const isUsualDelay = (delay: unknown): boolean => typeof delay === 'number' && delay >= 0 && delay < 2 ** 31;

/** A shortcut for the commonest timer. Adopting one defines accessors, which are slow and keep a finished world alive. */
const sleep: Replacement = {
  call(host, args, original, self) {
    const [delay, value, options] = args;
    return host.isInTurn && isUsualDelay(delay) && options === undefined
      ? new Promise((resolve) => startTimer(host, 'setTimeout', [resolve, delay, value]))
      : Reflect.apply(original, self, args);
  },
};

export const SLEEP: Owner = { path: ['node:timers/promises'], replacements: { setTimeout: sleep } };

/** The work of one run. */
export class RealWork {
  private readonly host: SimulatedHost;
  private readonly started: { readonly type: string; readonly resource: Resource; readonly site: Error }[] = [];
  private readonly adopted = new Set<Resource>();

  constructor(host: SimulatedHost) {
    this.host = host;
    host.world.cleanUps.push(() => this.adopted.forEach((timer) => (timer as Disposable)[Symbol.dispose]()));
  }

  created(loop: NodeLoop, type: string, resource: Resource): void {
    if (HARMLESS.has(type) || 'runInAsyncScope' in resource) return;
    if (type === 'Timeout' || type === 'Immediate') this.adopt(resource, type === 'Timeout');
    else if (type === 'ZLIB') deferWrites(resource as ZlibStream, (cost, done) => onPool(loop, cost, done));
    else if (type === 'WORKER') Reflect.set(resource, 'startThread', () => refuseThread(loop));
    else this.started.push({ type, resource, site: this.host.site() });
  }

  /** Called at the end of a turn. Returns the error about the first work that has not finished. */
  pending(loop: NodeLoop): Error | undefined {
    if (this.started.length === 0) return undefined;
    const open = this.started
      .splice(0)
      .filter(({ type, resource, site }) => waits(type, resource, site) ?? !isStandardStream(site));
    // A server would keep the process alive.
    for (const { resource } of open) resource.unref?.();
    if (open[0] === undefined) return undefined;
    const { type, site } = open[0];
    if (type.endsWith('REQUEST')) return ioError(loop, 'work in the thread pool', site, SAVED);
    return ioError(loop, NAMES.find(([pattern]) => pattern.test(type))?.[1] ?? type, site);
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
    this.adopted.add(timer);
  }
}

/** Node starts the thread at the end of the constructor, which the caller has saved before the run. */
function refuseThread(loop: NodeLoop): never {
  throw loop.rejectIo(THREAD);
}

function onPool(loop: NodeLoop, cost: number, done: () => void): void {
  if (loop.admits('compresses')) loop.afterWork(cost, done);
}
