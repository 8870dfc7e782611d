/**
 * Loads a CommonJS script with the V8 code cache that has been written for it. Node 20 cannot cache ES modules,
 * and compiling takes most of the start-up time.
 */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { dirname, join } from 'node:path';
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

/** Starts a background process that writes a missing cache beside the script, unless that folder is read-only. */
export function cacheForNextTime(file: string): void {
  if (existsSync(cacheOf(file))) return;
  try {
    accessSync(dirname(file), constants.W_OK);
  } catch {
    return;
  }
  const args = [join(dirname(file), 'write-code-cache.mjs'), file];
  const options = { cwd: dirname(file), env: { ...process.env, NODE_OPTIONS: '' }, windowsHide: true } as const;
  const { spawn } = process.getBuiltinModule('node:child_process');
  spawn(process.execPath, args, { ...options, detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}
