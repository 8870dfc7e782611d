/**
 * A key-value store that supports online backup and restore. Several of them run behind a `recoveryProxy`.
 *
 * The store only responds once the data behind the response is durable, so a crash loses no acknowledged write. Each
 * change has a log sequence number (its *position*). This makes online backups consistent: a backup is the table at one
 * position, and a restore continues with the changes after it.
 *
 * A store that is not active is a standby, in the terms of PostgreSQL's manual. A *hot* standby applies each change as
 * soon as it receives it. A *warm* standby periodically restores from the backup server. A *cold* standby is switched
 * off. A hotter standby takes over sooner, but also replicates mistakes sooner.
 *
 * Simplifications: the log on disk is never truncated, and a backup is sent as one message.
 */
import {
  CallError,
  canonicalJson,
  checkOptions,
  compile,
  copyOf,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  us,
  wholeNumber,
  type Actor,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Payload,
  type Reply,
  type Sampler,
} from '../../sim/internal.ts';
import { logSynced } from '../storage/log-file.ts';
import { attempt } from '../base/attempt.ts';
import { effectOf, applyChanges } from './kv-change.ts';
import {
  firstPosition,
  type ArchiveProtocol,
  type Change,
  type Point,
  type ProtectedStoreProtocol,
  type Restorable,
  type SourceProtocol,
  type TableCopy,
  type Target,
} from './protocol.ts';
import {
  emptyStore,
  LOG,
  recoveredStore,
  type ProtectedStoreState,
  type StoreContext,
  type StoreRecord,
} from './store-state.ts';
import { rowWork } from './row-work.ts';

export interface ProtectedStoreOptions {
  /** The `backupServer` that the store restores from. */
  readonly backup: NodeRef<ArchiveProtocol>;
  /** The `recoveryProxy` from which a hot standby fetches changes. */
  readonly source: NodeRef<SourceProtocol>;
  /**
   * The standby mode while another store is active. A hot standby recovers fastest, but has also replicated every
   * mistake.
   * @defaultValue `'cold'`
   */
  readonly standby?: 'hot' | 'warm' | 'cold';
  /**
   * The interval at which a standby catches up. Must be positive.
   * @defaultValue `'50ms'` for a hot standby, `'1s'` for a warm one.
   */
  readonly refresh?: Duration;
  /**
   * The time that a cold standby needs to boot before it can restore.
   * @defaultValue `'1s'`
   */
  readonly startTime?: Duration;
  /**
   * The CPU time to back up or restore one row or change.
   * @defaultValue `'10us'`
   */
  readonly rowTime?: Duration;
  /**
   * The CPU time of one operation.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The number of recent changes that the store retains for log shipping. At least 1. A reader that is further behind
   * needs a full backup.
   * @defaultValue `10_000`
   */
  readonly keepLog?: number;
  /**
   * The role of the node.
   * @defaultValue `'store'`
   */
  readonly role?: string;
}

const PROTECTED_STORE_OPTIONS: OptionFields<ProtectedStoreOptions> = {
  backup: 'a backupServer node',
  source: 'a recoveryProxy node',
  standby: true,
  refresh: true,
  startTime: true,
  rowTime: true,
  serviceTime: true,
  keepLog: true,
  role: true,
};

/** The timeout for fetching a backup or changes. */
const COPY_DEADLINE = s(10);

/**
 * Creates a key-value store that supports online backups and acts as a hot, warm or cold standby while another store is
 * active.
 *
 * Counters: `get`, `put`, `cas`, `add`, `remove`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function protectedStore(options: ProtectedStoreOptions): Actor<ProtectedStoreState, ProtectedStoreProtocol> {
  checkOptions(options, PROTECTED_STORE_OPTIONS, 'protectedStore');
  const store = new ReplicaStore(options);
  return defineModel<ProtectedStoreState, ProtectedStoreProtocol>({
    role: options.role ?? 'store',
    init: emptyStore,
    recover: (disk) => recoveredStore(disk, store.keepLog).state,
    start(_state, ctx) {
      // Truncate the log at a gap or a torn record. Otherwise the next recovery would not reach the records appended
      // after it.
      const { records } = recoveredStore(ctx.disk, store.keepLog);
      if (records < LOG.readable(ctx.disk).length || ctx.disk.damage().length > 0) LOG.cut(ctx.disk, records);
      if (store.standby !== 'cold') ctx.spawn(store.follow(ctx));
    },
    on: {
      health(state, { serving, timeline, next }, { self }) {
        // Ignore a health check that was sent before this store became active.
        if (timeline < state.timeline) return { ready: !state.failed };
        if (serving === self.id && timeline === state.timeline) state.duty = 'serving';
        else if (state.duty !== 'restoring' || next !== self.id) state.duty = 'standby';
        return { ready: !state.failed };
      },
    },
    flows: {
      perform: (request, ctx) => store.perform(request, ctx),
      drain: (order, ctx) => store.drain(order, ctx),
      copy: (_request, ctx) => store.copy(ctx),
      changes: (after, ctx) => store.changes(after, ctx),
      restore: (request, ctx) => store.restore(request, ctx),
      adopt: (order, ctx) => store.adopt(order, ctx),
    },
    phase: ({ duty }) => duty,
  });
}

type Of<M extends keyof ProtectedStoreProtocol> = Payload<ProtectedStoreProtocol, M>;
type To<M extends keyof ProtectedStoreProtocol> = Reply<ProtectedStoreProtocol, M>;

/** The behaviour of a store. It holds only options, no state. */
class ReplicaStore {
  readonly standby: 'hot' | 'warm' | 'cold';
  readonly keepLog: number;
  private readonly options: ProtectedStoreOptions;
  private readonly refresh: Micros;
  private readonly startTime: Micros;
  private readonly rowTime: Micros;
  private readonly serviceTime: Sampler | undefined;

