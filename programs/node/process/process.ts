/** A thread's `process` object. Node's own wrappers provide most of its methods, on the bindings of methods-binding.ts. */
import { EventEmitter } from 'node:events';
import { bindingOf } from '../realm/internals.ts';
import { sharedModule } from '../realm/turn.ts';
import type { ProcessObject, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { activeResources, makeReport } from './diagnostics.ts';
import { makeEnv } from './env.ts';
import { kill, PARENT_PID, stateOf } from './methods-binding.ts';
import { nodeError, systemError, validate } from './node-errors.ts';
import { makeInput, makeOutput } from './stdio.ts';
import { defaultEnvOf, EXEC_PATH, MEMORY, USER } from '../../os/base/system.ts';
import { installWarnings } from './warnings.ts';
import { asHost } from '../../os/base/as-host.ts';

const host = process;
const hostNextTick = process.nextTick;

const PER_THREAD = 'internal/process/per_thread';
const OF_MAIN_THREAD = 'internal/bootstrap/switches/does_own_process_state';
const OF_WORKER = 'internal/bootstrap/switches/does_not_own_process_state';

/** Creates the object with its data. Node's library is not available yet, so `installProcess` adds the methods. */
export function makeProcess(thread: Thread): ProcessObject {
  // Client libraries check this class name to detect Node.
  const Process = function process(): void {};
  Object.setPrototypeOf(Process.prototype, EventEmitter.prototype);
  const own = Object.create(Process.prototype as object) as ProcessObject;
  EventEmitter.call(own);
  const { program, owner } = thread;
  Object.defineProperties(own, {
    [Symbol.toStringTag]: { value: 'process', writable: true },
    uncaughtExceptionCapture: { value: undefined, writable: true },
    auxiliaryCaptures: { value: [] },
    exitCode: exitCodeProperty(),
  });
  // The process starts now.
  stateOf(thread);
  return Object.assign(own, {
    version: host.version,
    versions: { ...host.versions },
    release: { ...host.release },
    config: host.config,
    arch: 'x64',
    platform: 'linux',
    title: 'node',
    pid: owner.pid,
    ppid: PARENT_PID,
    debugPort: 9229,
    execPath: EXEC_PATH,
    argv0: 'node',
    argv: [EXEC_PATH, program.main, ...program.args],
    execArgv: [...program.execArgv],
    env: makeEnv({ ...(thread.isMain && defaultEnvOf(thread.machine.name)), ...program.env }),
    domain: null,
    _exiting: false,
    moduleLoadList: [],
    _preload_modules: [],
    sourceMapsEnabled: false,
    nextTick: function nextTick(callback: () => void, ...args: unknown[]): void {
      if (!thread.hasEnded) hostNextTick(callback, ...args);
    },
  });
}

function exitCodeProperty(): PropertyDescriptor {
  let exitCode: number | undefined;
  return {
    enumerable: true,
    get: () => exitCode,
    set(code: unknown) {
      const value = typeof code === 'string' && code !== '' && !Number.isNaN(Number(code)) ? Number(code) : code;
      if (value !== null && value !== undefined) validate('Integer', value, 'code');
      exitCode = (value ?? undefined) as number | undefined;
    },
  };
}

/** Defines a property whose value is created on first use. */
function defineLazily(target: object, name: string, create: () => unknown): void {
  const set = (value: unknown): unknown => {
    Object.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
    return value;
  };
  Object.defineProperty(target, name, { enumerable: true, configurable: true, get: () => set(create()), set });
}

export function installProcess(thread: Thread): void {
  const { process: own, library } = thread;
  Object.setPrototypeOf(Object.getPrototypeOf(own), library('events')['prototype'] as object);
  const { wrapProcessMethods, hrtime, hrtimeBigInt, ref, unref } = library(PER_THREAD);
  const wrapped = (wrapProcessMethods as (binding: object) => object)(thread.binding('process_methods'));
  Object.assign(own, wrapped, endingMethods(thread), otherMethods(thread), activeResources(thread));
  Object.assign(own, { hrtime: Object.assign(hrtime as object, { bigint: hrtimeBigInt }) }, ref ? { ref, unref } : {});
  library(thread.isMain ? OF_MAIN_THREAD : OF_WORKER);
  defineLazily(own, 'stdin', () => makeInput(thread));
  defineLazily(own, 'stdout', () => makeOutput(thread, 1));
  defineLazily(own, 'stderr', () => makeOutput(thread, 2));
  defineLazily(own, 'report', () => makeReport(thread));
  defineLazily(own, 'features', () => ({ ...host.features, inspector: false }));
  defineLazily(own, 'allowedNodeEnvironmentFlags', () => asHost(() => host.allowedNodeEnvironmentFlags));
  if ('finalization' in host)
    defineLazily(own, 'finalization', () =>
      (library('internal/process/finalization')['createFinalization'] as () => object)(),
    );
  if ('assert' in host) Object.assign(own, { assert: deprecatedAssert(thread) });
  installWarnings(thread);
  own.on('newListener', (name) => {
    if (name === 'SIGKILL' || name === 'SIGSTOP')
      throw systemError('EINVAL', 'uv_signal_start', 'uv_signal_start EINVAL');
  });
}

function endingMethods(thread: Thread): object {
  const { process: own } = thread;
  return {
    exit(code?: number): never {
      thread.assertRunning();
      if (code !== undefined) own.exitCode = code;
      return thread.exit(own.exitCode ?? 0);
    },
    reallyExit(code = 0): void {
      thread.terminate(code);
      thread.assertRunning();
    },
    _kill: (pid: number | string, signal: number) => kill(thread, Number(pid), signal),
    ...('addUncaughtExceptionCaptureCallback' in host && {
      addUncaughtExceptionCaptureCallback(capture: (error: unknown) => unknown): void {
        validate('Function', capture, 'fn');
        own.auxiliaryCaptures.unshift(capture);
      },
    }),
    hasUncaughtExceptionCaptureCallback: () => own.uncaughtExceptionCapture !== undefined,
    setUncaughtExceptionCaptureCallback(capture: ((error: unknown) => void) | null): void {
      if (capture !== null && typeof capture !== 'function')
        throw nodeError('ERR_INVALID_ARG_TYPE', 'fn', ['Function', 'null'], capture);
      if (capture !== null && own.uncaughtExceptionCapture !== undefined)
        throw nodeError('ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET');
      own.uncaughtExceptionCapture = capture ?? undefined;
    },
  };
}

function otherMethods(thread: Thread): object {
  const own = thread.process as unknown as NodeJS.Process;
  return {
    uptime: () => (thread.readClock() - stateOf(thread).startedAt) / 1e6,
    constrainedMemory: () => MEMORY.total,
    availableMemory: () => MEMORY.free,
    getuid: () => USER.uid,
    geteuid: () => USER.uid,
    getgid: () => USER.gid,
    getegid: () => USER.gid,
    getgroups: () => [USER.gid],
    openStdin: () => own.stdin.resume(),
    getBuiltinModule(id: string): unknown {
      validate('String', id, 'id');
      return thread.builtin(id);
    },
    setSourceMapsEnabled(isEnabled: boolean): void {
      validate('Boolean', isEnabled, 'val');
      Object.assign(own, { sourceMapsEnabled: isEnabled });
    },
    binding: (name: string) => processBinding(thread, name),
    dlopen(): never {
      throw refusal('a native addon', 'use a JavaScript or WebAssembly version');
    },
  };
}

/** `process.binding`, for the bindings that hold only data and pure functions. */
function processBinding(thread: Thread, name: string): object {
  if (name === 'constants' || name === 'uv' || name === 'config') return { ...thread.binding(name) };
  if (name === 'natives') return { ...bindingOf<{ readonly natives: object }>('builtins').natives };
  if (name === 'util') return (sharedModule('internal/legacy/processbinding') as { util(): object }).util();
  throw refusal(`process.binding('${name}')`, "use Node's public modules");
}

function deprecatedAssert(thread: Thread): (value: unknown, message?: string) => void {
  let hasWarned = false;
  return (value, message) => {
    const advice = 'process.assert() is deprecated. Please use the `assert` module instead.';
    if (!hasWarned) (thread.process as unknown as NodeJS.Process).emitWarning(advice, 'DeprecationWarning', 'DEP0100');
    hasWarned = true;
    (thread.library(PER_THREAD)['assert'] as (...args: unknown[]) => void)(value, message);
  };
}
