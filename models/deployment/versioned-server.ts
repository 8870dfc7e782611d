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
  ConfigError,
  defineModel,
  durationText,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  type Actor,
  type Context,
  type Flow,
  type Micros,
  type NodeOptions,
  type NodeRef,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import { RequestHandler } from '../server/request-handler.ts';
import { cpuFor, SERVER_OPTIONS } from '../server/server-options.ts';
import type { ServerState } from '../server/server-state.ts';
import type { ColumnTableProtocol } from './column-table.ts';
import { FlagReader, type HeardFlags } from './flag-reader.ts';
import { writeDurable, readDurable } from './durable-value.ts';
import {
  checkServerOption,
  OPTIONS,
  probeOf,
  versionsOf,
  warmUpOf,
  type Behaviour,
  type Probe,
  type RunningVersion,
  type VersionedServerOptions,
} from './versioned-server-options.ts';

export type {
  FlaggedBehaviour,
  ProbeHandling,
  ServerVersion,
  VersionedServerOptions,
} from './versioned-server-options.ts';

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

/** The further messages of a versioned server that has the option `server`. */
export interface InstanceProtocol extends DeployProtocol {
  /** A liveness check. Rejected while the server is starting. */
  alive(request: Record<never, never>): { readonly ok: true };
  /** Kills the process, as after a failed liveness check. The node's `supervisor` restarts it. */
  kill(request: Record<never, never>): void;
  /** Removes a request from the queue of a `cancellable` server. */
  cancel(request: { readonly id: string }): void;
}

export interface VersionReport {
  /** The current version, or `''` if none is running. */
  readonly version: string;
  readonly isReady: boolean;
  readonly served: number;
  readonly failed: number;
  /** Set while the version is draining: it is about to stop but still serves requests. */
  readonly isLeaving?: true;
  /** The number of requests in progress, if the server has the option `server`. */
  readonly inFlight?: number;
}

export interface VersionedServerState extends Partial<ServerState> {
  /** The current version, or `''` if none is running. */
  version: string;
  isReady: boolean;
  served: number;
  failed: number;
  /** The version to start after draining, or `''` to stop. */
  next?: string;
  /** The start time of the current version, if a warm-up or a probe needs it. */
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
  options: VersionedServerOptions,
): Actor<VersionedServerState, ComponentProtocol & DeployProtocol> {
  checkOptions(options, OPTIONS, 'versionedServer');
  const behaviour = new VersionedServerBehaviour(options);
  const actor = deployable(behaviour);
  return defineModel(behaviour.handler === undefined ? actor : withProbes(actor, behaviour, behaviour.handler));
}

/**
 * Returns the node options for a versioned server, including the CPU that its option `server` needs.
 * @throws ConfigError if an option is invalid.
 */
export function versionedServerNode(
  options: VersionedServerOptions,
): Pick<NodeOptions<VersionedServerState, ComponentProtocol & DeployProtocol>, 'actor' | 'cpu'> {
  return { actor: versionedServer(options), cpu: cpuFor(checkOptions(options.server ?? {}, SERVER_OPTIONS, 'server')) };
}

type VersionedActor = Actor<VersionedServerState, ComponentProtocol & DeployProtocol>;

function deployable(behaviour: VersionedServerBehaviour): VersionedActor {
  const { initial } = behaviour;
  return {
    role: 'server',
    vocabulary: { messages: { deploy: 'deployment', report: 'status request' } },
    versions: [behaviour.first, ...[...behaviour.versions.keys()].filter((name) => name !== behaviour.first)],
    controlMessages: ['health', 'report', 'deploy', 'stop'],
    init: (ctx) => ({
      version: initial,
      isReady: initial !== NONE,
      served: 0,
      failed: 0,
      ...behaviour.requestState(ctx),
    }),
    recover: (_disk, ctx) => ({
      version: readDurable<string>(ctx, FILE) ?? initial,
      isReady: false,
      served: 0,
      failed: 0,
      ...behaviour.requestState(ctx),
    }),
    start(state, ctx) {
      behaviour.announce(state.version, ctx);
      if (behaviour.flags !== undefined) ctx.spawn(behaviour.flags.follow(ctx));
      if (!state.isReady && state.version !== NONE) behaviour.startVersion(state, ctx);
    },
    timers: {
      ready(state, ctx) {
        state.isReady = behaviour.running(state).getsReady;
        behaviour.noteReadiness(state, ctx);
      },
      leave(state, ctx) {
        const { next = NONE } = state;
        delete state.next;
        behaviour.begin(state, next, ctx);
      },
    },
    on: {
      health(state) {
        if (!state.isReady || state.next !== undefined) throw reject('not-ready', state.version);
        return { ok: true };
      },
      report({ version, isReady, served, failed, next, inFlight }) {
        const report = { version, isReady, served, failed, ...(inFlight === undefined ? {} : { inFlight }) };
        return next === undefined ? report : { ...report, isLeaving: true };
      },
    },
    flows: {
      ask: (ask, ctx) => behaviour.answer(ask, ctx),
      *deploy({ version }, ctx) {
        if (!behaviour.versions.has(version)) throw reject('no-such-version', version);
        yield* behaviour.goOver(version, ctx);
      },
      stop: (_request, ctx) => behaviour.goOver(NONE, ctx),
    },
    phase({ version, isReady, next }) {
      if (version === NONE) return 'spare';
      if (next !== undefined) return `draining ${version}`;
      return isReady ? version : `starting ${version}`;
    },
  };
}

