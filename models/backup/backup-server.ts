/**
 * Takes copies of a store that goes on serving, keeps them on a disk of its own, and gives them to who restores.
 *
 * What can be lost with the store is what no copy has: at most the time between two copies, or between two shipments of the log. That is so
 * only if the copies can be read, which nobody knows who has not tried. A *drill* restores every copy that is kept, to a table that nobody is
 * served from; what cannot be restored is thrown away, and a full copy is taken at once.
 *
 * Left out: copies are not compressed, and there is one server.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineActor,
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
} from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import type { KvValue } from '../storage/kv-protocol.ts';
import { copyToWriteFirst, readTwin, writeTwin, type Copies } from '../storage/twin-record.ts';
import { lastChanges, reachOf, restorableFrom, unrestorable, type Backup, type Part } from './archive.ts';
import { make } from './kv-change.ts';
import type { ArchiveProtocol, Change, Point, Restorable, RestoreRequest, SourceProtocol } from './protocol.ts';
import { rowWork } from './row-work.ts';

export interface BackupServerOptions {
  /** What it copies: the proxy, which passes it on to the store in service. */
  readonly source: NodeRef<SourceProtocol>;
  /** Between two full copies, above 0. Default 10 s. */
  readonly full?: Duration;
  /** Between two incremental copies, above 0. Default `off`. */
  readonly incremental?: Duration | 'off';
  /** Between two shipments of the log, above 0. Without it no instant between two copies can be restored. Default 200 ms. */
  readonly log?: Duration | 'off';
  /** Full copies that are kept, with what follows from them, at least 1. Default 2. */
  readonly keep?: number;
  /** Between two drills, above 0. Default `off`. */
  readonly drills?: Duration | 'off';
  /**
   * `always`: a copy counts when it is on disk. Otherwise the disk is flushed so often, as by a tool that copies files and is done, and a loss of
   * power in between leaves copies of which a part is missing. Default `always`.
   */
  readonly fsync?: 'always' | Duration;
  /** CPU work for each row or change that is read. Default 10 µs. */
  readonly rowTime?: Duration;
}

const BACKUP_SERVER_OPTIONS: OptionFields<BackupServerOptions> = {
  source: 'the node of a recoveryProxy',
  full: true,
  incremental: true,
  log: true,
  keep: true,
  drills: true,
  fsync: true,
  rowTime: true,
};

type Job = 'full' | 'incremental' | 'log' | 'drill' | 'flush';

/** What a drill has come to. */
export interface Drill extends Point {
  readonly at: Micros;
  /** How many copies it tried, and how many could not be restored. */
  readonly tried: number;
  readonly failed: number;
  /** The latest state that it could restore. */
  readonly rows: ReadonlyMap<string, KvValue>;
}

export interface BackupServerState {
  /** In the order in which they were taken. */
  backups: Backup[];
  /** Numbers the catalogue on disk. */
  serial: number;
  first: 0 | 1;
  /** The log is here up to this position. */
  shipped: number;
  /** When each job is due, on the monotonic clock. */
  due: { [J in Job]?: Micros };
  drill?: Drill;
}

type BackupContext = Context<BackupServerState>;

const CATALOGUE: Copies = ['catalogue-a', 'catalogue-b'];
/** Rows in one record on disk. */
const PART = 100;
const DEADLINE = s(10);
/** After a job that failed. */
const AGAIN = ms(100);

