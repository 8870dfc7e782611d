/**
 * Scenarios that use orrery/programs need certain Node flags. When such a scenario is loaded, the command restarts
 * itself with those flags, so users do not have to pass them.
 */
import { Worker } from 'node:worker_threads';
import { NODE_FLAGS } from '../../programs/node/realm/node-flags.ts';
import { runningLoader } from '../boot/running-loader.ts';
import { hasNodeFlags } from './run-thread.ts';
import { inspector, isDebugged } from '../../harness/host/debugger.ts';
import { otherRuntime, requireNode } from '../../sim/base/runtime.ts';

let restarts = false;

const FORWARDED: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const PARENT = 'ORRERY_PARENT_PID';

/**
 * Ends a restarted process when its parent has been killed. This runs on its own thread, because a simulation can
 * block the main one. On Windows the system ends the child.
 */
const PARENT_GUARD = `setInterval(() => {
  if (String(process.ppid) !== process.env.parent) process.kill(process.pid, 'SIGKILL');
}, 250)`;

/** Enables restarts. Only the `orrery` executable does this; a program that calls `main` is never restarted. */
export function restartWhenNeeded(): void {
  restarts = true;
  const parent = process.env[PARENT];
  delete process.env[PARENT];
  if (parent !== undefined) new Worker(PARENT_GUARD, { eval: true, execArgv: [], env: { parent } }).unref();
}

const NOTICES = 'ORRERY_PRINTED_NOTICES';
const notices: string[] = [];

/**
 * Records a notice that is printed before a scenario loads. Returns false if the command already printed it before
 * restarting.
 */
export function isNewNotice(line: string): boolean {
  if (!restarts) return true;
  notices.push(line);
  return !(process.env[NOTICES] ?? '').split('\n').includes(line);
}

/**
 * Restarts the command with the Node flags if they are missing, and then never returns. Call it before loading a
 * scenario that has programs.
 */
export async function ensureNodeFlags(): Promise<void> {
  requireNode('programs');
  if (!restarts) return;
  // Imported lazily: every command loads this file, and that module pulls in the whole engine.
  const { hasInternals } = await import('../../programs/node/realm/internals.ts');
  if (!hasInternals()) await restart();
}

/** Restarts the command before it has loaded the engine, which would be wasted. Under a debugger, it restarts later. */
export async function restartForCompose(): Promise<void> {
  if (!hasNodeFlags() && !isDebugged() && otherRuntime() === undefined) await restart();
}

async function restart(): Promise<never> {
  const { spawn } = await import('node:child_process');
  const { constants } = await import('node:os');
  // The child takes over the debugger's address, even if its port was chosen at random.
  const url = inspector()?.url();
  const inspect = url === undefined ? [] : [`--inspect=${new URL(url).host}`];
  if (url !== undefined) {
    const advice = `attach the debugger again, or start Node with ${NODE_FLAGS.slice(0, 2).join(' ')}`;
    process.stderr.write(`orrery: restarting with the Node flags that programs need; ${advice}\n`);
    inspector()?.close();
  }
  runningLoader()?.save('restart');
  const child = spawn(process.execPath, [...process.execArgv, ...inspect, ...NODE_FLAGS, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, [NOTICES]: notices.join('\n'), [PARENT]: String(process.pid) },
  });
  // On Windows the console signals both processes, and `kill` would end the child before it has saved its results.
  for (const signal of FORWARDED) process.on(signal, () => process.platform === 'win32' || child.kill(signal));
  const end = await new Promise<number | NodeJS.Signals>((resolve, reject) => {
    child.on('error', reject).on('exit', (code, signal) => resolve(signal ?? code ?? 1));
  });
  if (typeof end === 'number') process.exit(end);
  const cause = FORWARDED.includes(end) ? '' : '; it may have run out of memory';
  if (end !== 'SIGINT') process.stderr.write(`orrery: the simulation’s process was ended by ${end}${cause}\n`);
  process.exit(128 + constants.signals[end]);
}
