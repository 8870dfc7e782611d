/** Writes the append-only file (AOF) under the policy `appendfsync`. */
import { EffectEncoder, isMessage, type Effect } from '../core/effects.ts';
import type { RedisServer } from '../core/server.ts';
import { errorCodeOf, type DataFolder } from './data-folder.ts';

export const AOF = 'appendonly.aof';

/** With `everysec`, writes stay in the process while an fsync is running, for at most this many milliseconds. */
const MAX_POSTPONEMENT = 2000;

export class AppendOnlyFile {
  /** The number of bytes that this process has appended. */
  appended = 0;
  private writeError: string | undefined;
  private syncError: string | undefined;
  private readonly server: RedisServer;
  private readonly folder: DataFolder;
  private readonly exit: (code: number) => void;
  private readonly encoder = new EffectEncoder();
  private fd: number | undefined;
  private buffer = '';
  /** The number of appended bytes that it has written, and that it has synced. */
  private written = 0;
  private synced = 0;
  private waiters: (readonly [appended: number, done: () => void])[] = [];
  private isSyncing = false;
  private lastSyncSecond = 0;
  private postponedSince: number | undefined;
  private isScheduled = false;
  private isCommitting = false;

  constructor(server: RedisServer, folder: DataFolder, exit: (code: number) => void) {
    this.server = server;
    this.folder = folder;
    this.exit = exit;
    server.hooks.effects.push((effects) => this.append(effects));
    server.hooks.beforeReplies.push(() => this.beforeReplies());
  }

  get isOpen(): boolean {
    return this.fd !== undefined;
  }

  /** The code of the last write or fsync, if it has failed. */
  get error(): string | undefined {
    return this.writeError ?? this.syncError;
  }

  /** Continues the file after its first `length` bytes. */
  open(length: number): void {
    this.close();
    this.fd = this.folder.open(AOF, 'a');
    if (this.folder.fs.fstatSync(this.fd).size > length) this.folder.fs.ftruncateSync(this.fd, length);
  }

  /** Replaces the file with a snapshot. Returns the error code if it fails. */
  rewrite(snapshot: string): string | undefined {
    const error = this.folder.replace(AOF, snapshot);
    if (error !== undefined) return error;
    this.open(snapshot.length);
    this.markSynced(this.appended);
    return undefined;
  }

  close(): void {
    if (this.fd !== undefined) this.folder.fs.closeSync(this.fd);
    this.fd = this.writeError = this.syncError = undefined;
    this.buffer = '';
    this.written = this.appended;
    this.encoder.reset();
  }

  /** Calls `done` once the first `count` appended bytes are on the disk. */
  whenDurable(done: () => void, count: number = this.appended): void {
    if (this.synced >= count) done();
    else this.waiters.push([count, done]);
  }

  /** Writes and syncs, and blocks the process meanwhile. */
  flush(): void {
    const { fd } = this;
    if (fd === undefined || this.synced === this.appended) return;
    this.write(fd);
    const error = this.writeError ?? errorCodeOf(() => this.folder.fs.fsyncSync(fd));
    if (error === undefined) return this.markSynced(this.written);
    if (this.policy !== 'always') return;
    this.server.host.log(
      `Can't recover from AOF write error when the AOF fsync policy is 'always': ${error}. Exiting...`,
    );
    this.exit(1);
  }

  private get policy(): string {
    return this.server.config.get('appendfsync');
  }

  private append(effects: readonly Effect[]): void {
    if (this.fd === undefined) return;
    const text = this.encoder.encode(effects.filter((effect) => !isMessage(effect)));
    this.buffer += text;
    this.appended += text.length;
  }

  private beforeReplies(): void {
    const { server, fd } = this;
    if (fd === undefined || this.synced === this.appended) return;
    if (this.policy === 'always') return this.commitGroup();
    if (this.isSyncing && this.buffer !== '') this.postponedSince ??= server.now;
    if (!this.isSyncing || server.now - (this.postponedSince ?? Infinity) >= MAX_POSTPONEMENT) this.write(fd);
    const second = Math.floor(server.now / 1000);
    const wantsSync = this.policy === 'everysec' && this.written > this.synced;
    if (wantsSync && !this.isSyncing && second !== this.lastSyncSecond) {
      this.lastSyncSecond = second;
      this.syncInBackground(fd);
    }
    if (this.isScheduled || (!wantsSync && this.buffer === '')) return;
    this.isScheduled = true;
    // The timer's turn ends with this method.
    server.after(1000 - (server.now % 1000), () => (this.isScheduled = false));
  }

  /** The commands that have arrived during the last fsync share the next one, as in one iteration of Redis' event loop. */
  private commitGroup(): void {
    if (this.isCommitting) return;
    this.isCommitting = true;
    const release = this.server.holdReplies();
    this.server.after(0.001, () => {
      this.flush();
      this.isCommitting = false;
      release();
    });
  }

  private write(fd: number): void {
    if (this.buffer === '') return;
    this.postponedSince = undefined;
    const { fs } = this.folder;
    let count = 0;
    this.writeError = errorCodeOf(() => {
      while (count < this.buffer.length) count += fs.writeSync(fd, this.buffer.slice(count), null, 'latin1');
    });
    // The next attempt repeats the whole buffer, so the part that has fitted is removed.
    if (this.writeError !== undefined && count > 0) fs.ftruncateSync(fd, fs.fstatSync(fd).size - count);
    if (this.writeError === undefined) [this.buffer, this.written] = ['', this.appended];
  }

  private syncInBackground(fd: number): void {
    const { written } = this;
    this.isSyncing = true;
    this.folder.fs.fsync(fd, (error) =>
      this.server.turn(() => {
        this.isSyncing = false;
        // A rewrite or a blocking fsync may have made this one obsolete.
        if (!error) this.markSynced(written);
        else if (this.fd === fd && written > this.synced) this.syncError = error.code;
      }),
    );
  }

  private markSynced(count: number): void {
    const { waiters } = this;
    this.syncError = undefined;
    this.synced = Math.max(this.synced, count);
    this.waiters = waiters.filter(([appended]) => appended > count);
    for (const [appended, done] of waiters) if (appended <= count) done();
  }
}
