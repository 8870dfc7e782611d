/** A server's snapshots and AOF: recovery at the start, save points, and the commands that control them. */
import { involves } from '../core/admission.ts';
import { NO_KEYS, type CommandTable, type Handler } from '../core/command.ts';
import type { RedisServer } from '../core/server.ts';
import { fail, failSyntax, OK, RedisError, Status, type Reply } from '../protocol/reply.ts';
import { AOF, AppendOnlyFile } from './append-only-file.ts';
import type { DataFolder } from './data-folder.ts';
import { encodeSnapshot, load, type Position } from './format.ts';

const SNAPSHOT = 'dump.rdb';

/** The time after which a failed background save is repeated, in milliseconds. */
const RETRY_DELAY = 5000;

const SAVE_FAILED =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may " +
  'modify the data set are disabled, because this instance is configured to report errors during writes if RDB ' +
  'snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.';

/** Returns the file from which a server with these settings recovers. */
export const recoveryFile = ({ config }: RedisServer): string => (config.isOn('appendonly') ? AOF : SNAPSHOT);

export const isSaveSetting = (value: string): boolean => /^([1-9]\d* \d+( [1-9]\d* \d+)*)?$/.test(value);

export interface PersistenceSetup {
  readonly folder: DataFolder;
  /** Returns the commands that load the server's functions. */
  libraries(): readonly string[][];
  position(): Position | undefined;
  /** Ends the process. */
  exit(code: number): void;
}

export class Persistence {
  readonly aof: AppendOnlyFile;
  private readonly server: RedisServer;
  private readonly setup: PersistenceSetup;
  /** The number of changes at the last save, and its time. */
  private saved = 0;
  private savedAt: number;
  private failedAt: number | undefined;
  /** The error code of the last attempt to start the AOF. Writes are rejected meanwhile, because no file has them. */
  private startError: string | undefined;
  private rewriteError: string | undefined;
  private abandonSave: (() => void) | undefined;
  private cancelCheck: (() => void) | undefined;

  constructor(server: RedisServer, setup: PersistenceSetup) {
    const { config, hooks } = server;
    this.server = server;
    this.setup = setup;
    this.savedAt = server.now;
    this.aof = new AppendOnlyFile(server, setup.folder, setup.exit);
    config.watch('appendonly', (value) => {
      if (value === 'yes') return void (this.aof.isOpen || this.startAof());
      this.aof.flush();
      this.aof.close();
      this.startError = undefined;
    });
    const kind = (value: string): string => (isSaveSetting(value) ? value : fail('Invalid save parameters'));
    config.define('save', { value: '', kind, apply: () => this.checkSavePoints() });
    hooks.effects.push((effects) => {
      if (this.hasSavePoints && effects.some(({ words }) => /^flushall$/i.test(words[0] as string))) this.save();
      if (this.cancelCheck === undefined) this.checkSavePoints();
    });
    hooks.guards.push((client, command) => {
      const error = this.diskError();
      return error && (command.name === 'ping' || involves(client, command, 'write')) ? error : undefined;
    });
    server.info.set('persistence', () => this.info());
    server.addCommands(this.commands());
  }

  get hasSavePoints(): boolean {
    return this.server.config.get('save') !== '';
  }

  /**
   * Loads the AOF or else the last snapshot. Real Redis refuses to start with a damaged file. This server does what its
   * operator would then do: it cuts the AOF at the damage, as `redis-check-aof --fix` does, or discards the snapshot.
   * With `aof-load-truncated no`, it exits instead of cutting the AOF.
   */
  recover(): Position | undefined {
    const { server } = this;
    const file = recoveryFile(server);
    const text = this.setup.folder.read(file) ?? '';
    const { position, length } = load(server, text);
    this.saved = server.stats.changes;
    const isStrict = file === AOF && !server.config.isOn('aof-load-truncated');
    if (length < text.length && isStrict) {
      server.host.log(`Unexpected end of file reading the append only file ${AOF}, and aof-load-truncated is off`);
      this.setup.exit(1);
      return undefined;
    }
    if (length < text.length) server.host.log(`${file}: discarded ${text.length - length} incomplete or damaged bytes`);
    if (file !== AOF) return position;
    if (length > 0) this.aof.open(length);
    else this.startAof();
    return undefined;
  }

  snapshot(): string {
    return encodeSnapshot(this.server, this.setup.libraries(), this.setup.position());
  }

  /** Writes the AOF from the current data, and tries again until that succeeds. */
  startAof(): void {
    const { server, aof } = this;
    server.effects.commit();
    this.startError = server.config.isOn('appendonly') ? aof.rewrite(this.snapshot()) : undefined;
    if (this.startError === undefined) return;
    server.host.log('Background AOF rewrite terminated with error');
    aof.close();
    server.after(1000, () => aof.isOpen || this.startAof());
  }