/** Adds the messages of `InstanceProtocol`. Health checks become flows, because they can wait. */
function withProbes(
  actor: VersionedActor,
  behaviour: VersionedServerBehaviour,
  handler: RequestHandler,
): VersionedActor {
  const { health: _shallow, ...steps } = actor.on ?? {};
  const { readiness, liveness } = behaviour;
  const isDelayed = ({ initialDelay }: Probe, { state: { startedAt }, clock }: ServerContext): boolean =>
    startedAt !== undefined && clock.monotonic - startedAt < initialDelay;
  function* check({ queued, through }: Probe, isReady: boolean, ctx: ServerContext): Flow<{ readonly ok: true }> {
    if (!isReady) throw reject('not-ready', ctx.state.version);
    try {
      yield* handler.probe(queued, through, asServer(ctx));
    } catch (error) {
      // A reset from a dependency must not look like a reset from this process.
      throw error instanceof CallError ? reject('unhealthy', error.message) : error;
    }
    return { ok: true };
  }
  const extended: Actor<VersionedServerState, ComponentProtocol & InstanceProtocol> = {
    ...actor,
    controlMessages: [...(actor.controlMessages ?? []), 'alive', 'kill', 'cancel'],
    on: {
      ...steps,
      kill: (_state, _request, ctx) => ctx.exit('the liveness probe failed'),
      cancel(state, { id }, ctx) {
        if (state.names !== undefined) handler.queue.cancel(state as ServerState, id, asServer(ctx));
      },
    },
    flows: {
      ...actor.flows,
      health: (_request, ctx) =>
        check(readiness, ctx.state.isReady && ctx.state.next === undefined && !isDelayed(readiness, ctx), ctx),
      *alive(_request, ctx) {
        return isDelayed(liveness, ctx) ? { ok: true } : yield* check(liveness, ctx.state.isReady, ctx);
      },
    },
  };
  return extended;
}

/** With the option `server`, the state includes that of a server. */
const asServer = (ctx: ServerContext): Context<ServerState> => ctx as unknown as Context<ServerState>;

/** Implements the server's flows. Holds configuration only, no simulation state. */
class VersionedServerBehaviour {
  readonly versions: ReturnType<typeof versionsOf>;
  readonly first: string;
  readonly initial: string;
  readonly startUp: Micros;
  private readonly drain: Micros;
  private readonly grace: Micros | undefined;
  readonly flags: FlagReader | undefined;
  private readonly warmUp: ReturnType<typeof warmUpOf> | undefined;
  private readonly late: Micros;
  private readonly table: NodeRef<ColumnTableProtocol> | undefined;
  private readonly downstream: Downstream<VersionedServerState>;
  readonly handler: RequestHandler | undefined;
  readonly readiness: Probe;
  readonly liveness: Probe;

