/** How V8 and Node run this process. Results do not depend on it. */
import * as nodeModule from 'node:module';
import { setFlagsFromString } from 'node:v8';

const [MAJOR = ''] = process.versions.v8.split('.');

/** By V8's major version: 11 is Node 20's, 12 that of 22, 13 that of 24. One that does not know a flag says so on stderr, so others get none. */
const LATER: Readonly<Record<string, string>> = {
  11: '--interrupt-budget=300000',
  12: '--invocation-count-for-turbofan=9000',
  13: '--invocation-count-for-turbofan=9000',
};

/**
 * For this thread and for all that it starts.
 *
 * V8 optimises a function when it has run for a while. A command runs many scenarios for a fraction of a second each, and every scenario
 * shows the simulator's functions new types: much of what is optimised early is thrown away and made again. Waiting about three times as
 * long as usual saves a quarter of the processor time of short runs, and costs long ones a moment at their beginning.
 */
export function optimiseLater(): void {
  const flag = LATER[MAJOR];
  if (flag !== undefined) setFlagsFromString(flag);
}

/**
 * For a command that runs many different scenarios. Each new one has V8 optimise the simulator's functions again, and that takes the longer,
 * the more of what they call is copied into them. The versions of V8 above have both flags.
 */
export function optimiseLightly(): void {
  if (LATER[MAJOR] === undefined) return;
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=250');
  setFlagsFromString('--no-turbo-loop-peeling');
}

/** Modules that are loaded from now on are taken as compiled by an earlier process. Node has this since 22.1. */
export function keepCompiled(): void {
  const { enableCompileCache } = nodeModule as { readonly enableCompileCache?: () => unknown };
  enableCompileCache?.();
}
