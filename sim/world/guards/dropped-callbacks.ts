/** Finds the callbacks that a run has asked for and cannot call, such as the continuations of promises. */
import { isObject } from '../../base/objects.ts';
import { sourceLine } from '../../base/source-line.ts';
import { ms, type Micros } from '../../base/time.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import { OutsidePromises } from './outside-promises.ts';
import type { SimulatedHost } from '../host/simulated-host.ts';

/** The subjects of the gap `host-async`. Users list them to accept it. */
export const CALLBACK_KINDS = [
  'a promise',
  'queueMicrotask()',
  'process.nextTick()',
  'setTimeout()',
  'setInterval()',
  'setImmediate()',
  'crypto.randomBytes()',
  'crypto.randomFill()',
  'crypto.randomInt()',
  'I/O',
] as const;

export type CallbackKind = (typeof CALLBACK_KINDS)[number];

/** The fields of the resources that `node:async_hooks` reports. */
interface Resource {
  readonly _destroyed?: boolean;
  readonly _idleTimeout?: number;
  readonly _repeat?: number | null;
  /** Set on a job of `node:crypto` if it is asynchronous. */
  readonly ondone?: unknown;
  /** The input of a compression while an asynchronous write is pending. */
  readonly buffer?: object | null;
  hasRef?(): boolean;
}

/** The resources that always have a callback, by their type in `node:async_hooks`. */
const RESOURCES: Readonly<Record<string, CallbackKind>> = {
  Microtask: 'queueMicrotask()',
  TickObject: 'process.nextTick()',
  FSREQCALLBACK: 'I/O',
  GETADDRINFOREQWRAP: 'I/O',
  PIPEWRAP: 'I/O',
  PROCESSWRAP: 'I/O',
  QUERYWRAP: 'I/O',
  TCPSERVERWRAP: 'I/O',
  TCPWRAP: 'I/O',
  UDPWRAP: 'I/O',
  WORKER: 'I/O',
};

/** `process.stdout.write` defers its own clean-up, and Node defers the printing of a warning. */
const OWN_WORK = /node:internal\/(streams\/writable|process\/warning)/;

/** The number of calls of each kind whose source is looked up. */
const TRACED_CALLS = 4;
/** The same for the host's timers and jobs, of which many are cancelled. */
const TRACED_RESOURCES = 64;

const REWRITE = 'use a flow or a timer, or run asynchronous code with asyncNodes()';
const NO_NODE = 'start it in init or in a handler';
const REAL_TIMER =
  'call the global function itself, and neither a stub nor a reference that was saved before the run. A module that is imported after orrery/test may save one';

const problemOf = (kind: CallbackKind): string =>
  kind === 'I/O' ? 'real I/O cannot finish during a run' : `the callback of ${kind} did not run`;

interface Request {
  readonly kind: CallbackKind;
  readonly site: Error | undefined;
  readonly advice: string;
  /** Returns false if the callback would not have been called before the end of the run. */
  readonly isDue: (end: Micros) => boolean;
}

export class DroppedCallbacks {
  private readonly host: SimulatedHost;
  /** The callbacks that are dropped for certain, by kind. */
  private readonly certain = new Map<CallbackKind, Request[]>();
  /** The host's own timers and jobs, which may yet be cancelled or turn out to be synchronous. */
  private readonly possible = new Map<object, Request>();
  private promises: WeakSet<object> | undefined = undefined;
  private tracedResources = 0;
  private outside: OutsidePromises | undefined = undefined;

  constructor(host: SimulatedHost) {
    this.host = host;
  }

  /** A check may use a promise to no effect, but `build` and the nodes are the system under test. */
  private get isSystemCode(): boolean {
    return this.host.node !== undefined || !this.host.world.running;
  }

  note(kind: CallbackKind, advice?: string): void {
    const known = this.certain.get(kind) ?? [];
    if (known.length >= TRACED_CALLS || !this.isSystemCode) return;
    const site = this.host.site();
    if (OWN_WORK.test(site.stack ?? '')) return;
    this.certain.set(kind, [...known, { kind, site, advice: advice ?? this.adviceFor(kind), isDue: () => true }]);
  }

