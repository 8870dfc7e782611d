/** Reads files with clear error messages, and writes them atomically. */
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ConfigError } from '../../sim/base/errors.ts';
import { decoded } from './decode.ts';

const reasonOf = (error: unknown): string => {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === 'ENOENT') return 'no such file';
  if (code === 'EISDIR') return 'it is a folder';
  if (code === 'ENOTDIR' || code === 'EEXIST') return 'a part of the path is a file, not a folder';
  if (code === 'EACCES') return 'permission denied';
  return (error as Error).message;
};

/**
 * Reads a text file in any supported encoding.
 * @throws ConfigError if it is unreadable or not text.
 */
export function readText(path: string, what: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw unreadable(path, what, error);
  }
  return decoded(bytes, path, what);
}

/** Returns the error for an unreadable file. */
export const unreadable = (path: string, what: string, error: unknown): ConfigError =>
  new ConfigError(what, path, `a readable file (${reasonOf(error)})`);

/**
 * Reads a JSON file.
 * @throws ConfigError if it is unreadable or not JSON.
 */
export function readJson(path: string, what: string): unknown {
  return parseJson(readText(path, what), path, what);
}

/** Nesting is limited because the code that validates, copies or prints a value is recursive. */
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

/** Writes a file atomically by renaming a temporary file, so that readers never see partial content. */
export function writeAtomically(path: string, text: string | Iterable<string | Uint8Array>): void {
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
    throw new ConfigError('output', path, `a writable path (${reasonOf(error)})`);
  }
}

/**
 * Creates the folder if necessary, and tests it by writing a temporary file.
 * @throws ConfigError if either step fails.
 */
export function checkWritable(folder: string, option: string): void {
  const probe = join(folder, `.${crypto.randomUUID()}`);
  try {
    makeFolder(folder);
    writeFileSync(probe, '');
    rmSync(probe);
  } catch (error) {
    throw new ConfigError(option, folder, `a writable folder (${reasonOf(error)})`);
  }
}

/**
 * Creates a folder and its parents. Node's recursive `mkdirSync` hangs in folders that cannot have subfolders, such as
 * /proc.
 */
function makeFolder(path: string): void {
  if (isFolder(path)) return;
  const above = dirname(path);
  if (above !== path) makeFolder(above);
  try {
    mkdirSync(path);
  } catch (error) {
    // Another process may have just created it.
    if (!isFolder(path)) throw error;
  }
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

/** A report can reject the command's options and its output path. These remain errors of the command. */
export const isUsageError = (error: unknown): boolean =>
  error instanceof ConfigError && ['--pages', 'output'].includes(error.field);
