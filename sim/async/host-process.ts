/**
 * The parts of Node's process that async nodes use: its queues of ticks and promise jobs, and its reports of uncaught errors.
 * Node's own queues give Node's own order of callbacks.
 */
import { ConfigError } from '../base/errors.ts';

interface Process extends NodeJS.Process {
  /** Runs ticks and promise jobs until none is left. */
  _tickCallback(): void;
  /** Reports an uncaught exception, and closes the async contexts that it has left open. */
  _fatalException(error: unknown): boolean;
}

let found: Process | undefined;

/** Jest gives a test a copy of `process`, on which Node emits nothing. */
function realProcess(): Process {
  if (globalThis.process?.getBuiltinModule === undefined)
    throw new ConfigError('asyncNodes', 'another runtime', 'Node 20.19 or later, which can run promise jobs on demand');
  return (found ??= process.getBuiltinModule('node:vm').runInThisContext('process') as Process);
}

/** Returns one of Node's modules. It is not the copy that a test runner may have made. */
export const builtIn: typeof process.getBuiltinModule = (id: string) => realProcess().getBuiltinModule(id) as never;

/** Runs ticks and promise jobs until none is left. An exception of one of them is reported as uncaught. */
export function drain(): void {
  const real = found as Process;
  for (;;) {
    try {
      return real._tickCallback();
    } catch (error) {
      real._fatalException(error);
    }
  }
}

/** Returns false inside a promise job, where V8 cannot run another. */
export function isInOwnTurn(): boolean {
  let isDrained = false;
  void Promise.resolve().then(() => (isDrained = true));
  realProcess()._tickCallback();
  return isDrained;
}

export type Uncaught = 'uncaughtException' | 'unhandledRejection';

/**
 * Passes uncaught errors to `claim`, until the returned function is called. The process's listeners, such as a test runner's,
 * get only those for which it returns false. The listeners that nodes add meanwhile are removed at the end.
 */
export function claimErrors(claim: (event: Uncaught, error: unknown) => boolean): () => void {
  const emitter: NodeJS.EventEmitter = realProcess();
  const { emit } = emitter;
  const before = new Map(emitter.eventNames().map((name) => [name, emitter.rawListeners(name)]));
  emitter.emit = (name, ...args) => {
    const isUncaught = name === 'uncaughtException' || name === 'unhandledRejection';
    return (isUncaught && claim(name, args[0])) || emit.call(emitter, name, ...args);
  };
  return () => {
    emitter.emit = emit;
    for (const name of emitter.eventNames())
      for (const listener of emitter.rawListeners(name))
        if (before.get(name)?.includes(listener) !== true) emitter.off(name, listener as () => void);
  };
}
