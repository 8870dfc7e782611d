/**
 * A server that can be given another version: it is away while that starts, and what the version does wrong is its own. A bad one fails a share of the requests, takes
 * longer, or never gets ready.
 *
 * With `drain` a server that is to stop first says that it is not ready and goes on serving, so that whoever sends requests has time to notice. What it still works on when it
 * stops is done within `grace`, or cut off.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  constant,
  defineActor,
  ms,
  numberWithin,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  shareOf,
} from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import type { DownstreamCall } from '../server/server-options.ts';
import type { Guarded } from '../server/server-state.ts';
import type { ColumnTableProtocol } from './column-table.ts';
import { FlagReader, type FlagOptions, type HeardFlags } from './flag-reader.ts';
import { keep, lastKept } from './durable-value.ts';

export interface ServerVersion {
  /** Share of the requests that fail. Default 0. */
  readonly errorRate?: number;
  /** Default constant 1 ms. */
  readonly service?: Distribution;
  /** False: it starts, and never says that it is ready. Default true. */
  readonly getsReady?: boolean;
  /** The column that reads are answered from; needs a `table`. Default: reads say nothing. */
  readonly reads?: string;
  /** The columns that writes go to, all at once; needs a `table`. Default: writes change nothing. */
  readonly writes?: readonly string[];
  /** What it does otherwise where a flag is on; needs `flags`. */
  readonly flagged?: FlaggedBehaviour;
}

/** The share of failures and the work while a flag is on. */
export interface FlaggedBehaviour extends Pick<ServerVersion, 'errorRate' | 'service'> {
  readonly flag: string;
}

const VERSION: OptionFields<ServerVersion> = {
  errorRate: true,
  service: true,
  getsReady: true,
  reads: true,
  writes: true,
  flagged: true,
};
const FLAGGED: OptionFields<FlaggedBehaviour> = { flag: 'the name of a flag', errorRate: true, service: true };

export interface WarmUpOptions {
  /** How long it takes from the start of a version, above 0. */
  readonly for: Duration;
  /** Work takes this many times as long at first, at least 1, and less and less from then on. */
  readonly factor: number;
}

const WARM_UP: OptionFields<WarmUpOptions> = { for: 'how long it takes', factor: 'how slow it is at first' };

export interface VersionedServerOptions {
  /** By name. */
  readonly versions: Readonly<Record<string, ServerVersion>>;
  /** The first one. */
  readonly version: string;
  /** How long a version takes to start. Default 1 s. */
  readonly startUp?: Duration;
  /** True: nothing runs on it until a version is started there. Default false. */
  readonly spare?: boolean;
  /** How long a version that is to stop goes on serving while it says that it is not ready. Default 0. */
  readonly drain?: Duration;
  /** How long a version that has stopped may still work on what it has; the rest is cut off, and nobody knows what became of it. Default: as long as it takes. */
  readonly grace?: Duration;
  /** How slow it is at first, with empty caches and code that is not compiled yet. Default: it is as fast as ever. */
  readonly warmUp?: WarmUpOptions;
  /** An answer that takes longer counts as a failure in reports; above 0. Default: any answer that is no error is good. */
  readonly late?: Duration;
  /** Where its data are: versions say which columns they use. Default: it has none. */
  readonly table?: NodeRef<ColumnTableProtocol>;
  /** Calls further down, as a `server` makes them, when its own work is done; in place of a `table`. Default none. */
  readonly calls?: readonly DownstreamCall[];
  /** Where its feature flags come from. Default: all are off. */
  readonly flags?: FlagOptions;
}

const OPTIONS: OptionFields<VersionedServerOptions> = {
  versions: 'what there can be, by name',
  version: 'the first one',
  startUp: true,
  spare: true,
  drain: true,
  grace: true,
  warmUp: true,
  late: true,
  table: true,
  calls: true,
  flags: true,
};