  private adviceFor(kind: CallbackKind): string {
    if (kind === 'I/O') return 'use ctx.send or ctx.disk, or run that code as a program with machines()';
    if (!kind.startsWith('set')) return REWRITE;
    return this.host.world.running ? REAL_TIMER : NO_NODE;
  }

  /** A promise has a parent after `then` or `await`. One that is only created, such as a library's `whenReady`, is harmless. */
  promiseCreated(promise: object, parent: object | undefined): void {
    if (this.host.isInTurn) return (this.outside ??= new OutsidePromises(this.host)).created(promise, parent);
    (this.promises ??= new WeakSet()).add(promise);
    if (parent !== undefined) this.note('a promise');
  }

  /** Code outside the run may wait for a promise that is older than the run. */
  promiseSettled(promise: object): void {
    if (this.host.isInTurn) return;
    if (this.promises?.has(promise) !== true) this.note('a promise');
  }

  /** Called for each asynchronous resource that Node creates during the run. */
  resourceCreated(type: string, resource: Resource): void {
    if (this.host.isInTurn) return this.host.node?.eventLoop?.resourceCreated(type, resource);
    const kind = RESOURCES[type];
    if (kind !== undefined) return this.note(kind);
    const { world } = this.host;
    if ((type === 'Timeout' || type === 'Immediate') && !world.guards.isObserving) {
      const due = world.now + (type === 'Timeout' ? ms(Math.trunc(resource._idleTimeout ?? 1)) : 1);
      const timeout = typeof resource._repeat === 'number' ? 'setInterval()' : 'setTimeout()';
      this.watch(
        resource,
        type === 'Timeout' ? timeout : 'setImmediate()',
        (end) => due <= end && !resource._destroyed,
      );
    } else if (type === 'MESSAGEPORT' && this.isSystemCode) {
      // A port has a reference while it has a listener. Those of `structuredClone` have none.
      this.watch(resource, 'I/O', () => resource.hasRef?.() === true);
    } else if (type === 'ZLIB' && this.isSystemCode) {
      this.watch(resource, 'I/O', () => isObject(resource.buffer));
    } else if (type.endsWith('REQUEST') && type !== 'RANDOMBYTESREQUEST' && this.isSystemCode) {
      this.watch(resource, 'I/O', () => resource.ondone !== undefined);
    }
  }

  /** Notes one of the host's timers that is set before the nodes boot, and returns it. */
  noteEarlyTimer(kind: CallbackKind, timer: unknown): unknown {
    // In `build`, Node has reported it already. A module's timer without a reference is housekeeping, which need not run.
    if (isObject(timer) && !this.possible.has(timer)) {
      const resource: Resource = timer;
      this.watch(timer, kind, () => resource._destroyed === false && resource.hasRef?.() === true);
    }
    return timer;
  }

  /** Notes a timer that a check has set after the last event. */
  noteLateTimer(kind: CallbackKind, timer: { hasRef(): boolean }): void {
    this.watch(timer, kind, () => timer.hasRef(), 'a check must not wait for a timer');
  }

  private watch(resource: object, kind: CallbackKind, isDue: Request['isDue'], advice = this.adviceFor(kind)): void {
    const isTraced = this.tracedResources++ < TRACED_RESOURCES;
    this.possible.set(resource, {
      kind,
      site: isTraced ? this.host.site() : undefined,
      advice,
      isDue,
    });
  }

  /** Cancels one of the host's timers. Returns false if `handle` is none that was set during the run. */
  cancelHostTimer(handle: unknown): boolean {
    if (!isObject(handle) || !this.possible.delete(handle)) return false;
    (handle as Partial<Disposable>)[Symbol.dispose]?.();
    return true;
  }

  /** Call it only after the last event. */
  gaps(): ActorWarning[] {
    return [...this.drops(), ...(this.outside?.gaps() ?? [])];
  }

  /** Returns the callbacks that did not run. */
  drops(): ActorWarning[] {
    const requests = [...[...this.certain.values()].flat(), ...this.possible.values()];
    return requests
      .filter(({ isDue }) => isDue(this.host.world.now))
      .map(({ kind, site, advice }) =>
        actorWarning('host-async', kind, sourceLine(site), `${problemOf(kind)}: ${advice}`),
      );
  }
}
