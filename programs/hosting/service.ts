/** The interface between `machines()` and a service, such as `redis()`, which consists of one or more machines. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { NodeOptions, Replicated, Verdict } from '../../sim/index.ts';
import type { ReadableDatabase } from '../clients/load/databases.ts';
import type { ServiceState } from '../clients/load/service-state.ts';
import type { ProgramProtocol, ProgramState } from '../os/machine/state.ts';
import type { ServiceHost } from './host.ts';

/** The clock, disk, zone and other settings of a service's machines. */
export type ServiceNodeOptions = Omit<NodeOptions<ProgramState, ProgramProtocol>, 'actor'>;

/** A service for `machines()`, such as `redis()`. `H` is the handle through which checks read its state. */
export interface Service<H extends object = object> {
  /** The product, such as `redis`. */
  readonly product: string;
  /** Called once per run, so all state of a run belongs in the result. */
  readonly deploy: (place: ServicePlace) => Deployment<H>;
  /**
   * Returns the options and versions on which the state after a set-up step depends, as JSON data.
   * @internal
   */
  readonly inputs?: (place: Pick<ServicePlace, 'name' | 'folder'>) => unknown;
  /**
   * Adds SQL files to the saved state of a database. `where` is their option, for error messages.
   * @internal
   */
  readonly afterSql?: (
    place: Pick<ServicePlace, 'folder' | 'epoch' | 'saved'>,
    paths: readonly string[],
    where: string,
    database?: string,
  ) => SqlResult;
}

export interface SqlResult {
  readonly saved: unknown;
  readonly uses: readonly (readonly [file: string, digest: string])[];
}

export interface ServicePlace {
  /** The service's key in `machines()`. */
  readonly name: string;
  /** The folder to which the paths in its options are relative. */
  readonly folder: string;
  /** The wall-clock time at which the run starts, in microseconds since 1970. */
  readonly epoch: number;
  /** Whether the run is a set-up step, after which `save` is called. */
  readonly isSetup?: boolean;
  /** The result of `save` after the last set-up step. Runs share it, so it must not be changed. */
  readonly saved?: unknown;
  /** The environment variables of each program. */
  readonly environments?: readonly Readonly<Record<string, unknown>>[];
  /** Returns the time of the run in microseconds. */
  now(): number;
  /** Whether one of the service's machines is up and its process is running. */
  isRunning(machine: string): boolean;
  /** Whether it also passes a health check: it is neither paused nor cut off from most of the other machines. */
  isResponsive(machine: string): boolean;
}

export interface Deployment<H extends object> {
  /** The machines by name. One of them has the service's own name. */
  readonly machines: Readonly<Record<string, ServiceMachine>>;
  /** Additional DNS names, with the machines that they stand for. */
  readonly names?: Readonly<Record<string, string | readonly string[]>>;
  /** A plain object of functions. They run outside any machine, and must not change the course of the run. */
  readonly handle: H;
  /**
   * Returns the SQL databases that load generators can read at present.
   * @internal
   */
  readonly databases?: () => readonly ReadableDatabase[];
  /**
   * The data that experiments save, restore and compare.
   * @internal
   */
  readonly states?: readonly ServiceState[];
  /** Returns the state after a set-up step, as data that `structuredClone` can copy. */
  save?(): unknown;
}

export interface ServiceMachine {
  /** Starts the server, at the first boot and again after each crash or kill. It must listen before it returns. */
  readonly start: (host: ServiceHost) => void;
  /** The part of the service that the machine belongs to, such as `sentinel`. Reports show each part as a component. */
  readonly part?: string | undefined;
  /** Returns the machine whose address DNS gives in place of this one's, such as the primary after a failover. */
  readonly successor?: (() => string) | undefined;
  /** Returns the microseconds for which a client may cache that address. */
  readonly ttl?: (() => number) | undefined;
  /**
   * Lets a `failover` fault find the service's primary.
   * @internal
   */
  readonly replicated?: Replicated | undefined;
  /** Called when the run ends. Returns the likely mistakes in the service's options. */
  readonly warnings?: () => readonly Warning[];
  /** Called when the run ends. Evaluates the checks that the service's options ask for. */
  readonly verdicts?: () => readonly Verdict[];
  readonly node?: ServiceNodeOptions | undefined;
}

export const isService = (given: unknown): given is Service =>
  typeof (given as Partial<Service> | undefined)?.deploy === 'function';
