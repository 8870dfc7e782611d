/**
 * Loads a CommonJS script with the V8 code cache that the build has written for it. Node 20 cannot cache ES modules,
 * and compiling takes most of the start-up time.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { Script } from 'node:vm';

/** A code cache is only valid for the build of Node that wrote it. */
export const cacheOf = (file: string): string => `${file}.${process.version}-${process.platform}-${process.arch}.cache`;

/** Evaluates a script, which must be ASCII. V8 ignores `cachedData` if it was written with other V8 flags. */
export function evaluate(file: string, cachedData?: Buffer): { readonly script: Script; readonly exports: unknown } {
  const script = new Script(Module.wrap(readFileSync(file, 'latin1')), { filename: file, cachedData });
  const module = { exports: {} };
  const body = script.runInThisContext() as (...scope: unknown[]) => void;
  body(module.exports, createRequire(file), module, file);
  return { script, exports: module.exports };
}

/** Returns the exports of a script. Without a cache it uses `require`, so that Node's own compile cache applies. */
export function loadScript(file: string): unknown {
  const cache = cacheOf(file);
  return existsSync(cache) ? evaluate(file, readFileSync(cache)).exports : createRequire(file)(file);
}
