/**
 * A backup server. It takes online backups of a store, keeps them on its own disk and serves restore requests.
 *
 * Losing the store loses the writes that no backup contains: at most one backup interval, or one log shipping interval.
 * This bound only holds if the backups are readable. A *drill* is a restore test: it restores every retained backup to
 * a table that serves no clients. If a backup cannot be restored, the server deletes it and takes a full backup
 * immediately.
 *
 * Not modelled: compression, and more than one backup server.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  parsePeriod,
  reject,
  s,
  us,
  wholeNumber,
  type Actor,
  type Context,
  type DiskView,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { LogFile } from '../storage/log-file.ts';
import type { KvValue } from '../storage/kv-protocol.ts';
import { copyToWriteFirst, readTwin, writeTwin, type Copies } from '../storage/twin-record.ts';
import { lastChanges, reachOf, restorableFrom, unrestorable, type Backup, type Part } from './archive.ts';
import { applyChanges } from './kv-change.ts';
import type { ArchiveProtocol, Change, Point, Restorable, RestoreRequest, SourceProtocol } from './protocol.ts';
import { rowWork } from './row-work.ts';

export interface BackupServerOptions {
  /** The `recoveryProxy` to back up. It forwards backup requests to the active store. */
  readonly source: NodeRef<SourceProtocol>;
  /**
   * The interval between full backups. Must be positive.
   * @defaultValue `'10s'`
   */
  readonly full?: Duration;
  /**
   * The interval between incremental backups. Must be positive.
   * @defaultValue `'off'`
   */
  readonly incremental?: Duration | 'off';
  /**
   * The log shipping interval. Must be positive. Point-in-time recovery between two backups requires log shipping.
   * @defaultValue `'200ms'`
   */
  readonly log?: Duration | 'off';
  /**
   * The number of full backups to retain, each with its incremental backups and log. At least 1.
   * @defaultValue `2`
   */
  readonly keep?: number;
  /**
   * The interval between restore drills. Must be positive.
   * @defaultValue `'off'`
   */
  readonly drills?: Duration | 'off';
  /**
   * When backups are synced to disk. With `always`, a backup only counts once it is durable. With a duration, the disk
   * is synced at that interval, as with a tool that copies files without fsync, and a power failure can leave
   * incomplete backups.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | Duration;
  /**
   * The CPU time to read one row or change.
   * @defaultValue `'10us'`
   */
  readonly rowTime?: Duration;
}

const BACKUP_SERVER_OPTIONS: OptionFields<BackupServerOptions> = {
  source: 'a recoveryProxy node',
  full: true,
  incremental: true,
  log: true,
  keep: true,
  drills: true,
  fsync: true,
  rowTime: true,
};

type Job = 'full' | 'incremental' | 'log' | 'drill' | 'flush';

/** The result of a restore drill. */
export interface Drill extends Point {
  readonly at: Micros;
  /** The number of backups that the drill tried. `failed` counts those that it could not restore. */
  readonly tried: number;
  readonly failed: number;
  /** The latest state that the drill could restore. */
  readonly rows: ReadonlyMap<string, KvValue>;
}

export interface BackupServerState {
  /** The retained backups, oldest first. */
  backups: Backup[];
  /** The version number of the catalogue on disk. */
  serial: number;
  first: 0 | 1;
  /** The log position up to which changes have been shipped. */
  shipped: number;
  /** When each job is due, on the monotonic clock. */
  due: { [J in Job]?: Micros };
  drill?: Drill;
}

type BackupContext = Context<BackupServerState>;

const CATALOGUE: Copies = ['catalogue-a', 'catalogue-b'];
/** The number of rows in one record on disk. */
const PART = 100;
const DEADLINE = s(10);
/** The delay before a failed job is retried. */
const AGAIN = ms(100);

