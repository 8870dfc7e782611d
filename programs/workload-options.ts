/** The options of `workload()`, and the plan of a run that follows from them. */
import {
  checkOptions,
  ConfigError,
  parseDuration,
  s,
  wholeNumber,
  type Check,
  type Duration,
  type Fault,
  type NemesisLimits,
  type OptionFields,
} from '../sim/index.ts';
import type { Service } from './hosting/service.ts';
import type { MachinesOptions } from './machines-options.ts';
import type { PlacedMachine, ProgramOptions } from './machines.ts';
import type { Plan } from './workloads/plan.ts';

export type Servers = Readonly<Record<string, ProgramOptions | Service>>;

export interface WorkloadOptions<M extends Servers = Servers>
  extends Pick<ProgramOptions, 'env' | 'alias'>, Pick<MachinesOptions, 'setup'> {
  /** The workload, which determines the adapter's functions and the checks. */
  readonly kind: 'queue' | 'lock' | 'pubsub' | 'counter' | 'register';
  /** The module that exports the workload's functions, relative to the scenario file. */
  readonly adapter: string;
  /** The services and programs that the adapter connects to, as for `machines`. */
  readonly machines: M;
  /**
   * The name of the scenario.
   * @defaultValue The kind.
   */
  readonly name?: string;
  /**
   * The seed of a run that does not specify one.
   * @defaultValue The scenario's name.
   */
  readonly seed?: string;
  /**
   * Returns the faults to inject, such as those of a finding's regression test.
   * @defaultValue No faults.
   */
  readonly faults?: () => readonly Fault[];
  /**
   * The number of workers, subscribers or clients. A lock needs at least two.
   * @defaultValue `2`
   */
  readonly instances?: number;
  /**
   * The length of the load phase, at least 3 s. A search injects faults only in this phase.
   * @defaultValue `'20s'`
   */
  readonly load?: Duration;
  /**
   * The mean pause between two operations of one machine, from 1 ms to 1 s.
   * @defaultValue `'500ms'`
   */
  readonly interval?: Duration;
  /**
   * The time to recover and to finish accepted work. It must exceed the system's leases and retry delays.
   * @defaultValue Twice `load`, which allows for TCP's retransmission backoff, plus a minute.
   */
  readonly drain?: Duration;
  /**
   * The delivery guarantee of `queue` or `pubsub`. `best-effort` allows both losses and duplicates.
   * @defaultValue `'at-least-once'` for a queue, and `'best-effort'` for `pubsub`.
   */
  readonly delivery?: 'best-effort' | 'at-most-once' | 'at-least-once' | 'exactly-once';
  /**
   * The TTL of a lock. A client counts as a holder for at most this long after it called `acquire`.
   * @defaultValue A client is a holder until it calls `release` or dies.
   */
  readonly lease?: Duration;
  /**
   * Returns additional checks. It receives the nodes and service handles of `machines`.
   * @defaultValue None.
   */
  readonly checks?: (machines: { readonly [N in keyof M]: PlacedMachine<M[N]> }) => readonly Check[];
  /**
   * Turns the default checks of programs on or off, as for `machines`.
   * @defaultValue Crashes, hangs and leaks fail the run. The workload's own checks replace `progress`.
   */
  readonly defaultChecks?: MachinesOptions['defaultChecks'];
  /**
   * Restricts the faults of a search, as in `defineScenario`.
   * @defaultValue Every profile whose faults heal.
   */
  readonly nemesis?: { readonly profiles?: readonly string[]; readonly limits?: Omit<NemesisLimits, 'quietAfter'> };
}

const OPTIONS: OptionFields<WorkloadOptions> = {
  kind: 'queue, lock, pubsub, counter or register',
  adapter: "the path of a module, such as 'adapter.js'",
  machines: 'an object such as { cache: redis() }',
  name: true,
  seed: true,
  faults: true,
  instances: true,
  load: true,
  interval: true,
  drain: true,
  delivery: true,
  lease: true,
  checks: true,
  nemesis: true,
  env: true,
  alias: true,
  setup: true,
  defaultChecks: true,
};

function oneOf(value: string, field: string, allowed: readonly string[]): void {
  if (!allowed.includes(value)) throw new ConfigError(`workload.${field}`, value, `one of ${allowed.join(', ')}`);
}

function checkShape(options: WorkloadOptions): void {
  const { kind, adapter, machines, delivery, lease, checks, nemesis = {} } = checkOptions(options, OPTIONS, 'workload');
  oneOf(kind, 'kind', ['queue', 'lock', 'pubsub', 'counter', 'register']);
  if (typeof adapter !== 'string') throw new ConfigError('workload.adapter', adapter, OPTIONS.adapter);
  if (typeof machines !== 'object' || machines === null || Array.isArray(machines))
    throw new ConfigError('workload.machines', machines, OPTIONS.machines);
  if (checks !== undefined && typeof checks !== 'function')
    throw new ConfigError('workload.checks', checks, 'a function that returns a list of checks');
  if (delivery !== undefined && kind !== 'queue' && kind !== 'pubsub')
    throw new ConfigError('workload.delivery', delivery, 'no value, because the option is only for queue and pubsub');
  if (lease !== undefined && kind !== 'lock')
    throw new ConfigError('workload.lease', lease, 'no value, because the option is only for lock');
  const { limits = {} } = checkOptions(nemesis, { profiles: true, limits: true }, 'workload.nemesis');
  if (typeof limits !== 'object' || limits === null || 'quietAfter' in limits)
    throw new ConfigError('workload.nemesis.limits', limits, 'an object without quietAfter, which follows from drain');
}

/** @throws ConfigError if an option is invalid. */
export function planOf(options: WorkloadOptions): Plan {
  checkShape(options);
  const { kind, instances = 2, delivery = kind === 'queue' ? 'at-least-once' : 'best-effort' } = options;
  oneOf(delivery, 'delivery', ['best-effort', 'at-most-once', 'at-least-once', 'exactly-once']);
  wholeNumber(instances, 'workload.instances', { min: kind === 'lock' ? 2 : 1, max: 250 });
  const loadUntil = parseDuration(options.load ?? '20s', 'workload.load');
  if (loadUntil < s(3)) throw new ConfigError('workload.load', options.load, "at least '3s'");
  const interval = parseDuration(options.interval ?? '500ms', 'workload.interval');
  if (interval < 1_000 || interval > s(1))
    throw new ConfigError('workload.interval', options.interval, "a duration from '1ms' to '1s'");
  const lease = options.lease === undefined ? Infinity : parseDuration(options.lease, 'workload.lease');
  const finalFrom = loadUntil + parseDuration(options.drain ?? 2 * loadUntil + s(60), 'workload.drain');
  return {
    kind,
    delivery,
    instances,
    interval,
    lease,
    loadUntil,
    finalFrom,
    finalUntil: finalFrom + s(5),
    end: finalFrom + s(15),
  };
}
