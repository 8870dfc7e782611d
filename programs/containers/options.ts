/** The option `containers` of `machines()`. */
import { posix } from 'node:path';
import {
  checkOptions,
  ConfigError,
  parseDuration,
  parsePeriod,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { SIGNALS } from '../os/base/linux.ts';
import type { VolumeMount } from '../os/base/program.ts';
import { checkSteps, type StepOptions } from './steps.ts';

/** How Docker runs one program or service. */
export interface ContainerOptions {
  /**
   * The restart policy: `no`, `always`, `on-failure`, or `on-failure:3` for at most three restarts. It uses Docker's
   * backoff unless the node has a `supervisor`.
   * @defaultValue The node's `supervisor`, if any, restarts the program after every exit.
   */
  readonly restart?: string;
  /**
   * The state that other machines must reach before the first start, such as `{ db: 'healthy' }`. Without a
   * `healthcheck`, a machine is healthy once it accepts connections. `completed` is an exit with code 0.
   * @defaultValue `{}`
   */
  readonly dependsOn?: Readonly<Record<string, 'started' | 'healthy' | 'completed'>>;
  /** The test that decides when the container becomes healthy. */
  readonly healthcheck?: HealthCheckOptions;
  /**
   * The time after its first start during which it refuses connections from other containers, as a new database does.
   * @defaultValue `0`
   */
  readonly startsIn?: Duration;
  /**
   * The folders that are mounted, by absolute path: `{ '/data': { shared: 'uploads' }, '/tmp': { tmpfs: true } }`.
   * @defaultValue `{}`
   */
  readonly volumes?: Readonly<Record<string, VolumeOptions>>;
  /**
   * The signal that the faults `terminate` and `rolling-restart` send first.
   * @defaultValue `'SIGTERM'`
   */
  readonly stopSignal?: string;
  /**
   * The time from that signal until SIGKILL. It replaces the default `grace` of these faults.
   * @defaultValue `'10s'`
   */
  readonly stopGrace?: Duration;
  /**
   * What process 1 is. An `init` process passes signals on, and a `shell` does not. The `program` itself ignores the
   * signals for which it has no handler, unless it is written in Go.
   * @defaultValue `'init'`
   */
  readonly pid1?: 'init' | 'shell' | 'program';
  /**
   * What its entry script does before the program at each start: `[{ remove: '/data/lock' }, { run: 'prepare' }]`.
   * @defaultValue `[]`
   */
  readonly steps?: readonly StepOptions[];
  /**
   * Whether every exit code counts as 0, as for a step before `|| true`.
   * @defaultValue `false`
   */
  readonly mayFail?: boolean;
  /**
   * The value of `HOSTNAME` and of Node's `os.hostname()`.
   * @defaultValue The machine's name.
   */
  readonly hostname?: string;
}

/** A mounted folder. Without options, it is an ordinary folder of the machine's disk. */
export interface VolumeOptions {
  /** Containers that give the same name see the same files. A crash loses none of them. */
  readonly shared?: string;
  /**
   * Whether changes fail with `EROFS`.
   * @defaultValue `false`
   */
  readonly readOnly?: boolean;
  /**
   * Whether it is empty after each start of the program.
   * @defaultValue `false`
   */
  readonly tmpfs?: boolean;
}

/** A test that runs inside a container until it first succeeds. With neither `port` nor `file`, it always succeeds. */
export interface HealthCheckOptions {
  /** The port of localhost that must accept a connection. */
  readonly port?: number;
  /** The path for which that port must answer a GET request with a status below 400. */
  readonly path?: string;
  /** The absolute path of a file that must exist. */
  readonly file?: string;
  /**
   * The time before each test.
   * @defaultValue `'1s'`
   */
  readonly interval?: Duration;
  /**
   * The time after which a test has failed.
   * @defaultValue `'30s'`
   */
  readonly timeout?: Duration;
  /**
   * The container is unhealthy if a test fails this long after its start. Those that wait for it then never start.
   * @defaultValue `'90s'`
   */
  readonly within?: Duration;
  /**
   * The time that this many of the latest tests took extends `within`. Docker starts each interval when a test ends.
   * @defaultValue `0`
   */
  readonly retries?: number;
}

export type Condition = NonNullable<ContainerOptions['dependsOn']>[string];

export interface HealthCheck extends Pick<HealthCheckOptions, 'port' | 'path' | 'file'> {
  readonly interval: Micros;
  readonly timeout: Micros;
  readonly within: Micros;
  readonly retries: number;
}

/** The validated options of one machine. */
export interface Container extends Required<Pick<ContainerOptions, 'stopSignal' | 'pid1' | 'steps' | 'mayFail'>> {
  /** The key of its entry in `machines()`. */
  readonly key: string;
  readonly restart: { readonly isAlways: boolean; readonly attempts: number } | undefined;
  readonly dependsOn: readonly (readonly [machine: string, condition: Condition])[];
  readonly healthcheck: HealthCheck | undefined;
  readonly startsIn: Micros;
  readonly volumes: readonly VolumeMount[];
  readonly stopGrace: Micros;
  readonly hostname: string | undefined;
}

const CONTAINER: OptionFields<ContainerOptions> = {
  restart: true,
  dependsOn: true,
  healthcheck: true,
  startsIn: true,
  volumes: true,
  stopSignal: true,
  stopGrace: true,
  pid1: true,
  steps: true,
  mayFail: true,
  hostname: true,
};
const VOLUME: OptionFields<VolumeOptions> = { shared: true, readOnly: true, tmpfs: true };
const HEALTH_CHECK: OptionFields<HealthCheckOptions> = {
  port: true,
  path: true,
  file: true,
  interval: true,
  timeout: true,
  within: true,
  retries: true,
};

const WHERE = 'machines.options.containers';

function expect(isValid: boolean, where: string, value: unknown, expected: string): void {
  if (!isValid) throw new ConfigError(where, value, expected);
}

function entriesOf<T>(given: Readonly<Record<string, T>> | undefined, where: string): [string, T][] {
  const isObject = typeof given === 'object' && given !== null && !Array.isArray(given);
  expect(given === undefined || isObject, where, given, 'an object');
  return Object.entries(given ?? {});
}

const isPath = (path: unknown): boolean => typeof path === 'string' && path.startsWith('/');

/**
 * Returns the container of each machine that is one.
 * @throws ConfigError if an option is invalid.
 */
export function containersFrom(
  given: Readonly<Record<string, ContainerOptions>>,
  machines: ReadonlyMap<string, { readonly key: string }>,
): ReadonlyMap<string, Container> {
  const machinesOf = (key: string, where: string): string[] => {
    const found = [...machines].flatMap(([name, entry]) => (entry.key === key ? name : []));
    const keys = new Set([...machines.values()].map((entry) => entry.key));
    expect(found.length > 0, where, key, `one of ${[...keys].join(', ')}`);
    return found;
  };
  return new Map(
    entriesOf(given, WHERE).flatMap(([key, options]) => {
      const where = `${WHERE}.${key}`;
      const names = machinesOf(key, WHERE);
      const {
        stopSignal = 'SIGTERM',
        pid1 = 'init',
        steps = [],
        mayFail = false,
        hostname,
        ...rest
      }: ContainerOptions = checkOptions(options, CONTAINER, where);
      expect(Object.hasOwn(SIGNALS, stopSignal), `${where}.stopSignal`, stopSignal, "a signal, such as 'SIGINT'");
      expect(['init', 'shell', 'program'].includes(pid1), `${where}.pid1`, pid1, "'init', 'shell' or 'program'");
      expect(typeof mayFail === 'boolean', `${where}.mayFail`, mayFail, 'true or false');
      expect(hostname === undefined || typeof hostname === 'string', `${where}.hostname`, hostname, 'a string');
      const others = [...machines].filter(([name, entry]) => name === entry.key && name !== key && 'program' in entry);
      checkSteps(
        steps,
        others.map(([name]) => name),
        `${where}.steps`,
      );
      const dependsOn = entriesOf(rest.dependsOn, `${where}.dependsOn`).flatMap(([other, condition]) => {
        const isKnown = ['started', 'healthy', 'completed'].includes(condition);
        expect(isKnown, `${where}.dependsOn.${other}`, condition, "'started', 'healthy' or 'completed'");
        expect(other !== key, `${where}.dependsOn`, other, 'another machine');
        return machinesOf(other, `${where}.dependsOn`).map((name) => [name, condition] as const);
      });
      const container: Container = {
        key,
        stopSignal,
        pid1,
        steps,
        mayFail,
        hostname,
        dependsOn,
        restart: rest.restart === undefined ? undefined : restartFrom(rest.restart, `${where}.restart`),
        healthcheck: rest.healthcheck && healthCheckFrom(rest.healthcheck, `${where}.healthcheck`),
        startsIn: parseDuration(rest.startsIn ?? 0, `${where}.startsIn`),
        volumes: entriesOf(rest.volumes, `${where}.volumes`).map((one) => volumeFrom(...one, `${where}.volumes`)),
        stopGrace: parseDuration(rest.stopGrace ?? '10s', `${where}.stopGrace`),
      };
      return names.map((name) => [name, container] as const);
    }),
  );
}

function restartFrom(policy: string, where: string): Container['restart'] {
  const [whole, count] = /^(?:no|always|on-failure(?::(\d+))?)$/.exec(policy) ?? [];
  expect(whole !== undefined, where, policy, "'no', 'always', 'on-failure', or with a limit 'on-failure:3'");
  // For Docker, a limit of 0 is no limit.
  return { isAlways: policy === 'always', attempts: policy === 'no' ? 0 : Number(count) || Infinity };
}

function volumeFrom(path: string, given: VolumeOptions, where: string): VolumeMount {
  const isBelowRoot = isPath(path) && posix.resolve(path) !== '/';
  expect(isBelowRoot, where, path, "an absolute path below the root directory, such as '/data'");
  const place = `${where}.${path}`;
  const { shared, readOnly = false, tmpfs = false } = checkOptions(given, VOLUME, place);
  for (const [name, value] of Object.entries({ readOnly, tmpfs }))
    expect(typeof value === 'boolean', `${place}.${name}`, value, 'true or false');
  const isShared = typeof shared === 'string' && !tmpfs;
  expect(shared === undefined || isShared, `${place}.shared`, shared, 'a name, or no value for a tmpfs');
  return { path: posix.resolve(path), name: shared, isReadOnly: readOnly, isTemporary: tmpfs };
}

function healthCheckFrom(given: HealthCheckOptions, where: string): HealthCheck {
  const {
    interval = '1s',
    timeout = '30s',
    within = '90s',
    retries = 0,
    ...test
  } = checkOptions(given, HEALTH_CHECK, where);
  const { port, path, file } = test;
  const isPort = port !== undefined && Number.isInteger(port) && port > 0 && port < 65_536;
  expect(isPort || (port ?? path) === undefined, `${where}.port`, port, 'a port from 1 to 65535');
  expect(path === undefined || /^\/\S*$/.test(path), `${where}.path`, path, "a URL's path, such as '/health'");
  expect(file === undefined || isPath(file), `${where}.file`, file, "an absolute path, such as '/tmp/ready'");
  expect(Number.isInteger(retries) && retries >= 0, `${where}.retries`, retries, 'an integer of at least 0');
  return {
    ...test,
    retries,
    interval: parsePeriod(interval, `${where}.interval`),
    timeout: parsePeriod(timeout, `${where}.timeout`),
    within: parsePeriod(within, `${where}.within`),
  };
}
