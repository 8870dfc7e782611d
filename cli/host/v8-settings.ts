/** V8 and Node tuning for this process. Results do not depend on it. */
import * as nodeModule from 'node:module';
import { setFlagsFromString } from 'node:v8';
import type { Workload } from '../boot/workload.ts';
import { hasNodeFlags } from './run-thread.ts';
import { disableHelperThreads } from './worker-threads.ts';

const [MAJOR = ''] = process.versions.v8.split('.');

/**
 * The flag for each major V8 version: 11 to 14 are Node 20, 22, 24 and 26. Other versions get none, because
 * V8 prints a warning for an unknown flag.
 */
const LATER: Readonly<Record<string, string>> = {
  11: '--interrupt-budget=300000',
  12: '--invocation-count-for-turbofan=9000',
  13: '--invocation-count-for-turbofan=9000',
  14: '--invocation-count-for-turbofan=9000',
};

/**
 * Delays V8's optimising compiler in this thread and the threads that it starts.
 *
 * A command runs many scenarios for a fraction of a second each, and every scenario passes new types to the simulator's
 * functions, so much of the code that is optimised early is deoptimised again. Waiting about three times as long as
 * usual saves a quarter of the CPU time of short runs, and slightly slows the start of long ones.
 */
export function optimiseLater(): void {
  const flag = LATER[MAJOR];
  if (flag !== undefined) setFlagsFromString(flag);
  // The default of later versions. It saves about a tenth of the first run of a Go program.
  if (MAJOR === '11') setFlagsFromString('--wasm-tiering-budget=13000000');
}

/**
 * Reduces inlining, for a command that runs many different scenarios or faults. Each new one makes V8 optimise the
 * simulator's functions again, which takes longer the more it inlines. All V8 versions listed above support both flags.
 */
export function optimiseLightly(): void {
  if (LATER[MAJOR] === undefined) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=250');
  setFlagsFromString('--no-turbo-loop-peeling');
}

/** Enables Node's compile cache (Node 22.1 and later) for modules loaded from now on. */
export function useCompileCache(): void {
  const { enableCompileCache } = nodeModule as { readonly enableCompileCache?: () => unknown };
  enableCompileCache?.();
}

/** A design runs many models, and compiling them can take longer than the run. Another core is free for that work. */
function optimiseForDesign(): void {
  if (LATER[MAJOR] === undefined) return;
  if (MAJOR === '11') setFlagsFromString('--interrupt-budget=500000');
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=400');
  setFlagsFromString('--no-turbo-loop-peeling');
  setFlagsFromString('--no-parallel-scavenge');
  // The thread starts with the young generation that it would soon grow to.
  setFlagsFromString('--min-semi-space-size=16');
}

/**
 * Node can crash with SIGSEGV if a worker ends while V8 compiles WebAssembly for it in the background. Reading a global
 * such as `Headers` starts that for Node's HTTP parser, and a short run can end first.
 */
function compileWasmSynchronously(): void {
  if (LATER[MAJOR] !== undefined) setFlagsFromString('--no-wasm-async-compilation');
}

/** Sets the flags for a command. Call it before loading any code: V8 rejects bytecode that was saved with other flags. */
export function tuneFor(command: string, workload: Workload): void {
  optimiseLater();
  compileWasmSynchronously();
  if (workload === 'design') optimiseForDesign();
  else disableHelperThreads();
  // It saves about a tenth of a search. Programs spend their time in their own code.
  if (command === 'search' && !hasNodeFlags()) optimiseLightly();
  // By default the old generation grows to four times its live size, so a long run would take much more memory than a
  // short one that retains as much.
  if (command === 'run') setFlagsFromString('--heap-growing-percent=100');
}
