/** The `process` object, timers, the console, `os`, `perf_hooks`, `v8`, `zlib`, `child_process` and `cluster`. */
import { drainer } from '../realm/turn.ts';
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { ABORT_MODULE, delegateAbortSignalAny, ownWebidl, WEBIDL_MODULE } from './abort-signal.ts';
import { childProcessFeature } from './child-process.ts';
import { consoleFeature } from './console.ts';
import { flagsFeature } from './flags.ts';
import { credentialsBinding, methodsBinding } from './methods-binding.ts';
import { osBinding } from './os.ts';
import { performanceFeature } from './performance.ts';
import { installProcess } from './process.ts';
import { timersBinding, type TimerCallbacks } from './timers-binding.ts';
import { makeV8 } from './v8.ts';
import { zlibBinding } from './zlib-binding.ts';
import { linuxFeature } from './linux.ts';

export { makeProcess as processObjectOf } from './process.ts';

const FROM_TIMERS = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'];

const processFeature = (thread: Thread): Feature => ({
  bindings: {
    process_methods: () => methodsBinding(thread),
    credentials: () => credentialsBinding(thread),
    os: () => osBinding(thread),
  },
  modules: { process: () => thread.process, v8: () => makeV8(thread) },
  install() {
    installProcess(thread);
    thread.globals['navigator'] = {
      hardwareConcurrency: 1,
      userAgent: `Node.js/${Number.parseInt(process.versions.node, 10)}`,
      platform: 'linux',
      language: 'en-US',
      languages: ['en-US'],
    };
  },
});

function timersFeature(thread: Thread): Feature {
  const timers = timersBinding(thread);
  delegateAbortSignalAny();
  return {
    modules: { [WEBIDL_MODULE]: ownWebidl },
    bindings: { timers: () => timers.binding },
    install() {
      const { globals, library } = thread;
      const getTimerCallbacks = library('internal/timers')['getTimerCallbacks'] as (drain: unknown) => TimerCallbacks;
      timers.start(getTimerCallbacks(drainer()));
      for (const name of FROM_TIMERS) globals[name] = library('timers')[name];
      for (const name of ['AbortController', 'AbortSignal'])
        lazyGlobal(thread, name, () => library(ABORT_MODULE)[name]);
    },
  };
}

const zlibFeature = (thread: Thread): Feature => ({
  // ZIP archives use files and the clock.
  bindings: { zlib: () => zlibBinding(thread) },
});

export const processFeatures = (thread: Thread): readonly Feature[] =>
  [
    flagsFeature,
    linuxFeature,
    processFeature,
    timersFeature,
    consoleFeature,
    performanceFeature,
    zlibFeature,
    childProcessFeature,
  ].map((feature) => feature(thread));