export interface DeployProtocol {
  /** Starts another version in place of the present one. */
  deploy(request: { readonly version: string }): void;
  /** Stops the present version, and starts none. */
  stop(request: Record<never, never>): void;
  /** What the present version has done since it is ready. */
  report(request: Record<never, never>): VersionReport;
  /** Refused as `not-ready`. */
  health(request: Record<never, never>): { readonly ok: true };
}

export interface VersionReport {
  /** '': none. */
  readonly version: string;
  readonly isReady: boolean;
  readonly served: number;
  readonly failed: number;
  /** It is to stop, and still serves. */
  readonly isLeaving?: true;
}

export interface VersionedServerState extends Guarded {
  /** '': none. */
  version: string;
  isReady: boolean;
  served: number;
  failed: number;
  /** What comes after the present version, which is about to stop; '': none. */
  next?: string;
  /** When the version was started that warms up. */
  startedAt?: Micros;
  /** Flags that are on as far as it has heard, and when that was. */
  flags?: HeardFlags;
}

type ServerContext = Context<VersionedServerState>;

const FILE = 'version';
const NONE = '';
const STOPPED = 'stopped';
/** Longer than any request is worked on. */
const LONG = s(1_000_000);

/** The actor. Counters: served, errors, and with `grace` cut-off. Throws ConfigError. */
export function versionedServer(
  options: VersionedServerOptions,
): Actor<VersionedServerState, ComponentProtocol & DeployProtocol> {
  checkOptions(options, OPTIONS, 'versionedServer');
  const desk = new VersionDesk(options);
  const { initial } = desk;
  return defineActor<VersionedServerState, ComponentProtocol & DeployProtocol>({
    role: 'server',
    versions: [desk.first, ...[...desk.versions.keys()].filter((name) => name !== desk.first)],
    upkeep: ['health', 'report', 'deploy', 'stop'],
    init: (ctx) => ({
      ...{ version: initial, isReady: initial !== NONE, served: 0, failed: 0 },
      ...desk.downstream.initial(ctx),
    }),
    recover: (_disk, ctx) => ({
      version: lastKept<string>(ctx, FILE) ?? initial,
      ...{ isReady: false, served: 0, failed: 0 },
      ...desk.downstream.initial(ctx),
    }),
    start(state, ctx) {
      ctx.runs(state.version);
      if (desk.flags !== undefined) ctx.spawn(desk.flags.follow(ctx));
      if (!state.isReady && state.version !== NONE) desk.startVersion(state, ctx);
    },
    timers: {
      ready(state) {
        state.isReady = desk.running(state).getsReady;
      },
      leave(state, ctx) {
        const { next = NONE } = state;
        delete state.next;
        desk.begin(state, next, ctx);
      },
    },
    on: {
      health(state) {
        if (!state.isReady || state.next !== undefined) throw reject('not-ready', state.version);
        return { ok: true };
      },
      report({ version, isReady, served, failed, next }) {
        const report = { version, isReady, served, failed };
        return next === undefined ? report : { ...report, isLeaving: true };
      },
    },
    flows: {
      ask: (ask, ctx) => desk.answer(ask, ctx),
      *deploy({ version }, ctx) {
        if (!desk.versions.has(version)) throw reject('no-such-version', version);
        yield* desk.goOver(version, ctx);
      },
      stop: (_request, ctx) => desk.goOver(NONE, ctx),
    },
    phase({ version, isReady, next }) {
      if (version === NONE) return 'spare';
      if (next !== undefined) return `draining ${version}`;
      return isReady ? version : `starting ${version}`;
    },
  });
}

/** Holds options only. */
class VersionDesk {
  readonly versions: ReturnType<typeof versionsOf>;
  readonly first: string;
  readonly initial: string;
  readonly startUp: Micros;
  private readonly drain: Micros;
  private readonly grace: Micros | undefined;
  readonly flags: FlagReader | undefined;
  private readonly warmUp: { readonly for: Micros; readonly factor: number } | undefined;
  private readonly late: Micros;
  private readonly table: NodeRef<ColumnTableProtocol> | undefined;
  readonly downstream: Downstream<VersionedServerState>;

