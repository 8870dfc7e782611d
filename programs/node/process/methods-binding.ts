/** Replaces `internalBinding('process_methods')` and `internalBinding('credentials')`: the system calls of `process`. */
import type * as Fs from 'node:fs';
import { isAbsolute, sep } from 'node:path/posix';
import { parseEnv } from 'node:util';
import type { ProcessServices, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { systemError } from './node-errors.ts';
import { MEMORY, USER } from '../../os/base/system.ts';
import { SIGNALS, UV_ERRORS, uv } from '../../os/base/linux.ts';

/** The state that the threads of a process share. */
interface ProcessState {
  cwd: string;
  umask: number;
  /** The time on the monotonic clock at which the process started, in microseconds. */
  readonly startedAt: number;
}

const states = new WeakMap<ProcessServices, ProcessState>();

export function stateOf({ owner, machine }: Thread): ProcessState {
  if (!states.has(owner)) states.set(owner, { cwd: owner.program.cwd, umask: 0o22, startedAt: machine.monotonic() });
  return states.get(owner) as ProcessState;
}

export const PARENT_PID = 1;

const fsOf = (thread: Thread): typeof Fs => thread.library('fs') as unknown as typeof Fs;

export function methodsBinding(thread: Thread): object {
  const state = stateOf(thread);
  return {
    ...clockMethods(thread),
    // Code takes no virtual time, so it uses no CPU.
    cpuUsage: (values: Float64Array) => values.fill(0),
    threadCpuUsage: (values: Float64Array) => values.fill(0),
    resourceUsage: (values: Float64Array) => values.set([0, 0, Math.round(MEMORY.rss / 1_024)]),
    memoryUsage: (values: Float64Array) => values.set([MEMORY.rss, MEMORY.heapTotal, MEMORY.heapUsed, MEMORY.external]),
    rss: () => MEMORY.rss,
    cwd: () => state.cwd,
    chdir: (directory: string) => void (state.cwd = enter(thread, state.cwd, directory)),
    umask(mask: number | undefined) {
      const before = state.umask;
      state.umask = (mask ?? before) & 0o777;
      return before;
    },
    loadEnvFile(path = '.env') {
      const values = parseEnv(fsOf(thread).readFileSync(path, 'utf8'));
      for (const [name, value] of Object.entries(values)) thread.process.env[name] ??= value as string;
    },
    abort: () => void sendSignal(thread, 'SIGABRT', false),
    execve() {
      throw refusal('process.execve', "make the other program the machine's `main`");
    },
    _rawDebug: (text: string) => thread.owner.write(2, `${text}\n`),
  };
}

function clockMethods(thread: Thread): object {
  const hrtimeBuffer = new Uint32Array(4);
  const asBigInt = new BigUint64Array(hrtimeBuffer.buffer, 0, 1);
  return {
    hrtimeBuffer,
    hrtime() {
      const micros = Math.floor(thread.readClock());
      hrtimeBuffer[0] = 0;
      hrtimeBuffer[1] = Math.floor(micros / 1e6);
      hrtimeBuffer[2] = (micros % 1e6) * 1_000;
    },
    hrtimeBigInt: () => void (asBigInt[0] = BigInt(Math.floor(thread.readClock())) * 1_000n),
  };
}

/** Returns the real path of a directory that the process may enter. */
function enter(thread: Thread, from: string, directory: string): string {
  const fs = fsOf(thread);
  const path = isAbsolute(directory) || directory === '' ? directory : `${from}${sep}${directory}`;
  let code = 'ENOTDIR';
  try {
    if (fs.statSync(path).isDirectory()) {
      fs.accessSync(path, fs.constants.X_OK);
      return (fs.realpathSync.native ?? fs.realpathSync)(path);
    }
  } catch (error) {
    thread.assertRunning();
    code = (error as NodeJS.ErrnoException).code ?? 'EIO';
  }
  const message = `${code}: ${UV_ERRORS.get(uv(code))?.[1]}, chdir '${from}' -> '${directory}'`;
  throw systemError(code, 'chdir', message, { path: from, dest: directory });
}

/** Does not return if the signal ends the process. */
function sendSignal(thread: Thread, name: NodeJS.Signals, mayBeHandled: boolean): void {
  thread.assertRunning();
  if (mayBeHandled) thread.owner.signal(name);
  else thread.terminate(128 + (SIGNALS[name] as number));
  thread.assertRunning();
}

/** kill(2). The only other process is the parent, which belongs to root. */
export function kill(thread: Thread, pid: number, signal: number): number {
  const name = Object.entries(SIGNALS).find(([, number]) => number === signal)?.[0];
  if (name === undefined && signal !== 0) return uv('EINVAL');
  if (pid !== 0 && Math.abs(pid) !== thread.owner.pid) return uv(pid === PARENT_PID ? 'EPERM' : 'ESRCH');
  if (name !== undefined) sendSignal(thread, name as NodeJS.Signals, true);
  return 0;
}

type Id = string | number;

const isUnknown = (id: Id): boolean => typeof id === 'string' && id !== USER.username && id !== 'root';

function notPermitted(syscall: string): never {
  throw systemError('EPERM', syscall, 'EPERM, Operation not permitted');
}

/** The setters return the position of an unknown name, counted from 1. An unprivileged user can only stay who it is. */
export function credentialsBinding({ process }: Thread): object {
  const setter = (syscall: string) => (id: Id) => {
    if (isUnknown(id)) return 1;
    return id === USER.uid || id === USER.username ? 0 : notPermitted(syscall);
  };
  return {
    implementsPosixCredentials: true,
    safeGetenv: (name: string) => process.env[name],
    getTempDir: () => (process.env['TMPDIR'] || process.env['TMP'] || process.env['TEMP'])?.replace(/(?<=.)\/$/, ''),
    ...Object.fromEntries(['setuid', 'seteuid', 'setgid', 'setegid'].map((name) => [name, setter(name)])),
    setgroups: (groups: readonly Id[]) => groups.findIndex(isUnknown) + 1 || notPermitted('setgroups'),
    initgroups: (_user: Id, group: Id) => (isUnknown(group) ? 2 : notPermitted('initgroups')),
  };
}
