/** Folders of cached results, which all projects, processes and threads of a user share. */
import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { asHost } from './as-host.ts';
import { ifReadable } from './host-paths.ts';

const MAX_BYTES = 512 * 2 ** 20;
const MINUTE = 60_000;
const MAX_AGE = 30 * 24 * 60 * MINUTE;
/** An entry that was used this recently may be about to be read, so it stays even if the cache is too large. */
const MIN_AGE = 10 * MINUTE;
const HASH_LENGTH = 24;

export const hashOf = (data: string | Uint8Array): string =>
  createHash('sha256').update(data).digest('hex').slice(0, HASH_LENGTH);

/** It only has to detect damage, and every command reads megabytes of cached code, so the body gets a fast checksum. */
const checksumOf = (name: string, body: Uint8Array): string => hashOf(`${name} ${body.length} ${crc32(body)}`);

function userCache(): string {
  const { XDG_CACHE_HOME, LOCALAPPDATA } = process.env;
  if (XDG_CACHE_HOME) return XDG_CACHE_HOME;
  if (process.platform === 'win32') return LOCALAPPDATA ?? tmpdir();
  return join(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache');
}

/** Marks an entry as used, and returns whether it exists. It does so rarely, because the host rereads a changed file. */
export function touch(path: string): boolean {
  const now = new Date();
  try {
    if (now.getTime() - fs.lstatSync(path).mtimeMs > MIN_AGE / 2) fs.lutimesSync(path, now, now);
    return true;
  } catch {
    return fs.existsSync(path);
  }
}

/** Replaces a file in one step, so that no reader sees a part of it. Only the user can read it: it may hold secrets. */
export function writeAtomically(path: string, data: string | Uint8Array): void {
  const partial = `${path}.${randomUUID()}.partial`;
  try {
    fs.writeFileSync(partial, data, { mode: 0o600 });
    fs.renameSync(partial, path);
  } finally {
    fs.rmSync(partial, { force: true });
  }
}

export class HostCache {
  private readonly name: string;
  private readonly lockTimeout: number;
  private isPruned = false;

  /** A lock that has not been renewed for `lockTimeout` milliseconds counts as abandoned. */
  constructor(name: string, lockTimeout = 5 * MINUTE) {
    this.name = name;
    this.lockTimeout = lockTimeout;
  }

  /** Returns the path of an entry, and creates the cache's folder. */
  path(name: string): string {
    const folder = resolve(userCache(), 'orrery', this.name);
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    return join(folder, name);
  }

  /** Returns the content of an entry that `write` has stored, unless it is missing or damaged. */
  read(name: string): Buffer | undefined {
    return ifReadable(() => {
      const path = this.path(name);
      const bytes = fs.readFileSync(path);
      const body = bytes.subarray(HASH_LENGTH);
      touch(path);
      return bytes.toString('latin1', 0, HASH_LENGTH) === checksumOf(name, body) ? body : undefined;
    });
  }

  /** Stores an entry with a checksum, if that is possible. */
  write(name: string, body: Uint8Array): void {
    try {
      writeAtomically(this.path(name), Buffer.concat([Buffer.from(checksumOf(name, body)), body]));
      if (!this.isPruned) this.prune();
      this.isPruned = true;
    } catch {
      // The folder is full or read-only.
    }
  }

  /** Removes the entries that were not used for a month, and the least recently used ones beyond the size limit. */
  prune(): void {
    const folder = this.path('');
    const entries = fs.readdirSync(folder).flatMap((name) => {
      const stats = fs.lstatSync(join(folder, name), { throwIfNoEntry: false });
      return stats === undefined ? [] : [{ name, size: stats.size, age: Date.now() - stats.mtimeMs }];
    });
    let total = 0;
    for (const { name, size, age } of entries.toSorted((a, b) => a.age - b.age)) {
      total += size;
      if (age > MAX_AGE || (total > MAX_BYTES && age > MIN_AGE))
        fs.rmSync(join(folder, name), { recursive: true, force: true });
    }
  }

  /** Waits until no other thread or process does the same work. This only saves time: concurrent work must be safe. */
  lock(name: string): { renew(): void; release(): void } {
    const lock = this.path(`${name}.lock`);
    while (!tryLock(lock, this.lockTimeout)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    return {
      renew: () => asHost(() => ifReadable(() => fs.utimesSync(lock, new Date(), new Date()))),
      release: () => ifReadable(() => fs.rmSync(lock)),
    };
  }
}

function tryLock(lock: string, timeout: number): boolean {
  try {
    fs.writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  if (isAbandoned(lock, timeout)) fs.rmSync(lock, { force: true });
  return false;
}

function isAbandoned(lock: string, timeout: number): boolean {
  try {
    const owner = Number(fs.readFileSync(lock, 'utf8'));
    // A lock is empty for a moment while its owner writes it.
    if (Math.abs(Date.now() - fs.statSync(lock).mtimeMs) > (owner > 0 ? timeout : 1_000)) return true;
    if (owner > 0) process.kill(owner, 0);
    return false;
  } catch (error) {
    // The lock has just been released, or its owner is another user's process.
    return !['ENOENT', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '');
  }
}
