/**
 * Runs many machines in one JavaScript realm by tracking which machine is current.
 *
 * The simulation handles one event at a time, and runs all its ticks and promise jobs before the next. Any code that
 * runs therefore belongs to the current machine, and machine-specific globals delegate to it. Separate node:vm contexts
 * are not used, because `buffer instanceof Uint8Array` would be false in them.
 */
import { executionAsyncId } from 'node:async_hooks';
import { SimulationError } from '../../sim/index.ts';
import { bindingOf, nodeRequire } from './internals.ts';

/** The part of a machine that the realm uses. */
export interface RealmMachine {
  /** The machine's values of the machine-specific globals. */
  readonly globals: Record<string, unknown>;
  /** Set when a module has been evaluated, because it may have defined globals. */
  hasLoaded: boolean;
  /** Returns the machine's wall clock, in milliseconds since 1970. */
  wallMs(): number;
  random(): number;
  /** Handles an uncaught error. */
  uncaught(error: unknown): void;
  /** Handles an unhandled rejection. */
  rejected(reason: unknown, promise: Promise<unknown>): void;
}

let current: RealmMachine | undefined;

/** The host's non-configurable globals. They cannot have getters, so each turn swaps their values. */
const pinned: string[] = [];

export const pin = (name: PropertyKey): void => void (pinned.includes(name as string) || pinned.push(name as string));

/** Saves the values of the pinned globals in `from`, and sets them to the values in `to`. */
function exchange(from: Record<string, unknown>, to: Record<string, unknown>): void {
  for (const name of pinned) {
    from[name] = Reflect.get(globalThis, name);
    Reflect.set(globalThis, name, to[name]);
  }
}

const ofTheHost: Record<string, unknown> = {};

/** Returns the machine whose code is running, or undefined for host code. */
export const currentMachine = (): RealmMachine | undefined => current;

/** Runs `work` with the host's globals, so that host tools do not see a machine's `process`. */
export function asHost<T>(work: () => T): T {
  const before = current;
  if (before === undefined) return work();
  exchange(before.globals, ofTheHost);
  current = undefined;
  try {
    return work();
  } finally {
    current = before;
    exchange(ofTheHost, before.globals);
  }
}

/**
 * Loads a Node module that all machines share. It is evaluated with the host's globals, so it captures nothing from the
 * first machine that needs it.
 */
export const sharedModule = (id: string): unknown => asHost(() => nodeRequire(id));

interface AsyncWrap {
  readonly async_hook_fields: Uint32Array;
  readonly constants: { readonly kStackLength: number };
}

interface Draining {
  /** Runs ticks and promise jobs until none is left, as Node does after each callback of the event loop. */
  readonly drain: () => void;
  readonly depth: () => number;
  /** Exits async contexts until `depth` remain. A thrown error leaves its context open, which would make Node abort. */
  readonly unwind: (depth: number) => void;
}

let draining: Draining | undefined;

function drainingOfNode(): Draining {
  const { async_hook_fields: fields, constants } = bindingOf<AsyncWrap>('async_wrap');
  const { emitAfter } = nodeRequire('internal/async_hooks') as { readonly emitAfter: (id: number) => void };
  const { _tickCallback: drain } = process as unknown as { readonly _tickCallback: () => void };
  const depth = (): number => fields[constants.kStackLength] ?? 0;
  return {
    drain,
    depth,
    unwind(to) {
      while (depth() > to) emitAfter(executionAsyncId());
    },
  };
}

/** Node's own function that runs ticks and promise jobs. */
export const drainer = (): (() => void) => (draining ??= drainingOfNode()).drain;

/** Called after a turn in which modules were evaluated. */
export type AfterLoading = (machine: RealmMachine) => void;

/** Runs one event-loop callback on `machine`, followed by all its ticks and promise jobs. */
export function turn(machine: RealmMachine, act: () => void, afterLoading: AfterLoading): void {
  const { drain, depth, unwind } = (draining ??= drainingOfNode());
  const before = current;
  const began = depth();
  const guarded = (work: () => void): boolean => {
    try {
      work();
      return true;
    } catch (error) {
      unwind(began);
      machine.uncaught(error);
      return false;
    }
  };
  exchange(ofTheHost, machine.globals);
  current = machine;
  try {
    guarded(act);
    while (!guarded(drain));
    if (machine.hasLoaded) afterLoading(machine);
  } finally {
    current = before;
    exchange(machine.globals, ofTheHost);
  }
}

/** Throws if it is called inside a promise job, where V8 cannot drain the job queue. */
export function assertDrainable(): void {
  const { drain } = (draining ??= drainingOfNode());
  let drained = false;
  queueMicrotask(() => (drained = true));
  drain();
  if (drained) return;
  const how = 'use await inOwnTurn(() => run(scenario, options)), with inOwnTurn from orrery/programs';
  throw new SimulationError('programs', `a run with programs cannot begin after an await: ${how}`);
}