/**
 * Creates a backup server that takes full and incremental backups, ships the log for point-in-time recovery and runs
 * restore drills.
 *
 * Counters: `full copies`, `incremental copies`, `changes shipped`, `drills`, `unrestorable copies`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function backupServer(options: BackupServerOptions): Actor<BackupServerState, ArchiveProtocol> {
  checkOptions(options, BACKUP_SERVER_OPTIONS, 'backupServer');
  const server = new BackupJobs(options);
  return defineModel<BackupServerState, ArchiveProtocol>({
    role: 'backup',
    init: () => ({ backups: [], serial: 0, first: 0, shipped: 0, due: server.schedule(0) }),
    recover: (disk, ctx) => recovered(disk, server.schedule(ctx.clock.monotonic)),
    start(state, ctx) {
      const newest = state.backups.findLast(({ kind }) => kind === 'full');
      if (newest !== undefined) {
        // Truncate the log to its readable prefix, and resume shipping from there.
        const log = shippedLog(newest).recovered(ctx.disk);
        shippedLog(newest).cut(ctx.disk, log.length);
        state.shipped = log.at(-1)?.position ?? newest.position;
      }
      ctx.spawn(server.work(ctx));
    },
    flows: { restorable: (request, ctx) => server.restorable(request, ctx) },
  });
}

function recovered(disk: DiskView, due: BackupServerState['due']): BackupServerState {
  const catalogue = readTwin<{ serial: number; backups: Backup[] }>(disk, CATALOGUE);
  const { serial, backups } = typeof catalogue === 'string' ? { serial: 0, backups: [] } : catalogue;
  const first = copyToWriteFirst(disk, CATALOGUE);
  return { backups, serial, first, shipped: 0, due: backups.length === 0 ? { ...due, full: 0 } : due };
}

/** Returns the log that is shipped after a full backup. Its first record may be older than the backup. */
const shippedLog = ({ log, position }: Backup): LogFile<Change> =>
  new LogFile<Change>(log, (change, before) => change.position <= (before?.position ?? position) + 1);

/** The behaviour of a backup server. It holds only options, no state. */
class BackupJobs {
  private readonly source: NodeRef<SourceProtocol>;
  private readonly every: Readonly<Record<Job, Micros>>;
  private readonly keep: number;
  private readonly rowTime: Micros;

  constructor({ source, keep = 2, ...options }: BackupServerOptions) {
    const { full = s(10), incremental = 'off', log = ms(200), drills = 'off', fsync = 'always' } = options;
    const every = (given: Duration, name: string, never?: 'off' | 'always'): Micros =>
      given === never ? Infinity : parsePeriod(given, `backupServer.${name}`);
    this.source = source;
    this.every = {
      full: every(full, 'full'),
      incremental: every(incremental, 'incremental', 'off'),
      log: every(log, 'log', 'off'),
      drill: every(drills, 'drills', 'off'),
      flush: every(fsync, 'fsync', 'always'),
    };
    this.keep = wholeNumber(keep, 'backupServer.keep');
    this.rowTime = parseDuration(options.rowTime ?? us(10), 'backupServer.rowTime');
  }

  /**
   * Returns when each job is first due. The first full backup starts immediately; other jobs start at multiples of
   * their interval.
   */
  schedule(now: Micros): BackupServerState['due'] {
    const due: BackupServerState['due'] = {};
    for (const [job, every] of Object.entries(this.every) as [Job, Micros][])
      if (every < Infinity) due[job] = job === 'full' && now === 0 ? 0 : (Math.floor(now / every) + 1) * every;
    return due;
  }

