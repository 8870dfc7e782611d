/** What this process needs. */
import { existsSync, readFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const STATUS = '/proc/self/status';

/**
 * The most memory that this process has had so far (resident set), in MiB. Linux counts what the parent had when it started
 * this process into `maxRSS`, but not into the peak of its status.
 */
export function peakMemory(): number {
  const [, peak] = /^VmHWM:\s*(\d+) kB$/m.exec(existsSync(STATUS) ? readFileSync(STATUS, 'utf8') : '') ?? [];
  return Number(peak ?? process.resourceUsage().maxRSS) / 1_024;
}

let collect: (() => void) | undefined;

/** Memory in use once everything that nobody refers to is gone, in bytes: the heap, and buffers outside of it. */
export function memoryInUse(): number {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  // Twice: what the first one finds to have an end of its own is gone after the second.
  collect();
  collect();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
