/** What every runtime can use of its machine. */
import type { MachineObserver } from './observer.ts';
import type { PoolTiming } from './pool-timing.ts';
import type { Recorder } from './recorder.ts';
import type { Settings } from './settings.ts';

/** A simulated machine. It lasts from one boot to the next crash. */
export interface MachineServices {
  /** The host name. */
  readonly name: string;
  readonly address: string;
  /** Identifies the run. State that machines share, such as a test certificate authority, is keyed by it. */
  readonly run: object;
  readonly settings: Settings;
  readonly recorder: Recorder;
  readonly observer?: MachineObserver | undefined;
  readonly poolTiming: PoolTiming;
  /** The clocks in microseconds: `monotonic` since boot, and `wall` since 1970. */
  monotonic(): number;
  wall(): number;
  /** Returns a random number in [0, 1). */
  random(): number;
  /** Runs an outgoing action, or defers it while the process is blocked. A crash discards deferred actions. */
  out(act: () => void): void;
  /** Whether the program of a machine of this run is WebAssembly, such as a Go program. */
  runsWebAssembly(machine: string): boolean;
  /** Records the version or digest of something that the run depends on. */
  uses(name: string, version: string): void;
  /** Records the rejection of an addon or a child process, whose error the program may catch. */
  refused(message: string): void;
  /** Records that an addon is not built. It only becomes a warning, because many packages probe for one. */
  lacksAddon(message: string): void;
  /** Records a warning that a package runs on a built-in substitute. */
  substituted(message: string): void;
  /** Records a response of the program's HTTP or gRPC server. A status from 400 is no success. */
  responded(isSuccess: boolean): void;
  /** Registers a function that frees a host resource when the run ends, even if it ends with an error. */
  onRunEnd(release: () => void): void;
}