  *work(ctx: BackupContext): Flow {
    for (;;) {
      const [job, at] = nextOf(ctx.state.due);
      const wait = at - ctx.clock.monotonic;
      if (wait > 0) yield* ctx.sleep(wait);
      const { monotonic: now } = ctx.clock;
      ctx.update(({ due }) => void (due[job] = (Math.floor(now / this.every[job]) + 1) * this.every[job]));
      try {
        yield* this.do(job, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.note(`${job}: ${error.message}`);
        const { monotonic } = ctx.clock;
        // Either the store was replaced, or this server was down for longer than the store retains its log.
        if (error.code === 'log-gone') ctx.update(({ due }) => void (due.full = monotonic));
        else ctx.update(({ due }) => void (due[job] = Math.min(due[job] ?? Infinity, monotonic + AGAIN)));
      }
    }
  }

  private do(job: Job, ctx: BackupContext): Flow {
    switch (job) {
      case 'full':
        return this.takeFull(ctx);
      case 'incremental':
        return this.takeIncremental(ctx);
      case 'log':
        return this.ship(ctx);
      case 'drill':
        return this.drill(ctx);
      case 'flush':
        return flushed(ctx);
    }
  }

  private *takeFull(ctx: BackupContext): Flow {
    const { rows, ...copy } = yield* ctx.call(this.source, 'copy', {}, { timeout: DEADLINE });
    const name = newName(ctx);
    const backup: Backup = {
      ...copy,
      kind: 'full',
      file: `full-${name}`,
      log: `log-${name}`,
      after: 0,
      count: rows.length,
    };
    // Ship the previous backup's log up to this backup, so that any time between the two can be restored.
    const isNext = ctx.state.backups.at(-1)?.timeline === copy.timeline;
    if (this.every.log < Infinity && isNext) yield* this.shipTo(copy.position, ctx);
    yield* this.store(
      backup,
      inParts(rows, (part) => ({ rows: part })),
      ctx,
    );
    ctx.count('full copies');
    const kept = ctx.state.backups.filter(({ kind }) => kind === 'full').slice(-this.keep)[0] ?? backup;
    const from = ctx.state.backups.findIndex(({ file }) => file === kept.file);
    yield* this.drop(ctx.state.backups.slice(0, from), ctx);
  }

  /** Ships the log up to a position. Safe to run concurrently with other shipments. */
  private *shipTo(position: number, ctx: BackupContext): Flow {
    for (let before = -1; ctx.state.shipped < position && ctx.state.shipped > before;) {
      before = ctx.state.shipped;
      yield* this.ship(ctx);
    }
  }

  private *takeIncremental(ctx: BackupContext): Flow {
    const before = ctx.state.backups.at(-1);
    if (before === undefined) return yield* this.takeFull(ctx);
    const { timeline, position: after } = before;
    const all = yield* ctx.call(this.source, 'changes', { timeline, position: after }, { timeout: DEADLINE });
    const last = all.at(-1);
    if (last === undefined) return;
    const changes = lastChanges(all);
    const { position, at } = last;
    const file = `incremental-${newName(ctx)}`;
    const backup: Backup = { timeline, position, at, after, kind: 'incremental', file, log: '', count: changes.length };
    yield* this.store(
      backup,
      inParts(changes, (part) => ({ changes: part })),
      ctx,
    );
    ctx.count('incremental copies');
  }

  private *ship(ctx: BackupContext): Flow {
    const newest = ctx.state.backups.findLast(({ kind }) => kind === 'full');
    if (newest === undefined) return;
    const { timeline } = newest;
    const position = ctx.state.shipped;
    const changes = yield* ctx.call(this.source, 'changes', { timeline, position }, { timeout: DEADLINE });
    // A concurrent shipment or a new full backup finished first.
    const { shipped, backups } = ctx.state;
    if (shipped !== position || backups.findLast(({ kind }) => kind === 'full')?.file !== newest.file) return;
    const log = shippedLog(newest);
    for (const change of changes) log.append(ctx.disk, change);
    ctx.update((state) => void (state.shipped = changes.at(-1)?.position ?? position));
    ctx.count('changes shipped', changes.length);
    yield* this.durable(ctx);
  }

  /** Writes a backup, and adds it to the catalogue once it is as durable as the `fsync` policy requires. */
  private *store(backup: Backup, parts: readonly Part[], ctx: BackupContext): Flow {
    for (const part of parts) ctx.disk.append(backup.file, part);
    yield* this.durable(ctx);
    this.catalogue([...ctx.state.backups, backup], ctx);
    // From now on the log goes to this backup's log file, starting at the backup's position.
    if (backup.kind === 'full') ctx.update((state) => void (state.shipped = backup.position));
    yield* this.durable(ctx);
  }

  private *drop(gone: readonly Backup[], ctx: BackupContext): Flow {
    if (gone.length === 0) return;
    const files = new Set(gone.map(({ file }) => file));
    this.catalogue(
      ctx.state.backups.filter(({ file }) => !files.has(file)),
      ctx,
    );
    yield* this.durable(ctx);
    for (const { file, log } of gone) for (const name of [file, log]) if (name !== '') ctx.disk.remove(name);
  }

  private catalogue(backups: readonly Backup[], ctx: BackupContext): void {
    const { serial, first } = ctx.state;
    writeTwin(ctx, CATALOGUE, { serial: serial + 1, backups } as { serial: number }, first);
    ctx.update((state) => void Object.assign(state, { backups: copyOf([...backups]), serial: serial + 1 }));
  }

  private *durable(ctx: BackupContext): Flow {
    if (this.every.flush === Infinity) yield* flushed(ctx);
  }

  private *drill(ctx: BackupContext): Flow {
    const { backups } = ctx.state;
    const bad = unrestorable(ctx.disk, backups);
    const best = restorableFrom(ctx.disk, backups, {});
    const rows = new Map<string, KvValue>(best?.copy?.rows);
    applyChanges(rows, best?.changes ?? []);
    yield* rowWork(
      backups.reduce((sum, { count }) => sum + count, 0),
      this.rowTime,
      ctx,
    );
    const { timeline = 0, position = 0 } = best ?? {};
    const result: Drill = {
      at: ctx.clock.monotonic,
      tried: backups.length,
      failed: bad.length,
      timeline,
      position,
      rows,
    };
    ctx.update((state) => void (state.drill = result));
    ctx.count('drills');
    ctx.count('unrestorable copies', bad.length);
    const isShort = this.every.log < Infinity && position < ctx.state.shipped;
    if (bad.length === 0 && !isShort) return;
    ctx.note(`${bad.length} of ${backups.length} backups cannot be restored: taking a full backup`);
    yield* this.takeFull(ctx);
    yield* this.drop(bad, ctx);
  }

  *restorable(request: RestoreRequest, ctx: BackupContext): Flow<Restorable> {
    const { until = 0 } = request;
    if (this.reach(ctx.state) < until) {
      if (this.every.log < Infinity) yield* this.shipTo(until, ctx);
      else if (this.every.incremental < Infinity) yield* this.takeIncremental(ctx);
      else yield* this.takeFull(ctx);
    }
    const found = restorableFrom(ctx.disk, ctx.state.backups, request);
    if (found === undefined) throw reject('nothing-to-restore', `${ctx.self.id} has no backup that can be restored`);
    const listed = reachOf(ctx.state.backups, found.timeline);
    if (request.to === undefined && found.position < listed)
      ctx.note(
        `restores only up to position ${found.position}: its catalogue lists backups up to ${listed}, but a file is missing or damaged`,
      );
    if (request.to === undefined && found.position < until)
      throw reject('nothing-to-restore', `${ctx.self.id} can restore up to ${found.position}, not to ${until}`);
    yield* rowWork((found.copy?.rows.length ?? 0) + found.changes.length, this.rowTime, ctx);
    return found;
  }

  private reach({ backups, shipped }: BackupServerState): number {
    return Math.max(shipped, reachOf(backups, backups.at(-1)?.timeline ?? 0));
  }
}

/** Returns the job that is due first. Ties go to the job that is listed first. */
function nextOf(due: BackupServerState['due']): readonly [Job, Micros] {
  const jobs = Object.entries(due) as [Job, Micros][];
  return jobs.reduce((soonest, job) => (job[1] < soonest[1] ? job : soonest));
}

/** Returns a file name that is unique across restarts. */
const newName = ({ random, clock }: BackupContext): string => `${clock.monotonic}-${random.uint32().toString(36)}`;

function inParts<T>(all: readonly T[], part: (some: readonly T[]) => Part): readonly Part[] {
  const parts: Part[] = [];
  for (let i = 0; i < all.length; i += PART) parts.push(part(all.slice(i, i + PART)));
  return parts;
}

function* flushed(ctx: BackupContext): Flow {
  if (ctx.disk.unsynced > 0) yield* ctx.disk.fsync();
}
