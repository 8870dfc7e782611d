/** A machine's `process` object. */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import type { ProcessObject } from '../runtime/thread.ts';
import type { Output } from './output.ts';

export interface ProcessOf {
  readonly env: Readonly<Record<string, string>>;
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Returns the microseconds since the machine booted. The program's own code calls it. */
  readonly monotonic: () => number;
  readonly refusal: (what: string, instead: string) => Error;
  /** Ends the program. Never returns. */
  readonly exit: (code: number) => never;
  readonly warn: (text: string) => void;
  readonly builtin: (id: string) => unknown;
}

const hostProcess = process;
const SHARED = ['version', 'versions', 'arch', 'platform', 'release', 'config', 'features', 'execPath', 'nextTick'];
const OWN_PID = 1000;
/** The exit code of a process that a signal ends is 128 plus the signal's number. */
const SIGNALS: Readonly<Record<string, number>> = { SIGHUP: 129, SIGINT: 130, SIGKILL: 137, SIGTERM: 143 };

export function makeProcess(of: ProcessOf): ProcessObject {
  const { cwd, refusal, exit } = of;
  // Client libraries check this class name to detect Node.
  const prototype = Object.create(EventEmitter.prototype, { constructor: { value: { name: 'process' } } }) as object;
  const own = Object.create(Object.create(prototype) as object) as ProcessObject;
  EventEmitter.call(own);
  const host = hostProcess as unknown as Readonly<Record<string, unknown>>;
  for (const name of SHARED) Object.assign(own, { [name]: host[name] });
  const kill = (pid: number, signal: string | number = 'SIGTERM'): true => {
    if (pid !== OWN_PID) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', errno: -3, syscall: 'kill' });
    if (signal === 0) return true;
    if (typeof signal === 'string' && own.listenerCount(signal) > 0) return own.emit(signal, signal) as true;
    return exit(SIGNALS[signal] ?? 128);
  };
  return Object.assign(own, {
    [Symbol.toStringTag]: 'process',
    env: { ...of.env },
    argv: [...of.argv],
    ...{ argv0: 'node', execArgv: [], title: 'node', pid: OWN_PID, ppid: 1, exitCode: undefined },
    ...{ stdout: of.stdout, stderr: of.stderr, stdin: Readable.from([]) },
    ...clocksOf(of.monotonic),
    ...usageOf(),
    ...{ getuid: () => 1000, geteuid: () => 1000, getgid: () => 1000, getegid: () => 1000, umask: () => 0o22 },
    cwd: () => cwd,
    chdir: () => {
      throw refusal('process.chdir', "set the program's `cwd` option");
    },
    exit: (code: number = own.exitCode ?? 0) => exit(Number(code)),
    abort: () => exit(134),
    kill,
    emitWarning: (warning: string | Error, type?: string | { readonly type?: string }) => {
      const kind = typeof type === 'string' ? type : (type?.type ?? 'Warning');
      of.warn(warning instanceof Error ? `${warning.name}: ${warning.message}` : `${kind}: ${warning}`);
    },
    getBuiltinModule: (id: string) => of.builtin(id),
    binding: () => {
      throw refusal('process.binding', "use Node's public modules");
    },
    dlopen: () => {
      throw refusal('a native addon', 'use a JavaScript or WebAssembly version');
    },
    setUncaughtExceptionCaptureCallback: () => undefined,
    hasUncaughtExceptionCaptureCallback: () => false,
    setSourceMapsEnabled: () => undefined,
    getActiveResourcesInfo: () => [],
  }) as ProcessObject;
}

function clocksOf(monotonic: () => number): object {
  const nanos = (): bigint => BigInt(Math.floor(monotonic())) * 1_000n;
  const hrtime = (since?: readonly [number, number]): [number, number] => {
    const from = since === undefined ? 0n : BigInt(since[0]) * 1_000_000_000n + BigInt(since[1]);
    const passed = nanos() - from;
    return [Number(passed / 1_000_000_000n), Number(passed % 1_000_000_000n)];
  };
  return { hrtime: Object.assign(hrtime, { bigint: nanos }), uptime: () => monotonic() / 1e6 };
}

/** Returns fixed values, so that resource usage is the same on every host. */
function usageOf(): object {
  const memory = { rss: 50_000_000, heapTotal: 30_000_000, heapUsed: 20_000_000, external: 1_000_000, arrayBuffers: 0 };
  return {
    memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: memory.rss / 1_000 }),
    constrainedMemory: () => 0,
    availableMemory: () => 1_000_000_000,
  };
}
