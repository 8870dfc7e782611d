/** Gives the command line's modules the loader that has loaded them. */
import type { ScriptLoader } from './script-loader.ts';

/** The key of the global symbol under which a thread has its loader. */
export const LOADER = 'orrery.loader';

/** Returns undefined if Node has loaded this thread's modules. */
export const runningLoader = (): ScriptLoader | undefined =>
  (globalThis as Record<symbol, ScriptLoader | undefined>)[Symbol.for(LOADER)];
