/** V8 and Node tuning for this process. Results do not depend on it. */
import { setFlagsFromString } from 'node:v8';
import type { Workload } from '../boot/workload.ts';
import { hasNodeFlags } from './run-thread.ts';
import { disableHelperThreads } from './worker-threads.ts';

/** The flags are those of Node 26. Other versions of V8 get none, because V8 prints a warning for an unknown flag. */
const IS_KNOWN = process.versions.v8.startsWith('14.');

/**
 * Delays V8's optimising compiler in this thread and the threads that it starts.
 *
 * A command runs many scenarios for a fraction of a second each, and every scenario passes new types to the simulator's
 * functions, so much of the code that is optimised early is deoptimised again. Waiting about three times as long as
 * usual saves a quarter of the CPU time of short runs, and slightly slows the start of long ones.
 */
export function optimiseLater(): void {
  if (IS_KNOWN) setFlagsFromString('--invocation-count-for-turbofan=9000');
}

/**
 * Reduces inlining, for a command that runs many different scenarios or faults. Each new one makes V8 optimise the
 * simulator's functions again, which takes longer the more it inlines.
 */
export function optimiseLightly(): void {
  if (!IS_KNOWN) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=250');
  setFlagsFromString('--no-turbo-loop-peeling');
}

/** A design runs many models, and compiling them can take longer than the run. Another core is free for that work. */
function optimiseForDesign(): void {
  if (!IS_KNOWN) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=400');
  setFlagsFromString('--no-turbo-loop-peeling');
  setFlagsFromString('--no-parallel-scavenge');
  // The thread starts with the young generation that it would soon grow to.
  setFlagsFromString('--min-semi-space-size=16');
}

/** Sets the flags for a command. Call it before loading any code: V8 rejects bytecode that was saved with other flags. */
export function tuneFor(command: string, workload: Workload): void {
  optimiseLater();
  if (workload === 'design') optimiseForDesign();
  else disableHelperThreads();
  // It saves about a tenth of a search. Programs spend their time in their own code.
  if (command === 'search' && !hasNodeFlags()) optimiseLightly();
  // By default the old generation grows to four times its live size, so a long run would take much more memory than a
  // short one that retains as much.
  if (command === 'run') setFlagsFromString('--heap-growing-percent=100');
}