  constructor(options: VersionedServerOptions) {
    const { startUp = s(1), drain = 0, grace, warmUp, maxLatency, table, calls = [] } = options;
    this.versions = versionsOf(options);
    checkServerOption(options);
    this.handler = options.server && new RequestHandler(checkOptions(options.server, SERVER_OPTIONS, 'server'));
    this.readiness = probeOf(options, 'readiness');
    this.liveness = probeOf(options, 'liveness');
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

  /** Returns the part of the initial state that handles requests. */
  requestState(ctx: ServerContext): Partial<ServerState> {
    return this.handler?.initial(ctx.clock.monotonic) ?? this.downstream.initial(ctx);
  }

  announce(version: string, ctx: ServerContext): void {
    ctx.runs(version);
    ctx.connections.closePools(version !== NONE);
    if (this.handler !== undefined) ctx.gauge('running', Number(version !== NONE));
  }

  running({ version }: VersionedServerState): RunningVersion {
    return this.versions.get(version) as RunningVersion;
  }

  /** Stops the current version and starts `version`, if any. */
  begin(state: VersionedServerState, version: string, ctx: ServerContext): void {
    if (state.isReady) ctx.narrator?.say(this.drain > 0 ? 'stops after its drain' : 'stops without a drain');
    Object.assign(state, { version, isReady: false, served: 0, failed: 0 });
    this.announce(version, ctx);
    if (this.grace !== undefined) ctx.signal(STOPPED);
    if (version === NONE) ctx.cancelTimer('ready');
    else this.startVersion(state, ctx);
  }

  private startUpOf({ version }: VersionedServerState): Micros {
    return this.versions.get(version)?.startUp ?? this.startUp;
  }

  startVersion(state: VersionedServerState, ctx: ServerContext): void {
    ctx.setTimer('ready', this.startUpOf(state));
    if (this.warmUp !== undefined || this.handler !== undefined) state.startedAt = ctx.clock.monotonic;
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
      ctx.narrator?.say(`starts its drain of ${durationText(this.drain)}`);
      ctx.update((state) => void (state.next = version));
    } else ctx.update((state) => this.begin(state, version, ctx));
  }

  noteReadiness({ isReady, version }: VersionedServerState, ctx: Pick<Context, 'note' | 'narrator'>): void {
    if (isReady && this.warmUp === undefined) ctx.narrator?.say('is ready');
    if (!isReady) ctx.note(`version ${version} has started, but does not become ready`);
    else if (this.warmUp !== undefined)
      ctx.note(`starts cold: up to ${this.warmUp.factor} times slower for ${durationText(this.warmUp.for)}`);
  }

  /** Returns the current slowdown factor of the warm-up. */
  private slowness({ state, clock }: Pick<ServerContext, 'state' | 'clock'>): number {
    const { startedAt } = state;
    if (this.warmUp === undefined || startedAt === undefined) return 1;
    const from = this.warmUp.afterStartUp ? Math.min(startedAt + this.startUpOf(state), clock.monotonic) : startedAt;
    const left = Math.max(0, 1 - (clock.monotonic - from) / this.warmUp.for);
    return 1 + left * (this.warmUp.factor - 1);
  }

  *answer(ask: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    if (!ctx.state.isReady) throw reject('not-ready', ctx.state.version);
    const { version } = ctx.state;
    const running = this.running(ctx.state);
    const asked = ctx.clock.monotonic;
    const does =
      this.handler === undefined ? this.does(ask, running, ctx) : this.handles(this.handler, ask, running, ctx);
    const done = yield* this.grace === undefined ? does : ctx.race([does, cutOff(version, this.grace, ctx)]);
    const failure = done instanceof CallError ? done : undefined;
    if (this.handler === undefined) ctx.count(failure === undefined ? 'served' : 'errors');
    ctx.update((state) => {
      if (state.version !== version) return;
      state.served++;
      state.failed += Number(failure !== undefined || ctx.clock.monotonic - asked > this.late);
    });
    if (failure !== undefined) throw failure;
    return { by: ctx.self.id, ...(done as Done) };
  }

  /** Passes a request to the `server`, and returns its result or error. */
  private *handles(
    handler: RequestHandler,
    ask: ComponentRequest,
    running: RunningVersion,
    ctx: ServerContext,
  ): Flow<Done | CallError> {
    const { hasServiceTime, service, errorRate } = running;
    const cost = {
      service: hasServiceTime ? service : undefined,
      factor: running.slowdown * this.slowness(ctx),
      errorRate,
    };
    try {
      return yield* handler.request(ask, true, asServer(ctx), cost);
    } catch (error) {
      if (error instanceof CallError) return error;
      throw error;
    }
  }

  /** Does the work of a request and returns its result or error. */
  private *does(ask: ComponentRequest, running: RunningVersion, ctx: ServerContext): Flow<Done | CallError> {
    const isFlagged = running.flagged !== undefined && this.flags?.isOn(running.flagged.flag, ctx) === true;
    const { errorRate, service } = isFlagged ? (running.flagged as Behaviour) : running;
    const work = Math.round(service.sample(ctx.random) * running.slowdown * this.slowness(ctx));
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
