/**
 * `child_process` and `cluster`. A machine runs one process, so starting another fails. The failure takes the path of a
 * missing executable, which programs that only probe for a tool such as git already handle.
 */
import type { EventEmitter } from 'node:events';
import type * as Stream from 'node:stream';
import { sharedModule } from '../realm/turn.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { packagesOnStack } from '../runtime/culprit.ts';
import { refusal, refusalBy } from '../runtime/unsupported.ts';
import { uv } from '../../os/base/linux.ts';

interface SpawnOptions {
  readonly file: string;
  readonly args: readonly string[];
  readonly stdio?: string | readonly unknown[];
}

function spawnError({ file, args }: SpawnOptions): Error {
  const instead = 'run that program on a machine of its own, or turn off the feature that starts it';
  // A package such as stripe only asks for the system's name to describe its client, and works without it.
  const packages = packagesOnStack();
  const isProbe = /^(?:\S+ -c )?uname(?: -\w+)*$/.test(args.join(' ')) && packages.length > 0;
  const what = `the child process \`${args.join(' ')}\``;
  const error = isProbe ? refusalBy(packages, what, instead) : refusal(what, instead, packages);
  return Object.assign(error, { path: file, spawnargs: args.slice(1) });
}

const emitterOf = (thread: Thread): typeof EventEmitter => thread.library('events') as unknown as typeof EventEmitter;

/** Replaces `internal/child_process`. Node's `child_process` validates the arguments and calls the callbacks. */
function childProcessInternals(thread: Thread): object {
  const { nextTick } = thread.process as unknown as NodeJS.Process;
  class ChildProcess extends emitterOf(thread) {
    connected = false;
    killed = false;
    signalCode = null;
    exitCode: number | null = null;

    spawn(options: SpawnOptions): void {
      const { PassThrough } = thread.library('stream') as unknown as typeof Stream;
      const stdio = [0, 1, 2].map((fd) => {
        const kind = typeof options.stdio === 'string' ? options.stdio : options.stdio?.[fd];
        return (kind ?? 'pipe') === 'pipe' ? new PassThrough() : null;
      });
      const [stdin, stdout, stderr] = stdio;
      stdin?.resume();
      Object.assign(this, { stdin, stdout, stderr, stdio, spawnfile: options.file, spawnargs: options.args });
      const error = spawnError(options);
      nextTick(() => {
        this.exitCode = uv('ENOSYS');
        for (const output of [stdout, stderr]) output?.end().resume();
        thread.loop.after(1, () => this.emit('close', this.exitCode, null));
        this.emit('error', error);
      });
    }
    kill(): boolean {
      return false;
    }
    send(): boolean {
      return false;
    }
    disconnect(): void {}
    ref(): void {}
    unref(): void {}
  }
  const noResult = { status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };
  return {
    ChildProcess,
    spawnSync: (options: SpawnOptions) => ({ error: spawnError(options), ...noResult }),
    getValidStdio: () => ({ stdio: [] }),
    stdioStringToArray: (sharedModule('internal/child_process') as Record<string, unknown>)['stdioStringToArray'],
  };
}

/** A primary without workers. Node's own module is not used, because every `listen` would load `child_process`. */
function makeCluster(thread: Thread): object {
  const process = thread.process as unknown as NodeJS.Process;
  const Emitter = emitterOf(thread);
  const setupPrimary = (options?: object): void => {
    const defaults = { args: process.argv.slice(2), exec: process.argv[1], execArgv: process.execArgv, silent: false };
    cluster.settings = { ...defaults, ...cluster.settings, ...options };
    process.nextTick(() => cluster.emit('setup', cluster.settings));
  };
  const cluster = Object.assign(new Emitter(), {
    isPrimary: true,
    isMaster: true,
    isWorker: false,
    workers: {},
    settings: {},
    SCHED_NONE: 1,
    SCHED_RR: 2,
    schedulingPolicy: process.env['NODE_CLUSTER_SCHED_POLICY'] === 'none' ? 1 : 2,
    Worker: class Worker extends Emitter {},
    setupPrimary,
    setupMaster: setupPrimary,
    disconnect: (done?: () => void) => void (typeof done === 'function' && process.nextTick(done)),
    fork(): never {
      const instead =
        "turn off the program's cluster mode or make the worker's file `main`, with one machine per worker";
      throw refusal('cluster.fork', instead);
    },
  });
  return cluster;
}

export const childProcessFeature = (thread: Thread): Feature => ({
  modules: { 'internal/child_process': () => childProcessInternals(thread), cluster: () => makeCluster(thread) },
});