  constructor(options: VersionedServerOptions) {
    const { startUp = s(1), drain = 0, grace, warmUp, late, table, calls = [] } = options;
    this.versions = versionsOf(options);
    this.table = table;
    this.downstream = new Downstream(calls, false, 0, 'versionedServer.calls');
    if (table !== undefined && calls.length > 0)
      throw new ConfigError('versionedServer.calls', calls, 'none beside a table');
    this.late = late === undefined ? Infinity : parsePeriod(late, 'versionedServer.late');
    this.warmUp = warmUp && warmUpOf(warmUp);
    this.flags = options.flags && new FlagReader(options.flags, 'versionedServer.flags');
    this.first = oneOf(options.version, Object.keys(options.versions), 'versionedServer.version');
    this.initial = options.spare === true ? NONE : this.first;
    this.startUp = parseDuration(startUp, 'versionedServer.startUp');
    this.drain = parseDuration(drain, 'versionedServer.drain');
    this.grace = grace === undefined ? undefined : parseDuration(grace, 'versionedServer.grace');
  }

  running({ version }: VersionedServerState): RunningVersion {
    return this.versions.get(version) as RunningVersion;
  }

  /** Stops what runs. */
  begin(state: VersionedServerState, version: string, ctx: ServerContext): void {
    Object.assign(state, { version, isReady: false, served: 0, failed: 0 });
    ctx.runs(version);
    if (this.grace !== undefined) ctx.signal(STOPPED);
    if (version === NONE) ctx.cancelTimer('ready');
    else this.startVersion(state, ctx);
  }

  startVersion(state: VersionedServerState, ctx: ServerContext): void {
    ctx.setTimer('ready', this.startUp);
    if (this.warmUp !== undefined) state.startedAt = ctx.clock.monotonic;
  }

  /** Once it has drained, if it serves. Releases count servers by what these say they run, so that must be what they run after a crash. */
  *goOver(version: string, ctx: ServerContext): Flow {
    yield* keep(ctx, FILE, version);
    const { next, version: present, isReady } = ctx.state;
    if ((next ?? present) === version) return;
    if (isReady && this.drain > 0) {
      if (next === undefined) ctx.setTimer('leave', this.drain);
      ctx.update((state) => void (state.next = version));
    } else ctx.update((state) => this.begin(state, version, ctx));
  }

  /** How many times as long work takes while it warms up. */
  private slowness({ state: { startedAt }, clock }: Pick<ServerContext, 'state' | 'clock'>): number {
    if (this.warmUp === undefined || startedAt === undefined) return 1;
    const left = Math.max(0, 1 - (clock.monotonic - startedAt) / this.warmUp.for);
    return 1 + left * (this.warmUp.factor - 1);
  }

  *answer(ask: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    if (!ctx.state.isReady) throw reject('not-ready', ctx.state.version);
    const { version } = ctx.state;
    const running = this.running(ctx.state);
    const asked = ctx.clock.monotonic;
    const does = this.does(ask, running, ctx);
    const done = yield* this.grace === undefined ? does : ctx.race([does, cutOff(version, this.grace, ctx)]);
    const failure = done instanceof CallError ? done : undefined;
    ctx.count(failure === undefined ? 'served' : 'errors');
    ctx.update((state) => {
      if (state.version !== version) return;
      state.served++;
      state.failed += Number(failure !== undefined || ctx.clock.monotonic - asked > this.late);
    });
    if (failure !== undefined) throw failure;
    return { by: ctx.self.id, ...(done as Done) };
  }

