/**
 * A server that can be redeployed with another version. It is unavailable while a version starts. A bad version can
 * fail a fraction of its requests, be slower, or never become ready.
 *
 * A server that stops immediately keeps receiving requests until its callers notice. With `drain`, it first fails its
 * health checks while it continues to serve. Requests that are still running when it stops must finish within `grace`,
 * or they are aborted.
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
  renamedTo,
  s,
  checkFraction,
} from '../../sim/index.ts';
import type { Actor, Context, Distribution, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import type { DownstreamCall } from '../server/server-options.ts';
import type { Guarded } from '../server/server-state.ts';
import type { ColumnTableProtocol } from './column-table.ts';
import { FlagReader, type FlagOptions, type HeardFlags } from './flag-reader.ts';
import { writeDurable, readDurable } from './durable-value.ts';

export interface ServerVersion {
  /**
   * The fraction of requests that fail, from 0 to 1.
   * @defaultValue `0`
   */
  readonly errorRate?: number;
  /**
   * The CPU time per request.
   * @defaultValue A constant 1 ms.
   */
  readonly serviceTime?: Distribution;
  /** @deprecated Use `serviceTime`. */
  readonly service?: Distribution;
  /**
   * Whether the version ever becomes ready after it starts.
   * @defaultValue `true`
   */
  readonly getsReady?: boolean;
  /**
   * The column that reads use. Requires `table`.
   * @defaultValue Reads return no value.
   */
  readonly reads?: string;
  /**
   * The columns that writes update, atomically. Requires `table`.
   * @defaultValue Writes have no effect.
   */
  readonly writes?: readonly string[];
  /** The behaviour while a feature flag is on. Requires `flags`. */
  readonly flagged?: FlaggedBehaviour;
}

/** The error rate and service time of a version while a feature flag is on. */
export interface FlaggedBehaviour extends Pick<ServerVersion, 'errorRate' | 'serviceTime' | 'service'> {
  /** The name of the feature flag. */
  readonly flag: string;
}

const VERSION: OptionFields<ServerVersion> = {
  errorRate: true,
  serviceTime: true,
  service: renamedTo('serviceTime'),
  getsReady: true,
  reads: true,
  writes: true,
  flagged: true,
};
const FLAGGED: OptionFields<FlaggedBehaviour> = {
  flag: 'the name of a flag',
  errorRate: true,
  serviceTime: true,
  service: renamedTo('serviceTime'),
};

export interface WarmUpOptions {
  /** The duration of the warm-up, from the start of a version. Must be positive. */
  readonly for: Duration;
  /** The initial slowdown factor, at least 1. It decreases linearly to 1 during the warm-up. */
  readonly factor: number;
}

const WARM_UP: OptionFields<WarmUpOptions> = {
  for: 'the duration of the warm-up',
  factor: 'the initial slowdown factor',
};

export interface VersionedServerOptions {
  /** The versions that the server can run, by name. */
  readonly versions: Readonly<Record<string, ServerVersion>>;
  /** The name of the initial version. */
  readonly version: string;
  /**
   * The time that a version needs to start.
   * @defaultValue `'1s'`
   */
  readonly startUp?: Duration;
  /**
   * Whether the server is a spare, which runs nothing until a version is deployed to it.
   * @defaultValue `false`
   */
  readonly spare?: boolean;
  /**
   * How long a stopping version keeps serving while it fails its health checks (connection draining).
   * @defaultValue `0`
   */
  readonly drain?: Duration;
  /**
   * How long a stopped version may finish its running requests. Any that remain are aborted with an indefinite error.
   * @defaultValue No limit.
   */
  readonly grace?: Duration;
  /**
   * The slowdown after a start, caused by cold caches and JIT compilation.
   * @defaultValue No slowdown.
   */
  readonly warmUp?: WarmUpOptions;
  /**
   * The latency above which a response counts as a failure in the server's reports. Must be positive.
   * @defaultValue Only errors count as failures.
   */
  readonly maxLatency?: Duration;
  /** @deprecated Use `maxLatency`. */
  readonly late?: Duration;
  /**
   * The table that holds the server's data. Each version specifies the columns that it uses.
   * @defaultValue No table.
   */
  readonly table?: NodeRef<ColumnTableProtocol>;
  /**
   * The downstream calls to make after the server's own work, as in `server`. It cannot be combined with `table`.
   * @defaultValue None.
   */
  readonly calls?: readonly DownstreamCall[];
  /**
   * The source of the server's feature flags.
   * @defaultValue All flags are off.
   */
  readonly flags?: FlagOptions;
}

const OPTIONS: OptionFields<VersionedServerOptions> = {
  versions: 'the available versions, by name',
  version: 'the name of the initial version',
  startUp: true,
  spare: true,
  drain: true,
  grace: true,
  warmUp: true,
  maxLatency: true,
  late: renamedTo('maxLatency'),
  table: true,
  calls: true,
  flags: true,
};

export interface DeployProtocol {
  /** Replaces the current version with another. */
  deploy(request: { readonly version: string }): void;
  /** Stops the current version without starting another. */
  stop(request: Record<never, never>): void;
  /** Returns the status of the current version and its request counts since it became ready. */
  report(request: Record<never, never>): VersionReport;
  /** A readiness check. Rejected with `not-ready` while the server is starting, draining or stopped. */
  health(request: Record<never, never>): { readonly ok: true };
}