/** The actor. Counters: full copies, incremental copies, changes shipped, drills, unrestorable copies. Throws ConfigError. */
export function backupServer(options: BackupServerOptions): Actor<BackupServerState, ArchiveProtocol> {
  checkOptions(options, BACKUP_SERVER_OPTIONS, 'backupServer');
  const server = new Archiving(options);
  return defineActor<BackupServerState, ArchiveProtocol>({
    role: 'backup',
    init: () => ({ backups: [], serial: 0, first: 0, shipped: 0, due: server.schedule(0) }),
    recover: (disk, ctx) => recovered(disk, server.schedule(ctx.clock.monotonic)),
    start(state, ctx) {
      const newest = state.backups.findLast(({ kind }) => kind === 'full');
      if (newest !== undefined) {
        // What is shipped next is appended behind what can be read, and follows from it.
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

/** The log that is shipped behind a full copy. It may begin before the copy. */
const shippedLog = ({ log, position }: Backup): LogFile<Change> =>
  new LogFile<Change>(log, (change, before) => change.position <= (before?.position ?? position) + 1);

/** What a backup server does. Holds options only. */
class Archiving {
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

  /** The first full copy is taken at once, the others by the clock. */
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
        // Another store is in service, or this server was away for too long.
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
    const { rows, ...copy } = yield* ctx.call(this.source, 'copy', {}, { deadline: DEADLINE });
    const name = newName(ctx);
    const backup: Backup = {
      ...copy,
      kind: 'full',
      file: `full-${name}`,
      log: `log-${name}`,
      after: 0,
      count: rows.length,
    };
    // The log of the copy before this one reaches to here, so that an instant between the two can be restored.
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

  /** Ships until the log is here up to a position, whoever else ships meanwhile. */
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
    const all = yield* ctx.call(this.source, 'changes', { timeline, position: after }, { deadline: DEADLINE });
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
    const changes = yield* ctx.call(this.source, 'changes', { timeline, position }, { deadline: DEADLINE });
    // Another shipment, or a new full copy, was quicker.
    const { shipped, backups } = ctx.state;
    if (shipped !== position || backups.findLast(({ kind }) => kind === 'full')?.file !== newest.file) return;
    const log = shippedLog(newest);
    for (const change of changes) log.append(ctx.disk, change);
    ctx.update((state) => void (state.shipped = changes.at(-1)?.position ?? position));
    ctx.count('changes shipped', changes.length);
    yield* this.durable(ctx);
  }

  /** A copy is in the catalogue only when it is as durable as the policy says. */
  private *store(backup: Backup, parts: readonly Part[], ctx: BackupContext): Flow {
    for (const part of parts) ctx.disk.append(backup.file, part);
    yield* this.durable(ctx);
    this.catalogue([...ctx.state.backups, backup], ctx);
    // From here on the log goes to the file of this copy, and is whole there.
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
    make(rows, best?.changes ?? []);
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
    ctx.note(`${bad.length} of ${backups.length} copies cannot be restored: takes a full one`);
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
    if (found === undefined) throw reject('nothing-to-restore', `${ctx.self.id} has no copy that can be restored`);
    if (request.to === undefined && found.position < until)
      throw reject('nothing-to-restore', `${ctx.self.id} can restore up to ${found.position}, not to ${until}`);
    yield* rowWork((found.copy?.rows.length ?? 0) + found.changes.length, this.rowTime, ctx);
    return found;
  }

  private reach({ backups, shipped }: BackupServerState): number {
    return Math.max(shipped, reachOf(backups, backups.at(-1)?.timeline ?? 0));
  }
}

/** The soonest; of those due together, the first in the schedule. */
function nextOf(due: BackupServerState['due']): readonly [Job, Micros] {
  const jobs = Object.entries(due) as [Job, Micros][];
  return jobs.reduce((soonest, job) => (job[1] < soonest[1] ? job : soonest));
}

/** Nobody has had it before, also not in an earlier life. */
const newName = ({ random, clock }: BackupContext): string => `${clock.monotonic}-${random.uint32().toString(36)}`;

function inParts<T>(all: readonly T[], part: (some: readonly T[]) => Part): readonly Part[] {
  const parts: Part[] = [];
  for (let i = 0; i < all.length; i += PART) parts.push(part(all.slice(i, i + PART)));
  return parts;
}

function* flushed(ctx: BackupContext): Flow {
  if (ctx.disk.unsynced > 0) yield* ctx.disk.fsync();
}