  /** What there is to say, or how it has failed. */
  private *does(ask: ComponentRequest, running: RunningVersion, ctx: ServerContext): Flow<Done | CallError> {
    const isFlagged = running.flagged !== undefined && this.flags?.isOn(running.flagged.flag, ctx) === true;
    const { errorRate, service } = isFlagged ? (running.flagged as Behaviour) : running;
    const work = Math.round(service.sample(ctx.random) * this.slowness(ctx));
    yield* this.grace === undefined ? ctx.work(work) : ctx.interruptibleWork(work);
    if (errorRate > 0 && ctx.random.chance(errorRate)) return reject('error', `${running.name} has failed`);
    return yield* this.table === undefined ? this.asksOthers(ask, ctx) : useColumns(this.table, ask, running, ctx);
  }

  private *asksOthers(payload: ComponentRequest, ctx: ServerContext): Flow<Done | CallError> {
    try {
      const made = this.downstream.make({ payload, expires: Infinity, asked: true }, ctx);
      const { value } = (made === undefined ? {} : ((yield* made) ?? {})) as Partial<ComponentResponse>;
      return value === undefined ? undefined : { value };
    } catch (error) {
      if (error instanceof CallError) return error;
      throw error;
    }
  }
}

type Done = Pick<ComponentResponse, 'value'> | undefined;

type RunningVersion = ReturnType<typeof versionsOf> extends ReadonlyMap<string, infer V> ? V : never;

function warmUpOf(options: WarmUpOptions) {
  checkOptions(options, WARM_UP, 'versionedServer.warmUp');
  return {
    for: parsePeriod(options.for, 'versionedServer.warmUp.for'),
    factor: numberWithin(options.factor, 'versionedServer.warmUp.factor', { least: 1 }, 'a number'),
  };
}

type Behaviour = ReturnType<typeof behaviourOf>;

const behaviourOf = ({ errorRate = 0, service = constant(ms(1)) }: ServerVersion, where: string) => ({
  errorRate: shareOf(errorRate, `${where}.errorRate`),
  service: compile(service, `${where}.service`),
});

function versionsOf(options: VersionedServerOptions) {
  return new Map(
    Object.entries(options.versions).map(([name, version]) => {
      const where = `versionedServer.versions.${name}`;
      checkOptions(version, VERSION, where);
      const { getsReady = true, reads, writes = [], flagged } = version;
      for (const [field, needed] of [
        ['table', reads ?? writes[0]],
        ['flags', flagged],
      ] as const)
        if (needed !== undefined && options[field] === undefined)
          throw new ConfigError(`versionedServer.${field}`, undefined, `what ${name} needs`);
      if (flagged !== undefined) checkOptions(flagged, FLAGGED, `${where}.flagged`);
      return [
        name,
        {
          name,
          ...behaviourOf(version, where),
          getsReady,
          reads,
          writes,
          flagged: flagged && { flag: flagged.flag, ...behaviourOf(flagged, `${where}.flagged`) },
        },
      ] as const;
    }),
  );
}

/** Fails what a version works on when it has stopped, and its grace is over. */
function* cutOff(version: string, grace: Micros, ctx: ServerContext): Flow<never> {
  yield* ctx.wait(STOPPED, LONG);
  yield* ctx.sleep(grace);
  ctx.count('cut-off');
  throw reject('cut-off', `${version} has stopped`, undefined, false);
}

/** What was read, nothing, or how it failed. */
function* useColumns(
  table: NodeRef<ColumnTableProtocol>,
  { op, key = '', value = '' }: ComponentRequest,
  { reads, writes }: Pick<RunningVersion, 'reads' | 'writes'>,
  ctx: ServerContext,
): Flow<Done | CallError> {
  try {
    if (op === 'read' && reads !== undefined) return yield* ctx.call(table, 'select', { key, column: reads });
    if (op === 'write' && writes.length > 0) {
      const values = Object.fromEntries(writes.map((column) => [column, value]));
      yield* ctx.call(table, 'upsert', { key, values });
    }
    return undefined;
  } catch (error) {
    if (error instanceof CallError) return error;
    throw error;
  }
}