export interface VersionReport {
  /** The current version, or `''` if none is running. */
  readonly version: string;
  readonly isReady: boolean;
  readonly served: number;
  readonly failed: number;
  /** Set while the version is draining: it is about to stop but still serves requests. */
  readonly isLeaving?: true;
}

export interface VersionedServerState extends Guarded {
  /** The current version, or `''` if none is running. */
  version: string;
  isReady: boolean;
  served: number;
  failed: number;
  /** The version to start after draining, or `''` to stop. */
  next?: string;
  /** The start time of the current version, if there is a warm-up. */
  startedAt?: Micros;
  /** The flags that were on at the last poll, and the time of that poll. */
  flags?: HeardFlags;
}

type ServerContext = Context<VersionedServerState>;

const FILE = 'version';
const NONE = '';
const STOPPED = 'stopped';
/** A duration longer than any request. */
const LONG = s(1_000_000);

/**
 * Creates a server that a rollout can deploy versions to, with start-up time, draining, warm-up and feature flags.
 * Counters: `served`, `errors`, and `cut-off` for requests aborted after `grace`.
 * @throws ConfigError if an option is invalid.
 */
export function versionedServer(
  given: VersionedServerOptions,
): Actor<VersionedServerState, ComponentProtocol & DeployProtocol> {
  const options = checkOptions(given, OPTIONS, 'versionedServer');
  const desk = new VersionDesk(options);
  const { initial } = desk;
  return defineActor<VersionedServerState, ComponentProtocol & DeployProtocol>({
    role: 'server',
    versions: [desk.first, ...[...desk.versions.keys()].filter((name) => name !== desk.first)],
    controlMessages: ['health', 'report', 'deploy', 'stop'],
    init: (ctx) => ({
      ...{ version: initial, isReady: initial !== NONE, served: 0, failed: 0 },
      ...desk.downstream.initial(ctx),
    }),
    recover: (_disk, ctx) => ({
      version: readDurable<string>(ctx, FILE) ?? initial,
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

/** Implements the server's flows. Holds configuration only, no simulation state. */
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
    const { startUp = s(1), drain = 0, grace, warmUp, maxLatency, table, calls = [] } = options;
    this.versions = versionsOf(options);
    this.table = table;
    this.downstream = new Downstream(calls, false, 0, 'versionedServer.calls');
    if (table !== undefined && calls.length > 0)
      throw new ConfigError('versionedServer.calls', calls, 'either calls or a table, not both');
    this.late = maxLatency === undefined ? Infinity : parsePeriod(maxLatency, 'versionedServer.maxLatency');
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

  /** Stops the current version and starts `version`, if any. */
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

  /**
   * Switches to a version, after draining if the server is ready. The version is persisted first, because rollouts rely
   * on a reported version surviving a crash.
   */
  *goOver(version: string, ctx: ServerContext): Flow {
    yield* writeDurable(ctx, FILE, version);
    const { next, version: present, isReady } = ctx.state;
    if ((next ?? present) === version) return;
    if (isReady && this.drain > 0) {
      if (next === undefined) ctx.setTimer('leave', this.drain);
      ctx.update((state) => void (state.next = version));
    } else ctx.update((state) => this.begin(state, version, ctx));
  }

  /** Returns the current slowdown factor of the warm-up. */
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

  /** Does the work of a request and returns its result or error. */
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
    factor: numberWithin(options.factor, 'versionedServer.warmUp.factor', { min: 1 }, 'a number'),
  };
}

type Behaviour = ReturnType<typeof behaviourOf>;

const behaviourOf = ({ errorRate = 0, serviceTime = constant(ms(1)) }: ServerVersion, where: string) => ({
  errorRate: checkFraction(errorRate, `${where}.errorRate`),
  service: compile(serviceTime, `${where}.serviceTime`),
});

function versionsOf(options: VersionedServerOptions) {
  return new Map(
    Object.entries(options.versions).map(([name, given]) => {
      const where = `versionedServer.versions.${name}`;
      const version = checkOptions(given, VERSION, where);
      const { getsReady = true, reads, writes = [], flagged } = version;
      for (const [field, needed] of [
        ['table', reads ?? writes[0]],
        ['flags', flagged],
      ] as const)
        if (needed !== undefined && options[field] === undefined)
          throw new ConfigError(`versionedServer.${field}`, undefined, `a value, because version ${name} needs it`);
      const whenOn = flagged === undefined ? undefined : checkOptions(flagged, FLAGGED, `${where}.flagged`);
      return [
        name,
        {
          name,
          ...behaviourOf(version, where),
          getsReady,
          reads,
          writes,
          flagged: whenOn && { flag: whenOn.flag, ...behaviourOf(whenOn, `${where}.flagged`) },
        },
      ] as const;
    }),
  );
}

/** Aborts a running request once its version has stopped and the grace period has ended. */
function* cutOff(version: string, grace: Micros, ctx: ServerContext): Flow<never> {
  yield* ctx.wait(STOPPED, LONG);
  yield* ctx.sleep(grace);
  ctx.count('cut-off');
  throw reject('cut-off', `${version} has stopped`, undefined, false);
}

/** Reads or writes the version's columns, and returns the result or error. */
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
