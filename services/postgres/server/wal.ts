/**
 * The server's use of the simulated disk. The engine has the data, so the log has only one byte for each commit: enough
 * to take the disk's time, to meet its errors and to notice that it has lost synced data.
 */
import type * as Fs from 'node:fs';
import { deviceOf, type Storage } from '../../../programs/os/files/storage.ts';
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import type { Member } from './database.ts';

const FILE = '/tmp/pg_wal';
const RECORD = 'c';

export const isOutOfSpace = ({ ctx }: ServiceHost): boolean => deviceOf({ disk: ctx.disk } as Storage).isFull();

export class Wal {
  readonly #fs: typeof Fs;
  readonly #member: Member;
  #fd: number | undefined;
  #length: number;
  #hasFailed = false;

  constructor(host: ServiceHost, member: Member) {
    const fs = (this.#fs = host.require<typeof Fs>('fs'));
    const count = (this.#length = member.durableCommits);
    this.#member = member;
    if (count > 0 && !(fs.existsSync(FILE) && fs.readFileSync(FILE, 'latin1').startsWith(RECORD.repeat(count))))
      host.gap(
        'the disk has lost or damaged synced data, which is not simulated for PostgreSQL. Spare this machine from lost-writes and bit-rot',
      );
  }

  /** Syncs the log before the server does anything else. Returns the error, if there is one. */
  open(): Error | undefined {
    try {
      const { constants, fsyncSync, openSync, writeSync } = this.#fs;
      this.#fd ??= openSync(FILE, constants.O_WRONLY | constants.O_CREAT);
      // Data whose sync has failed becomes durable only if it is written again.
      const from = this.#member.durableCommits;
      writeSync(this.#fd, RECORD.repeat(++this.#length - from), from);
      fsyncSync(this.#fd);
      this.#hasFailed = false;
      return undefined;
    } catch (error) {
      return error as Error;
    }
  }

  /** Calls `done` in a later event, when a commit is durable or the disk has failed. */
  commit(done: (error: Error | null) => void): void {
    // PostgreSQL allocates its WAL files in advance, so a commit needs no space.
    const grows = !isOutOfSpace(this.#member.host);
    const length = grows ? ++this.#length : this.#length;
    try {
      if (grows) this.#fs.writeSync(this.#fd as number, RECORD, length - 1);
    } catch (error) {
      return queueMicrotask(() => done(error as Error));
    }
    this.#fs.fdatasync(this.#fd as number, (error) => {
      this.#hasFailed ||= error !== null;
      if (!this.#hasFailed) this.#member.durableCommits = Math.max(this.#member.durableCommits, length);
      done(error);
    });
  }
}