  /** Writes a snapshot, and blocks the process meanwhile. Returns whether it has succeeded. */
  save(): boolean {
    this.abandonSave?.();
    this.abandonSave = undefined;
    const error = this.setup.folder.replace(SNAPSHOT, this.snapshot());
    if (error === undefined) this.markSaved(this.server.stats.changes);
    else this.server.host.log(`Write error saving DB on disk: ${error}`);
    return error === undefined;
  }

  private saveInBackground(): void {
    const { server } = this;
    const { changes } = server.stats;
    this.abandonSave = this.setup.folder.replaceInBackground(SNAPSHOT, this.snapshot(), (error) =>
      server.turn(() => {
        this.abandonSave = undefined;
        server.host.log(error === undefined ? 'DB saved on disk' : `Background saving error: ${error}`);
        if (error === undefined) this.markSaved(changes);
        else this.failedAt = server.now;
        this.checkSavePoints();
      }),
    );
  }

  private markSaved(changes: number): void {
    this.saved = changes;
    this.savedAt = this.server.now;
    this.failedAt = undefined;
  }

  /** Sets a timer for the next time at which a save point can apply, if there are changes. */
  private checkSavePoints(): void {
    const { server } = this;
    this.cancelCheck?.();
    this.cancelCheck = undefined;
    if (!this.hasSavePoints || server.stats.changes === this.saved) return;
    const points = [...server.config.get('save').matchAll(/(\d+) (\d+)/g)].map(([, seconds, changes]) => ({
      at: Math.max(this.savedAt + 1000 * Number(seconds), (this.failedAt ?? 0) + RETRY_DELAY),
      changes: this.saved + Number(changes),
    }));
    this.cancelCheck = server.after(Math.max(100, Math.min(...points.map(({ at }) => at)) - server.now), () => {
      const isDue = points.some(({ at, changes }) => server.now >= at && server.stats.changes >= changes);
      if (isDue && this.abandonSave === undefined) this.saveInBackground();
      this.checkSavePoints();
    });
  }

  private diskError(): RedisError | undefined {
    if (this.failedAt !== undefined && this.hasSavePoints && this.server.config.isOn('stop-writes-on-bgsave-error'))
      return new RedisError(SAVE_FAILED);
    const error = this.startError ?? this.aof.error;
    if (error === undefined) return undefined;
    const text = error === 'ENOSPC' ? 'No space left on device' : 'Input/output error';
    return new RedisError(`MISCONF Errors writing to the AOF file: ${text}`);
  }

  private commands(): CommandTable {
    const { server, aof } = this;
    const checkIdle = (): unknown => this.abandonSave && fail('ERR Background save already in progress');
    const save = (): Reply => (checkIdle(), this.save() ? OK : fail('ERR'));
    const bgsave: Handler = (_, args) => {
      if (!/^(schedule)?$/i.test(args.join(' '))) failSyntax();
      checkIdle();
      this.saveInBackground();
      return new Status('Background saving started');
    };
    const rewrite = (): Reply => {
      server.effects.commit();
      this.rewriteError = aof.isOpen ? aof.rewrite(this.snapshot()) : undefined;
      if (this.rewriteError !== undefined)
        fail("ERR Can't execute an AOF background rewriting. Please check the server logs for more information.");
      return new Status('Background append only file rewriting started');
    };
    const reload = (text: string | undefined): Reply => (load(server, text ?? this.snapshot()), OK);
    const reloadAof = (): Reply => (aof.flush(), reload(aof.isOpen ? this.setup.folder.read(AOF) : undefined));
    return {
      save: [1, 'admin noscript no_multi', NO_KEYS, save],
      bgsave: [-1, 'admin noscript', NO_KEYS, bgsave],
      bgrewriteaof: [1, 'admin noscript', NO_KEYS, rewrite],
      lastsave: [1, 'loading stale fast', NO_KEYS, () => Math.floor(this.savedAt / 1000)],
      'debug|reload': [-2, 'admin noscript', NO_KEYS, () => (save(), reload(undefined))],
      'debug|loadaof': [2, 'admin noscript', NO_KEYS, reloadAof],
    };
  }

  private info(): Readonly<Record<string, string | number>> {
    const status = (problem: unknown): string => (problem === undefined ? 'ok' : 'err');
    return {
      loading: 0,
      async_loading: 0,
      rdb_changes_since_last_save: this.server.stats.changes - this.saved,
      rdb_bgsave_in_progress: Number(this.abandonSave !== undefined),
      rdb_last_save_time: Math.floor(this.savedAt / 1000),
      rdb_last_bgsave_status: status(this.failedAt),
      aof_enabled: Number(this.server.config.isOn('appendonly')),
      aof_rewrite_in_progress: 0,
      aof_rewrite_scheduled: 0,
      aof_last_bgrewrite_status: status(this.startError ?? this.rewriteError),
      aof_last_write_status: status(this.startError ?? this.aof.error),
    };
  }
}
