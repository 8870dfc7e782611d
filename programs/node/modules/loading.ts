/** What the CommonJS loader and the ES module loader of a thread share. */
import type { FileHook, Thread } from '../runtime/thread.ts';
import type { HookChain } from './hooks.ts';
import type { Sources } from './sources.ts';

export interface Loading {
  readonly thread: Thread;
  readonly sources: Sources;
  /** The hooks of `module.registerHooks`. */
  readonly hooks: HookChain;
  hookFor(file: string): FileHook | undefined;
  /** Returns a built-in module or the replacement of a package or addon, or undefined if the request names none. */
  provided(request: string): unknown;
  /** Whether `provided` has a result. It does not evaluate the module. */
  isProvided(request: string): boolean;
  /** Implements `require` of an ES module. */
  requireModule(file: string, text: string): unknown;
  /** Loads a CommonJS or JSON file for an ES module. `text` replaces the file's. */
  requireFile(file: string, isMain: boolean, text?: string): unknown;
}
