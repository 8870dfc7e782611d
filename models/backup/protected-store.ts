/**
 * A key-value store that can be copied while it serves, and restored: one of several behind a `recoveryProxy`.
 *
 * An answer is given when all that it rests on is on disk, so a store that comes back from a crash has lost nothing. Its changes are numbered
 * (a log sequence number), which is what makes copies of a living store whole: a copy is the table as it was at one number, and whoever has
 * it goes on with the changes after it.
 *
 * A store that is not in service is a standby, as PostgreSQL's manual calls them: a *hot* one makes every change as soon as it hears of it, a
 * *warm* one is restored from the archive every so often, a *cold* one is a machine that is off. The hotter it is, the sooner it is back, and
 * the sooner it has made the same mistakes.
 *
 * Left out: the log on disk is not cut, and a copy is one message.
 */
import {
  CallError,
  canonicalJson,
  checkOptions,
  compile,
  copyOf,
  defineActor,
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
} from '../../sim/index.ts';
import { logSynced } from '../storage/log-file.ts';
import { effectOf, make } from './kv-change.ts';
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
  /** Where it restores from. */
  readonly backup: NodeRef<ArchiveProtocol>;
  /** Where a hot standby hears of changes: the proxy. */
  readonly source: NodeRef<SourceProtocol>;
  /** What it does while another store is in service. Default `cold`. */
  readonly standby?: 'hot' | 'warm' | 'cold';
  /** Between two times that a standby catches up, above 0. Default 50 ms for a hot one, 1 s for a warm one. */
  readonly refresh?: Duration;
  /** How long a cold standby takes to start before it restores. Default 1 s. */
  readonly startTime?: Duration;
  /** CPU work for each row or change that is copied or restored. Default 10 µs. */
  readonly rowTime?: Duration;
  /** CPU work of one operation. Default none. */
  readonly service?: Distribution;
  /** The last changes that it can still tell, at least 1: who asks for older ones needs a full copy. Default 10,000. */
  readonly keepLog?: number;
  /** Default `store`. */
  readonly role?: string;
}

const PROTECTED_STORE_OPTIONS: OptionFields<ProtectedStoreOptions> = {
  backup: 'the node of a backupServer',
  source: 'the node of a recoveryProxy',
  standby: true,
  refresh: true,
  startTime: true,
  rowTime: true,
  service: true,
  keepLog: true,
  role: true,
};

/** How long a copy may take. */
const COPY_DEADLINE = s(10);

