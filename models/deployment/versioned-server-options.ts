/** The options of a versioned server, and their validation. */
import {
  checkFraction,
  checkOptions,
  compile,
  ConfigError,
  constant,
  ms,
  numberWithin,
  parseDuration,
  parsePeriod,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { DownstreamCall, ServerOptions } from '../server/server-options.ts';
import type { ColumnTableProtocol } from './column-table.ts';
import type { FlagOptions } from './flag-reader.ts';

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
  /**
   * The factor for the CPU time of each request, above 0.
   * @defaultValue `1`
   */
  readonly slowdown?: number;
  /**
   * The time that this version takes to start.
   * @defaultValue The `startUp` of the server.
   */
  readonly startUp?: Duration;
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
export interface FlaggedBehaviour extends Pick<ServerVersion, 'errorRate' | 'serviceTime'> {
  /** The name of the feature flag. */
  readonly flag: string;
}

const VERSION: OptionFields<ServerVersion> = {
  errorRate: true,
  serviceTime: true,
  slowdown: true,
  startUp: true,
  getsReady: true,
  reads: true,
  writes: true,
  flagged: true,
};
const FLAGGED: OptionFields<FlaggedBehaviour> = {
  flag: 'the name of a flag',
  errorRate: true,
  serviceTime: true,
};

export interface WarmUpOptions {
  /** The duration of the warm-up, from the start of a version. Must be positive. */
  readonly for: Duration;
  /** The initial slowdown factor, at least 1. It decreases linearly to 1 during the warm-up. */
  readonly factor: number;
  /**
   * Whether the warm-up is counted from the end of the start-up time instead.
   * @defaultValue `false`
   */
  readonly afterStartUp?: boolean;
}

const WARM_UP: OptionFields<WarmUpOptions> = {
  for: 'the duration of the warm-up',
  factor: 'the initial slowdown factor',
  afterStartUp: true,
};

/** How a server answers one kind of health check. */
export interface ProbeHandling {
  /**
   * Whether the check waits in the queue of the requests, so that it is slow or fails under overload.
   * @defaultValue `false`
   */
  readonly queued?: boolean;
  /**
   * The dependencies that the check reads from (a deep health check). Each is the first target of one of the calls.
   * @defaultValue None.
   */
  readonly through?: readonly NodeRef[];
  /**
   * The time after a start during which the check is not made. Readiness then counts as failed, and liveness as passed.
   * A server that runs from the beginning has no delay.
   * @defaultValue `0`
   */
  readonly initialDelay?: Duration;
}

const PROBE: OptionFields<ProbeHandling> = { queued: true, through: true, initialDelay: true };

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
  /**
   * The options of a `server` that handles the requests, with its queue, limits, endpoints and calls. A version's
   * `serviceTime` replaces the server's, and its `errorRate` adds to it. Use `versionedServerNode` to size the CPU. It
   * cannot be combined with `table`, `calls` or `flags`.
   * @defaultValue Requests queue for the node's CPU.
   */
  readonly server?: ServerOptions;
  /**
   * The work of the `health` check. Requires `server`.
   * @defaultValue It is answered at once.
   */
  readonly readiness?: ProbeHandling;
  /**
   * The work of the `alive` check. Requires `server`.
   * @defaultValue It is answered at once.
   */
  readonly liveness?: ProbeHandling;
}

export const OPTIONS: OptionFields<VersionedServerOptions> = {
  versions: 'the available versions, by name',
  version: 'the name of the initial version',
  startUp: true,
  spare: true,
  drain: true,
  grace: true,
  warmUp: true,
  maxLatency: true,
  table: true,
  calls: true,
  flags: true,
  server: true,
  readiness: true,
  liveness: true,
};

export type RunningVersion = ReturnType<typeof versionsOf> extends ReadonlyMap<string, infer V> ? V : never;

export function warmUpOf(options: WarmUpOptions) {
  checkOptions(options, WARM_UP, 'versionedServer.warmUp');
  return {
    for: parsePeriod(options.for, 'versionedServer.warmUp.for'),
    factor: numberWithin(options.factor, 'versionedServer.warmUp.factor', { min: 1 }, 'a number'),
    afterStartUp: options.afterStartUp === true,
  };
}

export type Behaviour = ReturnType<typeof behaviourOf>;

const behaviourOf = ({ errorRate = 0, serviceTime = constant(ms(1)) }: ServerVersion, where: string) => ({
  errorRate: checkFraction(errorRate, `${where}.errorRate`),
  service: compile(serviceTime, `${where}.serviceTime`),
});

export function versionsOf(options: VersionedServerOptions) {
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
          slowdown: numberWithin(version.slowdown ?? 1, `${where}.slowdown`, { above: 0 }),
          startUp: version.startUp === undefined ? undefined : parseDuration(version.startUp, `${where}.startUp`),
          hasServiceTime: version.serviceTime !== undefined,
          getsReady,
          reads,
          writes,
          flagged: whenOn && { flag: whenOn.flag, ...behaviourOf(whenOn, `${where}.flagged`) },
        },
      ] as const;
    }),
  );
}

export type Probe = Required<Omit<ProbeHandling, 'initialDelay'>> & { readonly initialDelay: Micros };

/** @throws ConfigError if the check is invalid, or reads from a node that the server does not call. */
export function probeOf(options: VersionedServerOptions, kind: 'readiness' | 'liveness'): Probe {
  const { server, [kind]: given = {} } = options;
  const where = `versionedServer.${kind}`;
  const { queued = false, through = [], initialDelay = 0 } = checkOptions(given, PROBE, where);
  const called = (server?.calls ?? []).map(({ target }) => [target].flat()[0]?.id);
  const unknown = through.find(({ id }) => !called.includes(id));
  if (unknown !== undefined)
    throw new ConfigError(`${where}.through`, unknown.id, 'the first target of a call of `server`');
  return { queued, through, initialDelay: parseDuration(initialDelay, `${where}.initialDelay`) };
}

/** @throws ConfigError if options that need `server` lack it, or options that exclude it have it. */
export function checkServerOption(options: VersionedServerOptions): void {
  const hasServer = options.server !== undefined;
  for (const name of hasServer ? (['table', 'calls', 'flags'] as const) : (['readiness', 'liveness'] as const)) {
    if (options[name] !== undefined)
      throw new ConfigError(
        `versionedServer.${name}`,
        options[name],
        `no value ${hasServer ? 'with' : 'without'} \`server\``,
      );
  }
}
