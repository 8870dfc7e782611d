/** The folder of built binaries. */
import { HostCache } from '../../os/base/host-cache.ts';

const cache = new HostCache('go');

export const cachePath = (name: string): string => cache.path(name);

export const pruneCache = (): void => cache.prune();

export function withLock<T>(name: string, work: () => T): T {
  const lock = cache.lock(name);
  try {
    return work();
  } finally {
    lock.release();
  }
}
