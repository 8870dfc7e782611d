/** The options of `machines()` that apply to all its machines. */
import { checkOptions, ConfigError, type Duration, type OptionFields } from '../sim/index.ts';
import { idleTimeoutsFrom, namesFrom, type DnsNameOptions, type KnownMachines } from './os/network/options.ts';
import type { DefaultChecksOptions } from './checks/options.ts';
import type { ContainerOptions } from './containers/options.ts';
import { parseIsoDate } from './os/base/iso-date.ts';
import type { Settings } from './os/base/settings.ts';
import type { SetupOptions, SqlSetupOptions } from './setup/options.ts';

export interface MachinesOptions {
  /**
   * The date and time at which the run starts, in ISO 8601 format. Without an offset it is UTC. With `setup`, the
   * first step starts then, and the run follows the last one.
   * @defaultValue `'2030-01-01'`
   */
  readonly startDate?: string;
  /**
   * Additional DNS names. Each stands for one machine, such as `{ 'db.internal': 'db' }`, for several, such as
   * `{ api: ['a', 'b'] }`, or for machines that change during the run. It takes precedence over a machine's own name.
   * The name of a program with `instances` stands for all of them.
   * @defaultValue `{}`
   */
  readonly names?: Readonly<Record<string, string | readonly string[] | DnsNameOptions>>;
  /**
   * The time after which a middlebox, such as a NAT gateway, silently drops an idle TCP connection. Any segment keeps
   * the connection alive, including a keep-alive probe. An object such as `{ db: '350s' }` affects only the connections
   * of those machines, or of all instances of those programs.
   * @defaultValue Idle connections are never dropped.
   */
  readonly idleTimeout?: Duration | Readonly<Record<string, Duration>>;
  /**
   * The programs and services that are Docker containers, with their settings: `{ api: { restart: 'on-failure' }, db: {} }`.
   * While a container has no process, other containers cannot resolve its name.
   * @defaultValue `{}`
   */
  readonly containers?: Readonly<Record<string, ContainerOptions>>;
  /**
   * Programs that prepare the services, such as `{ command: 'npm run migrate', env }`. They run once, in order and without
   * faults. Every run starts with the state that they leave in the services, which is cached until their inputs change.
   * @defaultValue `[]`
   */
  readonly setup?: SetupOptions | readonly (SetupOptions | SqlSetupOptions)[];
  /**
   * The checks for crashes, hangs, leaks, lost progress, server errors and races. `false` turns all of them off, and an
   * object such as `{ leaks: false }` only some.
   * @defaultValue `true`
   */
  readonly defaultChecks?: boolean | DefaultChecksOptions;
}

const OPTIONS: OptionFields<MachinesOptions> = {
  startDate: true,
  names: true,
  idleTimeout: true,
  containers: true,
  setup: true,
  defaultChecks: true,
};

/** @throws ConfigError if an option is invalid. */
export const epochFrom = (given: MachinesOptions): number =>
  epochOf(checkOptions(given, OPTIONS, 'machines.options').startDate ?? '2030-01-01');

/**
 * `builtIn` are the DNS names of services and instances.
 * @throws ConfigError if an option is invalid.
 */
export function settingsFrom(
  given: MachinesOptions,
  machines: KnownMachines,
  builtIn: Readonly<Record<string, string | readonly string[]>>,
  epoch: number = epochFrom(given),
): Settings {
  const { names = {}, idleTimeout } = given;
  return {
    epoch,
    names: new Map([
      ...namesFrom(builtIn, 'machines', machines),
      ...namesFrom(names, 'machines.options.names', machines),
    ]),
    idleTimeouts: idleTimeoutsFrom(idleTimeout, 'machines.options.idleTimeout', machines),
  };
}

function epochOf(text: string): number {
  const ms = parseIsoDate(text);
  // Microseconds stay exact only until 2255.
  if (ms >= 0 && ms < Date.UTC(2200, 0)) return ms * 1_000;
  throw new ConfigError('machines.options.startDate', text, "a date from 1970 to 2199, such as '2025-06-01T12:00:00Z'");
}
