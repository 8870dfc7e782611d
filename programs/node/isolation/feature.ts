/** The parts of Node's library that hold state, or that would use the host's timers if they were shared. */
import { evaluateModule } from '../library/library.ts';
import { delegateGlobalsOf } from '../realm/globals.ts';
import { callingFile } from '../realm/stack-traces.ts';
import { sharedModule } from '../realm/turn.ts';
import { lazyGlobal, type Exports, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { asyncHooksFeature } from './async-hooks.ts';
import { buffersFeature } from './buffers.ts';
import { contextsFeature } from './contexts.ts';

/** The exports of `internal/util` that remember their warnings, or depend on garbage collection or the system. */
const STATEFUL = /deprecat|^emitExperimentalWarning$|^WeakReference$|^is(?:Windows|MacOS)$|Signal/i;

/** Symbols and classes stay shared, because the shared modules compare with them. */
function internalUtil(thread: Thread): Exports {
  const shared = sharedModule('internal/util') as Exports;
  const copy = evaluateModule('internal/util', (id) => sharedModule(id) as Exports, thread.process, thread.binding);
  const own: Record<string, unknown> = { ...shared };
  for (const name in shared) if (STATEFUL.test(name)) own[name] = copy[name];
  // Sockets have no descriptors here, and Node's function would inspect the host's.
  own['guessHandleType'] = (fd: number): string => (fd >= 0 && fd <= 2 ? 'FILE' : 'UNKNOWN');
  return own;
}

/** Node reports the deprecation only outside node_modules. Its own check would take the simulator for the caller. */
function punycode(thread: Thread): Exports {
  const util = { isInsideNodeModules: () => /[/\\]node_modules[/\\]/.test(callingFile() ?? '') };
  return evaluateModule('punycode', thread.library, thread.process, (name) =>
    name === 'util' ? util : thread.binding(name),
  );
}

/** Native code publishes to no channel of a machine. */
function channelsBinding(): object {
  const subscribers: number[] = [];
  return { subscribers, getOrCreateChannelIndex: () => subscribers.push(0) - 1, linkNativeChannel() {} };
}

/** The test runner would report to the host's process. */
function testRunner(): unknown {
  const refuse = (): never => {
    throw refusal('node:test', 'start the service itself, and call runFile from your tests');
  };
  const names = ['test', 'it', 'describe', 'suite', 'before', 'after', 'beforeEach', 'afterEach', 'run'];
  return Object.assign(refuse, Object.fromEntries(names.map((name) => [name, refuse])));
}

const libraryFeature = (thread: Thread): Feature => ({
  bindings: { diagnostics_channel: channelsBinding },
  modules: { 'internal/util': () => internalUtil(thread), punycode: () => punycode(thread), test: testRunner },
  install() {
    for (const name of ['CompressionStream', 'DecompressionStream'])
      lazyGlobal(thread, name, () => thread.library('internal/webstreams/compression')[name]);
    delegateGlobalsOf(thread);
  },
});

/** They come after all features that define globals. */
export const isolationFeatures = (thread: Thread): readonly Feature[] => [
  asyncHooksFeature(thread),
  buffersFeature(thread),
  contextsFeature(thread),
  libraryFeature(thread),
];
