/** The folder of a server's files. Their contents are latin1 strings. */
import { createHash } from 'node:crypto';
import type * as Fs from 'node:fs';
import type { ServerHost } from '../../../programs/hosting/host.ts';

/** Returns 40 hexadecimal digits. */
export const checksum = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

export class DataFolder {
  private readonly host: ServerHost;
  private readonly path: string;

  constructor(host: ServerHost, path: string) {
    this.host = host;
    this.path = path;
  }

  /** It is loaded on first use, because most servers never touch their disk during a run. */
  get fs(): typeof Fs {
    return this.host.require('fs');
  }

  read(name: string): string | undefined {
    const file = `${this.path}/${name}`;
    return this.fs.existsSync(file) ? this.fs.readFileSync(file, 'latin1') : undefined;
  }

  /** Returns undefined if the file is missing or damaged. */
  readJson<T>(name: string): T | undefined {
    const text = this.read(name) ?? '';
    return text.slice(0, 40) === checksum(text.slice(40)) ? (JSON.parse(text.slice(40)) as T) : undefined;
  }

  replaceJson(name: string, value: object): string | undefined {
    const text = JSON.stringify(value);
    return this.replace(name, checksum(text) + text);
  }

  /** Returns a descriptor. */
  open(name: string, flags: 'w' | 'a'): number {
    this.fs.mkdirSync(this.path, { recursive: true });
    return this.fs.openSync(`${this.path}/${name}`, flags);
  }

  /** Replaces a file atomically and durably. It blocks the process, and returns the error code if it fails. */
  replace(name: string, text: string): string | undefined {
    return errorCodeOf(() => {
      this.sync(this.stage(`temp-${name}`, text));
      this.sync(this.rename(`temp-${name}`, name));
    });
  }

  /** Like `replace`, but without blocking. Returns a function that abandons the replacement. */
  replaceInBackground(name: string, text: string, done: (error: string | undefined) => void): () => void {
    let isAbandoned = false;
    const syncThen = (open: () => number, next: () => void): void => {
      const error = errorCodeOf(() => {
        const fd = open();
        this.fs.fsync(fd, (failure) => {
          this.fs.closeSync(fd);
          if (isAbandoned) return;
          if (failure) done(failure.code);
          else next();
        });
      });
      if (error !== undefined) this.host.after(0, () => isAbandoned || done(error));
    };
    const publish = (): void =>
      syncThen(
        () => this.rename(`background-${name}`, name),
        () => done(undefined),
      );
    syncThen(() => this.stage(`background-${name}`, text), publish);
    return () => void (isAbandoned = true);
  }

  /** Writes a temporary file, and returns a descriptor of it. */
  private stage(name: string, text: string): number {
    this.fs.closeSync(this.open(name, 'w'));
    this.fs.writeFileSync(`${this.path}/${name}`, text, 'latin1');
    return this.open(name, 'a');
  }

  /** Returns a descriptor of the folder. */
  private rename(from: string, to: string): number {
    this.fs.renameSync(`${this.path}/${from}`, `${this.path}/${to}`);
    return this.fs.openSync(this.path, 'r');
  }

  private sync(fd: number): void {
    try {
      this.fs.fsyncSync(fd);
    } finally {
      this.fs.closeSync(fd);
    }
  }
}

/** Runs system calls, and returns the code of the one that fails, such as `ENOSPC`. */
export function errorCodeOf(work: () => void): string | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    return code;
  }
}
