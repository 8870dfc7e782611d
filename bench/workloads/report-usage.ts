/** Preloaded into a measured process. At its exit, writes its CPU seconds and peak MiB to file descriptor 3 as JSON. */
import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { peakMemory } from '../base/memory.ts';

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

if (isMainThread) {
  let cpuToFailure: number | undefined;
  const { stderr } = process;
  const { write } = stderr;
  // Orrery and its peers announce their first failure with this word.
  stderr.write = (...args: unknown[]): boolean => {
    if (/^[^a-z]*found /.test(String(args[0]))) cpuToFailure ??= cpuSeconds();
    return Reflect.apply(write, stderr, args) as boolean;
  };
  process.on('exit', () => writeSync(3, JSON.stringify({ cpu: cpuSeconds(), cpuToFailure, peak: peakMemory() })));
}
