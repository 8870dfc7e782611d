/** Measures the memory use of this process. */
import { existsSync, readFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const STATUS = '/proc/self/status';

/**
 * Returns the peak resident set size in MiB. On Linux it reads /proc, because `maxRSS` includes the parent's memory at
 * the time of the fork.
 */
export function peakMemory(): number {
  const [, peak] = /^VmHWM:\s*(\d+) kB$/m.exec(existsSync(STATUS) ? readFileSync(STATUS, 'utf8') : '') ?? [];
  return Number(peak ?? process.resourceUsage().maxRSS) / 1_024;
}

let collect: (() => void) | undefined;

/** Returns the bytes in use after a full garbage collection: the heap plus external buffers. */
export function memoryInUse(): number {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  // Objects with finalizers are freed only by a second collection.
  collect();
  collect();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
