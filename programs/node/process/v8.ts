/** `node:v8` with fixed heap statistics. Nothing in it changes the engine of the host or writes to its disk. */
import type * as V8 from 'node:v8';
import { sharedModule } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { validate } from './node-errors.ts';
import { MEMORY } from '../../os/base/system.ts';

const HEAP: Readonly<Record<string, number>> = {
  total_heap_size: MEMORY.heapTotal,
  total_physical_size: MEMORY.heapTotal,
  total_available_size: MEMORY.heapLimit - MEMORY.heapUsed,
  used_heap_size: MEMORY.heapUsed,
  heap_size_limit: MEMORY.heapLimit,
  number_of_native_contexts: 1,
  external_memory: MEMORY.external,
};

/** The share of the heap in each space. */
const SPACES = { read_only_space: 0, new_space: 0.2, old_space: 0.7, code_space: 0.05, large_object_space: 0.05 };

const PROFILERS = [
  'writeHeapSnapshot',
  'getHeapSnapshot',
  'queryObjects',
  'getCppHeapStatistics',
  'startCpuProfile',
  'startHeapProfile',
  'setHeapProfileNearHeapLimit',
];

/** Keeps the fields of this version of Node, but none of the host's values. */
const fixed = (statistics: object): object =>
  Object.fromEntries(Object.keys(statistics).map((name) => [name, HEAP[name] ?? 0]));

const heapSpaces = (): readonly object[] =>
  Object.entries(SPACES).map(([name, share]) => ({
    space_name: name,
    space_size: Math.round(MEMORY.heapTotal * share),
    space_used_size: Math.round(MEMORY.heapUsed * share),
    space_available_size: Math.round((MEMORY.heapTotal - MEMORY.heapUsed) * share),
    physical_space_size: Math.round(MEMORY.heapTotal * share),
  }));

export function makeV8(thread: Thread): object {
  const given = sharedModule('node:v8') as typeof V8;
  const refuse = (name: string) => (): never => {
    throw refusal(`v8.${name}`, 'profile the program outside the simulation');
  };
  const ignore = (): void => undefined;
  return {
    ...given,
    ...Object.fromEntries(PROFILERS.filter((name) => name in given).map((name) => [name, refuse(name)])),
    getHeapStatistics: () => fixed(given.getHeapStatistics()),
    getHeapCodeStatistics: () => fixed(given.getHeapCodeStatistics()),
    getHeapSpaceStatistics: heapSpaces,
    cachedDataVersionTag: () => 0,
    setFlagsFromString: (flags: unknown) => validate('String', flags, 'flags'),
    // In Node these do nothing either, unless coverage is being collected or the heap is full.
    takeCoverage: ignore,
    stopCoverage: ignore,
    setHeapSnapshotNearHeapLimit: ignore,
    promiseHooks: thread.library('internal/promise_hooks'),
    GCProfiler: class GCProfiler {
      #startTime: number | undefined;

      start(): void {
        this.#startTime ??= thread.wallMs();
      }
      stop(): object | undefined {
        const startTime = this.#startTime;
        this.#startTime = undefined;
        return startTime === undefined
          ? undefined
          : { version: 1, startTime, statistics: [], endTime: thread.wallMs() };
      }
    },
  };
}
