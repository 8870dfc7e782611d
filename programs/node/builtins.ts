/**
 * Resolves Node's built-in modules for a program: to the thread's own version, to the real module if it is pure, or to
 * a stub that throws.
 */
import { isBuiltin } from 'node:module';
import type { Library } from './runtime/thread.ts';

/** Returns a resolver of built-in modules. */
export const makeBuiltins =
  (library: Library) =>
  (request: string): unknown =>
    isBuiltin(request) && !/^(node:)?internal\//.test(request) ? library(request) : undefined;
