/** The clocks of a process. They are the machine's clocks, extended to nanoseconds. */
import { ERRNO } from './abi.ts';
import type { Call } from './descriptor.ts';
import type { Memory } from './memory.ts';
import type { MachineServices } from '../os/base/machine-services.ts';

const REALTIME = 0;
/** The clocks of the process's and the thread's processor time follow the monotonic one. */
const LAST_CLOCK = 3;
/** The monotonic clock starts at this many microseconds, because Go rejects a reading of 0. */
const ORIGIN = 1_000_000;

/** The shortest sleep on Linux, in microseconds: Go's poller waits for whole milliseconds, and timers have some slack. */
const SHORTEST_SLEEP = { go: 1_000, other: 50 } as const;

export class Clock {
  /** The machine's monotonic clock in microseconds. It does not advance while the program runs. */
  now = 0;
  private wall = 0;
  /** Programs derive identifiers and seeds from the time. Therefore each reading adds a nanosecond to the last one. */
  private nanos: number;
  /** Machines that boot at the same instant read different times. */
  private readonly phase: number;
  private readonly shortestSleep: number;
  private readonly machine: MachineServices;

  constructor(machine: MachineServices, isGo: boolean) {
    this.shortestSleep = SHORTEST_SLEEP[isGo ? 'go' : 'other'];
    this.machine = machine;
    const [high = 0, low = 0] = machine.address.split('.').slice(2).map(Number);
    this.nanos = this.phase = ((high * 256 + low) * 193) % 500;
  }

  /** Called before the program runs. */
  update(): void {
    const now = Math.floor(this.machine.monotonic());
    this.nanos = Math.max(this.phase, this.nanos - (now - this.now) * 1_000);
    this.now = now;
    this.wall = Math.floor(this.machine.wall());
  }

  /** Returns the time on the machine's monotonic clock at which a timeout in nanoseconds has expired. */
  dueOf(id: number, timeout: number, isAbsolute: boolean): number {
    if (timeout === 0) return this.now;
    const delay = isAbsolute
      ? Math.ceil(timeout / 1_000) - this.microsOf(id)
      : Math.ceil((this.nanos - this.phase + timeout) / 1_000);
    return delay <= 0 ? this.now : this.now + Math.max(delay, this.shortestSleep);
  }

  calls(memory: Memory): Readonly<Record<string, Call>> {
    return {
      clock_res_get: (id: number, result: number) => (isClock(id) ? memory.setU64(result, 1) : ERRNO.EINVAL),
      clock_time_get: (id: number, _precision: bigint, result: number) =>
        isClock(id) ? memory.setTime(result, this.microsOf(id), ++this.nanos) : ERRNO.EINVAL,
    };
  }

  private microsOf(id: number): number {
    return id === REALTIME ? this.wall : this.now + ORIGIN;
  }
}

export const isClock = (id: number): boolean => id >= 0 && id <= LAST_CLOCK;
