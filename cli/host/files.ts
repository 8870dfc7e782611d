/** Files: read with clear errors, written whole or not at all. */
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ConfigError } from '../../sim/base/errors.ts';
import { decoded } from './decode.ts';

const reasonOf = (error: unknown): string => {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === 'ENOENT') return 'no such file';
  if (code === 'EISDIR') return 'it is a folder';
  if (code === 'ENOTDIR' || code === 'EEXIST') return 'a file stands where a folder is needed';
  if (code === 'EACCES') return 'permission denied';
  return (error as Error).message;
};

/** The text of a file, whatever its encoding. Throws ConfigError when it cannot be read, or is no text. */
export function readText(path: string, what: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw unreadable(path, what, error);
  }
  return decoded(bytes, path, what);
}

/** The error for a file that cannot be read. */
export const unreadable = (path: string, what: string, error: unknown): ConfigError =>
  new ConfigError(what, path, `a readable file (${reasonOf(error)})`);

/** A file's JSON. Throws ConfigError when it cannot be read or is not JSON. */
export function readJson(path: string, what: string): unknown {
  return parseJson(readText(path, what), path, what);
}

/** Code that validates, copies or prints a value is recursive. */
const MAX_JSON_DEPTH = 200;

export function parseJson(text: string, path: string, what: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new ConfigError(what, path, `JSON (${(error as Error).message})`);
  }
  if (isDeeperThan(value, MAX_JSON_DEPTH))
    throw new ConfigError(what, path, `JSON with at most ${MAX_JSON_DEPTH} levels of nesting`);
  return value;
}

const isDeeperThan = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((item) => isDeeperThan(item, levels - 1)));

/** Writes a file through a temporary one beside it: readers see the old file or the new one, never half of it. */
export function writeWhole(path: string, text: string | readonly (string | Uint8Array)[]): void {
  const temporary = join(dirname(path), `.${basename(path)}.${crypto.randomUUID()}`);
  let begun = false;
  try {
    makeFolder(dirname(path));
    begun = true;
    if (typeof text === 'string') writeFileSync(temporary, text);
    else for (const part of text) appendFileSync(temporary, part);
    renameSync(temporary, path);
  } catch (error) {
    if (begun) rmSync(temporary, { force: true });
    throw new ConfigError('output', path, `a place that can be written (${reasonOf(error)})`);
  }
}

/** Makes a folder, if need be, and a file in it for a moment. Throws ConfigError when either cannot be. */
export function checkWritable(folder: string, option: string): void {
  const probe = join(folder, `.${crypto.randomUUID()}`);
  try {
    makeFolder(folder);
    writeFileSync(probe, '');
    rmSync(probe);
  } catch (error) {
    throw new ConfigError(option, folder, `a folder that can be written (${reasonOf(error)})`);
  }
}

/** With those above it. Node's own way to do so never returns in a folder that takes no others, such as /proc. */
function makeFolder(path: string): void {
  if (isFolder(path)) return;
  const above = dirname(path);
  if (above !== path) makeFolder(above);
  try {
    mkdirSync(path);
  } catch (error) {
    // Another process may have been faster.
    if (!isFolder(path)) throw error;
  }
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