/** The actor. Counters: get, put, cas, add, remove. Throws ConfigError. */
export function protectedStore(options: ProtectedStoreOptions): Actor<ProtectedStoreState, ProtectedStoreProtocol> {
  checkOptions(options, PROTECTED_STORE_OPTIONS, 'protectedStore');
  const store = new Protected(options);
  return defineActor<ProtectedStoreState, ProtectedStoreProtocol>({
    role: options.role ?? 'store',
    init: emptyStore,
    recover: (disk) => recoveredStore(disk, store.keepLog).state,
    start(_state, ctx) {
      // What lies behind a gap, or a torn record, would hide what is appended.
      const { records } = recoveredStore(ctx.disk, store.keepLog);
      if (records < LOG.readable(ctx.disk).length || ctx.disk.damage().length > 0) LOG.cut(ctx.disk, records);
      if (store.standby !== 'cold') ctx.spawn(store.follow(ctx));
    },
    on: {
      health(state, { serving, timeline, next }, { self }) {
        // Older news was under way when this store came into service.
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

/** What a store does. Holds options only. */
class Protected {
  readonly standby: 'hot' | 'warm' | 'cold';
  readonly keepLog: number;
  private readonly options: ProtectedStoreOptions;
  private readonly refresh: Micros;
  private readonly startTime: Micros;
  private readonly rowTime: Micros;
  private readonly service: Sampler | undefined;

  constructor(options: ProtectedStoreOptions) {
    const { standby = 'cold', keepLog = 10_000, service } = options;
    this.options = options;
    this.standby = oneOf(standby, ['hot', 'warm', 'cold'], 'protectedStore.standby');
    this.refresh = parsePeriod(options.refresh ?? (standby === 'hot' ? ms(50) : s(1)), 'protectedStore.refresh');
    this.startTime = parseDuration(options.startTime ?? s(1), 'protectedStore.startTime');
    this.rowTime = parseDuration(options.rowTime ?? us(10), 'protectedStore.rowTime');
    this.keepLog = wholeNumber(keepLog, 'protectedStore.keepLog');
    this.service = service === undefined ? undefined : compile(service, 'protectedStore.service');
  }

  *perform({ timeline, message, payload }: Of<'perform'>, ctx: StoreContext): Flow<To<'perform'>> {
    ctx.count(message);
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    const { state } = ctx;
    if (state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
    if (state.timeline !== timeline || state.drained)
      throw reject('not-in-service', `${ctx.self.id} does not serve timeline ${timeline}`);
    const { reply, change } = effectOf(state.rows, message, payload);
    const position = change === undefined ? undefined : this.write(change, ctx);
    if (ctx.disk.unsynced > 0) yield* synced(ctx);
    return { reply, ...(position === undefined ? {} : { position }) };
  }

  /** The log first: when the disk is full, nothing has changed. */
  private write(change: Pick<Change, 'key' | 'value'>, ctx: StoreContext): number {
    const made: Change = { position: ctx.state.position + 1, at: ctx.clock.wall, ...change };
    append(made, ctx);
    ctx.update((state) => {
      make(state.rows, [made]);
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

  /** The table as it is now: what is written while the copy is made is not in it. */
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
      throw reject('log-gone', `${ctx.self.id} has no longer all changes after ${position} of timeline ${timeline}`);
    const told = copyOf(recent.slice(position + 1 - first).filter((change) => change.position <= durable));
    yield* rowWork(told.length, this.rowTime, ctx);
    return told;
  }

  /** A standby that is on catches up every so often. */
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

  /** Makes the changes of the store that is in service. */
  private *stream(ctx: StoreContext): Flow {
    const { source } = this.options;
    const held = heldBy(ctx.state);
    const { timeline, position, target } = held;
    let news: Restorable;
    try {
      if (target !== '') throw reject('log-gone');
      const changes = yield* ctx.call(source, 'changes', { timeline, position }, { deadline: COPY_DEADLINE });
      news = { timeline, position: changes.at(-1)?.position ?? position, changes };
    } catch (error) {
      if (!(error instanceof CallError) || error.code !== 'log-gone') throw error;
      const copy = yield* ctx.call(source, 'copy', {}, { deadline: COPY_DEADLINE });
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
    if (this.standby === 'hot' && isLatest) yield* orNothing(this.stream(ctx));
    const { position, followed, target } = ctx.state;
    const isThere = isLatest && followed && target === '' && until !== undefined && position >= until;
    if (!isThere) {
      try {
        yield* this.fetch(request, ctx);
      } catch (error) {
        // What a standby has followed it can serve without the archive, unless it is known to be too little.
        if (!(error instanceof CallError) || !isLatest || !ctx.state.followed || until !== undefined) throw error;
      }
    }
    return { timeline: ctx.state.timeline, position: ctx.state.position };
  }

  /** Takes from the archive what is missing here. */
  private *fetch(request: Of<'restore'>, ctx: StoreContext): Flow {
    const held = heldBy(ctx.state);
    const { timeline, position, target } = held;
    const wanted = targetText(request);
    const asked = { ...request, ...(target === wanted ? { after: { timeline, position } } : {}) };
    const news = yield* ctx.call(this.options.backup, 'restorable', asked, { deadline: COPY_DEADLINE });
    yield* this.take(news, held, wanted, ctx);
  }

  /** Makes the state that was fetched this store's own, unless that has moved on meanwhile. */
  private *take(news: Restorable, held: Held, target: string, ctx: StoreContext): Flow {
    const { copy, changes, timeline, position } = news;
    yield* rowWork((copy?.rows.length ?? 0) + changes.length, this.rowTime, ctx);
    ctx.update((state) => {
      if (canonicalJson(heldBy(state)) !== canonicalJson(held)) return;
      if (copy !== undefined) state.rows = new Map(copyOf(copy.rows));
      make(state.rows, changes);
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

/** The same text for the same state; '' for the latest. */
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

function* orNothing(flow: Flow): Flow {
  try {
    yield* flow;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}
