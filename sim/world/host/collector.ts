/** What would reveal the host's garbage collector. During a run, nothing is collected, and the use of memory is constant. */
import { notConstructed, type Owner, type Replacement } from './functions.ts';
import { Attachment } from '../../base/attachment.ts';

const MEGABYTE = 2 ** 20;
const USAGE = { rss: 64 * MEGABYTE, heapTotal: 32 * MEGABYTE, heapUsed: 16 * MEGABYTE, external: 0, arrayBuffers: 0 };
const MEMORY = { total: 8_192 * MEGABYTE, free: 4_096 * MEGABYTE };

const returning = (value: number): Replacement => ({ call: () => value });

/** Each target lives as long as its reference. */
const targets = new Attachment<object, unknown>();

const weakReference: Replacement = {
  call: notConstructed,
  create(_host, instance, [target]) {
    const reference = instance();
    targets.set(reference, target);
    return reference;
  },
};

/** Never collected, so that `unregister` finds a token, and no callback runs. */
const LASTING = {};

const register: Replacement = {
  call: (_host, [, , token], original, self) => Reflect.apply(original, self, [LASTING, undefined, token]),
};

const HEAP: Readonly<Record<string, number>> = {
  total_heap_size: USAGE.heapTotal,
  used_heap_size: USAGE.heapUsed,
  heap_size_limit: MEMORY.free,
  total_available_size: MEMORY.free - USAGE.heapUsed,
};

const heapStatistics: Replacement = {
  call: (_host, _args, original) =>
    Object.fromEntries(Object.keys(original() as object).map((name) => [name, HEAP[name] ?? 0])),
};

export const COLLECTOR: readonly Owner[] = [
  { path: [], isNative: true, replacements: { WeakRef: weakReference } },
  // A registry would also keep the run's world alive if that leads back to the target, as for a `Request` with a signal.
  {
    path: ['FinalizationRegistry', 'prototype'],
    isNative: true,
    replacements: { register },
  },
  { path: ['process', 'memoryUsage'], replacements: { rss: returning(USAGE.rss) } },
  {
    path: ['process'],
    replacements: {
      memoryUsage: { call: () => ({ ...USAGE }) },
      availableMemory: returning(MEMORY.free),
      constrainedMemory: returning(0),
      getActiveResourcesInfo: { call: () => [] },
    },
  },
  { path: ['node:v8'], replacements: { getHeapStatistics: heapStatistics } },
  {
    path: ['node:os'],
    replacements: {
      totalmem: returning(MEMORY.total),
      freemem: returning(MEMORY.free),
      loadavg: { call: () => [0, 0, 0] },
    },
  },
];
