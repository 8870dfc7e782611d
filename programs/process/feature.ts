/** The `process` object, timers, the console, `os`, `perf_hooks` and `zlib`. */
import { drainer, sharedModule } from '../realm/turn.ts';
import type { Feature, ProcessObject, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { makeConsole } from './console.ts';
import { makeOs, makePerformance } from './os.ts';
import { makeOutput, type Output } from './output.ts';
import { makeProcess } from './process.ts';
import { timersBinding, type TimerCallbacks } from './timers-binding.ts';
import { zlibBinding } from './zlib-binding.ts';

const FROM_TIMERS = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'];

/** Creates a thread's `process` object. Node's library is not available yet. */
export const processObjectOf = (thread: Thread): ProcessObject =>
  makeProcess({
    ...{ env: thread.program.env, cwd: thread.program.cwd, refusal },
    argv: [process.execPath, thread.program.main, ...thread.program.args],
    stdout: makeOutput(1, (text) => thread.owner.write(1, text)),
    stderr: makeOutput(2, (text) => thread.owner.write(2, text)),
    monotonic: () => thread.readClock(),
    exit: (code) => thread.exit(code),
    warn: (text) => thread.owner.write(2, `${text}\n`),
    builtin: (id) => thread.builtin(id),
  });

function timersFeature(thread: Thread): Feature {
  const timers = timersBinding(thread.loop);
  return {
    fresh: ['timers', 'internal/timers', 'timers/promises', 'internal/abort_controller'],
    bindings: { timers: () => timers.binding },
    install() {
      const { globals, library } = thread;
      const getTimerCallbacks = library('internal/timers')['getTimerCallbacks'] as (drain: unknown) => TimerCallbacks;
      timers.start(getTimerCallbacks(drainer()));
      for (const name of FROM_TIMERS) globals[name] = library('timers')[name];
      for (const name of ['AbortController', 'AbortSignal']) globals[name] = library('internal/abort_controller')[name];
    },
  };
}

function environmentFeature(thread: Thread): Feature {
  const { globals, machine } = thread;
  return {
    modules: {
      process: () => thread.process,
      console: () => globals['console'],
      os: () => makeOs({ name: machine.name, address: machine.address, monotonic: () => machine.monotonic() }),
      perf_hooks: () => ({ ...(sharedModule('node:perf_hooks') as object), performance: globals['performance'] }),
    },
    install() {
      const now = (): number => thread.readClock() / 1_000;
      const { stdout, stderr } = thread.process as unknown as Record<'stdout' | 'stderr', Output>;
      globals['performance'] = makePerformance(now, machine.wall() / 1_000);
      globals['console'] = makeConsole(stdout, stderr, now);
      const [major] = process.versions.node.split('.');
      globals['navigator'] = {
        hardwareConcurrency: 1,
        userAgent: `Node.js/${major}`,
        platform: 'linux',
        language: 'en-US',
      };
    },
  };
}

export const processFeatures = (thread: Thread): readonly Feature[] => [
  timersFeature(thread),
  environmentFeature(thread),
  { fresh: ['zlib'], bindings: { zlib: () => zlibBinding(thread.loop) } },
];
