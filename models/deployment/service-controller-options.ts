/** The options of a service controller, and their validation. */
import { checkOptions, ConfigError, parseDuration, parsePeriod, wholeNumber } from '../../sim/index.ts';
import type { Duration, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { HorizontalAutoscaler, type AutoscaleOptions } from './horizontal-autoscaler.ts';
import { rollingUpdate } from './rolling-update.ts';
import { SURGE, type SurgeOptions } from './surge.ts';
import type { InstanceProtocol } from './versioned-server.ts';

/** The schedule of a readiness or liveness probe. The defaults are those of Kubernetes. */
export interface ProbeOptions {
  /**
   * The interval between probes of an instance. Must be positive.
   * @defaultValue `'10s'`
   */
  readonly every?: Duration;
  /**
   * The timeout of each probe. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The number of consecutive failures after which the controller acts, at least 1.
   * @defaultValue `3`
   */
  readonly failures?: number;
}

export interface ServiceControllerOptions extends SurgeOptions {
  /** All nodes that can run an instance. They are versioned servers with the option `server`. */
  readonly servers: readonly NodeRef<InstanceProtocol>[];
  /** The number of servers that run at first, from the start of the list. The others must be `spare`. */
  readonly instances: number;
  /** The version that they run. */
  readonly version: string;
  /**
   * Adjusts the number of instances to the load.
   * @defaultValue Only `scale` messages change the number.
   */
  readonly autoscale?: AutoscaleOptions;
  /**
   * A probe that withdraws a failing instance from the endpoints until it passes again.
   * @defaultValue An instance is ready once it has started.
   */
  readonly readiness?: ProbeOptions;
  /**
   * A probe that kills a failing instance.
   * @defaultValue None.
   */
  readonly liveness?: ProbeOptions;
  /**
   * The servers' `liveness.initialDelay`, which a server that hangs cannot apply itself.
   * @defaultValue `0`
   */
  readonly livenessDelay?: Duration;
  /**
   * The time before the grace period of a process that hangs or fails its liveness probe, like a `preStop` sleep.
   * @defaultValue `0`
   */
  readonly drain?: Duration;
  /**
   * The time after which a process that has not exited when asked is killed. It gets at least 2 s, as in Kubernetes.
   * @defaultValue `'30s'`
   */
  readonly grace?: Duration;
  /**
   * The time until callers learn that an instance has joined or left.
   * @defaultValue `'1s'`
   */
  readonly endpointDelay?: Duration;
}

const OPTIONS: OptionFields<ServiceControllerOptions> = {
  ...SURGE,
  servers: 'a list of versioned servers',
  instances: 'the initial number of instances',
  version: 'the name of the initial version',
  autoscale: true,
  readiness: true,
  liveness: true,
  livenessDelay: true,
  drain: true,
  grace: true,
  endpointDelay: true,
};
const PROBE: OptionFields<ProbeOptions> = { every: true, timeout: true, failures: true };

export interface ProbeSchedule {
  readonly every: Micros;
  readonly timeout: Micros;
  readonly failures: number;
}

export interface ControllerSettings extends Pick<ServiceControllerOptions, 'servers' | 'instances' | 'version'> {
  readonly limits: SurgeOptions;
  readonly autoscaler: HorizontalAutoscaler | undefined;
  readonly readiness: ProbeSchedule | undefined;
  readonly liveness: ProbeSchedule | undefined;
  readonly livenessDelay: Micros;
  readonly drain: Micros;
  readonly grace: Micros;
  readonly endpointDelay: Micros;
}

function scheduleOf(options: ProbeOptions, where: string): ProbeSchedule {
  const { every = '10s', timeout = '1s', failures = 3 } = checkOptions(options, PROBE, where);
  return {
    every: parsePeriod(every, `${where}.every`),
    timeout: parsePeriod(timeout, `${where}.timeout`),
    failures: wholeNumber(failures, `${where}.failures`),
  };
}

/** @throws ConfigError if an option is invalid. */
export function controllerSettings(options: ServiceControllerOptions): ControllerSettings {
  const where = 'serviceController';
  const { servers, version, surge = '25%', unavailable = '25%' } = checkOptions(options, OPTIONS, where);
  if (!Array.isArray(servers) || servers.length === 0)
    throw new ConfigError(`${where}.servers`, servers, 'at least one server');
  const instances = wholeNumber(options.instances, `${where}.instances`, { max: servers.length });
  const autoscaler = options.autoscale && new HorizontalAutoscaler(options.autoscale, `${where}.autoscale`);
  if (autoscaler !== undefined) wholeNumber(autoscaler.max, `${where}.autoscale.max`, { max: servers.length });
  rollingUpdate({ replicas: instances, surge, unavailable });
  return {
    servers,
    instances,
    version,
    limits: { surge, unavailable },
    autoscaler,
    readiness: options.readiness && scheduleOf(options.readiness, `${where}.readiness`),
    liveness: options.liveness && scheduleOf(options.liveness, `${where}.liveness`),
    livenessDelay: parseDuration(options.livenessDelay ?? 0, `${where}.livenessDelay`),
    drain: parseDuration(options.drain ?? 0, `${where}.drain`),
    grace: parseDuration(options.grace ?? '30s', `${where}.grace`),
    endpointDelay: parseDuration(options.endpointDelay ?? '1s', `${where}.endpointDelay`),
  };
}