  constructor(options: ProtectedStoreOptions) {
    const { standby = 'cold', keepLog = 10_000, serviceTime } = options;
    this.options = options;
    this.standby = oneOf(standby, ['hot', 'warm', 'cold'], 'protectedStore.standby');
    this.refresh = parsePeriod(options.refresh ?? (standby === 'hot' ? ms(50) : s(1)), 'protectedStore.refresh');
    this.startTime = parseDuration(options.startTime ?? s(1), 'protectedStore.startTime');
    this.rowTime = parseDuration(options.rowTime ?? us(10), 'protectedStore.rowTime');
    this.keepLog = wholeNumber(keepLog, 'protectedStore.keepLog');
    this.serviceTime = serviceTime === undefined ? undefined : compile(serviceTime, 'protectedStore.serviceTime');
  }

  *perform({ timeline, message, payload }: Of<'perform'>, ctx: StoreContext): Flow<To<'perform'>> {
    ctx.count(message);
    if (this.serviceTime !== undefined) yield* ctx.work(this.serviceTime.sample(ctx.random));
    const { state } = ctx;
    if (state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
    if (state.timeline !== timeline || state.drained)
      throw reject('not-in-service', `${ctx.self.id} does not serve timeline ${timeline}`);
    const { reply, change } = effectOf(state.rows, message, payload);
    const position = change === undefined ? undefined : this.write(change, ctx);
    if (ctx.disk.unsynced > 0) yield* synced(ctx);
    return { reply, ...(position === undefined ? {} : { position }) };
  }

  /** Logs a change before applying it, so that a full disk leaves the state unchanged. */
  private write(change: Pick<Change, 'key' | 'value'>, ctx: StoreContext): number {
    const made: Change = { position: ctx.state.position + 1, at: ctx.clock.wall, ...change };
    append(made, ctx);
    ctx.update((state) => {
      applyChanges(state.rows, [made]);
      state.position = made.position;
      state.recent.push(copyOf(made));
      if (state.recent.length > 2 * this.keepLog) state.recent.splice(0, this.keepLog);
    });
    return made.position;
  }

  *drain({ timeline }: Of<'drain'>, ctx: StoreContext): Flow<To<'drain'>> {
    if (ctx.state.timeline !== timeline) throw reject('not-in-service', `${ctx.self.id} is on another timeline`);
    if (!ctx.state.drained) {
      append({ drained: timeline }, ctx);
      ctx.update((state) => void (state.drained = true));
    }
    yield* synced(ctx);
    return { position: ctx.state.position };
  }

  /** Returns a snapshot of the table. It excludes writes that arrive while the backup is in progress. */
  *copy(ctx: StoreContext): Flow<TableCopy> {
    const { rows, timeline, position } = ctx.state;
    const copy: TableCopy = { timeline, position, at: ctx.clock.wall, rows: copyOf([...rows]) };
    yield* rowWork(copy.rows.length, this.rowTime, ctx);
    yield* synced(ctx);
    return copy;
  }

  *changes({ timeline, position }: Point, ctx: StoreContext): Flow<readonly Change[]> {
    const { recent, synced: durable, ...state } = ctx.state;
    const first = recent[0]?.position ?? state.position + 1;
    if (timeline !== state.timeline || position + 1 < first)
      throw reject(
        'log-gone',
        `${ctx.self.id} no longer has all changes after position ${position} of timeline ${timeline}`,
      );
    const reported = copyOf(recent.slice(position + 1 - first).filter((change) => change.position <= durable));
    yield* rowWork(reported.length, this.rowTime, ctx);
    return reported;
  }

  /** Keeps a hot or warm standby up to date by polling. */
  *follow(ctx: StoreContext): Flow {
    for (;;) {
      yield* ctx.sleep(this.refresh);
      if (ctx.state.duty !== 'standby') continue;
      try {
        if (this.standby === 'hot') yield* this.stream(ctx);
        else yield* this.fetch({}, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
    }
  }

  /** Fetches and applies the changes of the active store. */
  private *stream(ctx: StoreContext): Flow {
    const { source } = this.options;
    const held = heldBy(ctx.state);
    const { timeline, position, target } = held;
    let news: Restorable;
    try {
      if (target !== '') throw reject('log-gone');
      const changes = yield* ctx.call(source, 'changes', { timeline, position }, { timeout: COPY_DEADLINE });
      news = { timeline, position: changes.at(-1)?.position ?? position, changes };
    } catch (error) {
      if (!(error instanceof CallError) || error.code !== 'log-gone') throw error;
      const copy = yield* ctx.call(source, 'copy', {}, { timeout: COPY_DEADLINE });
      news = { timeline: copy.timeline, position: copy.position, copy, changes: [] };
    }
    yield* this.take(news, held, '', ctx);
  }

  *restore(request: Of<'restore'>, ctx: StoreContext): Flow<Point> {
    const isOff = this.standby === 'cold' && ctx.state.duty !== 'restoring';
    ctx.update((state) => void (state.duty = 'restoring'));
    if (isOff) yield* ctx.sleep(this.startTime);
    const { until } = request;
    const isLatest = targetText(request) === '';
    if (this.standby === 'hot' && isLatest) yield* attempt(this.stream(ctx));
    const { position, followed, target } = ctx.state;
    const isThere = isLatest && followed && target === '' && until !== undefined && position >= until;
    if (!isThere) {
      try {
        yield* this.fetch(request, ctx);
      } catch (error) {
        // A standby that has been replicating can take over without the backup server, unless it is known to be behind.
        if (!(error instanceof CallError) || !isLatest || !ctx.state.followed || until !== undefined) throw error;
      }
    }
    return { timeline: ctx.state.timeline, position: ctx.state.position };
  }

  /** Fetches the missing data from the backup server. */
  private *fetch(request: Of<'restore'>, ctx: StoreContext): Flow {
    const held = heldBy(ctx.state);
    const { timeline, position, target } = held;
    const wanted = targetText(request);
    const asked = { ...request, ...(target === wanted ? { after: { timeline, position } } : {}) };
    const news = yield* ctx.call(this.options.backup, 'restorable', asked, { timeout: COPY_DEADLINE });
    yield* this.take(news, held, wanted, ctx);
  }

  /** Installs fetched data, unless the store's state changed during the fetch. */
  private *take(news: Restorable, held: Held, target: string, ctx: StoreContext): Flow {
    const { copy, changes, timeline, position } = news;
    yield* rowWork((copy?.rows.length ?? 0) + changes.length, this.rowTime, ctx);
    ctx.update((state) => {
      if (canonicalJson(heldBy(state)) !== canonicalJson(held)) return;
      if (copy !== undefined) state.rows = new Map(copyOf(copy.rows));
      applyChanges(state.rows, changes);
      Object.assign(state, {
        timeline,
        position,
        synced: position,
        recent: [],
        target,
        followed: true,
        drained: true,
      });
    });
  }

  *adopt({ timeline }: Of<'adopt'>, ctx: StoreContext): Flow<To<'adopt'>> {
    if (ctx.state.timeline === timeline) return {};
    if (ctx.state.duty !== 'restoring') throw reject('not-restored', `${ctx.self.id} has restored nothing`);
    const rows = copyOf([...ctx.state.rows]);
    append({ adopted: timeline, rows }, ctx);
    yield* synced(ctx);
    const position = firstPosition(timeline);
    ctx.update((state) => {
      Object.assign(state, { timeline, position, synced: position, recent: [], target: '', drained: false });
      state.duty = 'serving';
    });
    return {};
  }
}

type Held = Pick<ProtectedStoreState, 'timeline' | 'position' | 'target' | 'duty'>;

const heldBy = ({ timeline, position, target, duty }: ProtectedStoreState): Held => ({
  timeline,
  position,
  target,
  duty,
});

/** Returns a canonical string for a restore target, or '' for the latest state. */
const targetText = ({ to, undo }: Target): string =>
  to === undefined && undo === undefined ? '' : canonicalJson({ to, undo });

const append = (record: StoreRecord, ctx: StoreContext): void => LOG.append(ctx.disk, record);

function* synced(ctx: StoreContext): Flow {
  const { timeline, position } = ctx.state;
  yield* logSynced(ctx, 'failed');
  ctx.update((state) => {
    if (state.timeline === timeline) state.synced = Math.max(state.synced, position);
  });
}
