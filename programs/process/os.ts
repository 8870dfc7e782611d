/** A machine's `node:os` and `performance`. */
import * as hostOs from 'node:os';
import { performance as hostPerformance } from 'node:perf_hooks';

export interface OsOf {
  readonly name: string;
  readonly address: string;
  /** Returns the microseconds since the machine booted. */
  readonly monotonic: () => number;
}

const TOTAL_MEMORY = 2_000_000_000;

export const makeOs = ({ name, address, monotonic }: OsOf): Readonly<Record<string, unknown>> => ({
  ...hostOs,
  hostname: () => name,
  networkInterfaces: () => ({
    eth0: [
      {
        address,
        family: 'IPv4',
        internal: false,
        netmask: '255.0.0.0',
        mac: '02:00:00:00:00:01',
        cidr: `${address}/8`,
      },
    ],
  }),
  cpus: () => [{ model: 'simulated', speed: 1_000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
  availableParallelism: () => 1,
  loadavg: () => [0, 0, 0],
  freemem: () => TOTAL_MEMORY / 2,
  totalmem: () => TOTAL_MEMORY,
  uptime: () => monotonic() / 1e6,
  homedir: () => '/root',
  tmpdir: () => '/tmp',
  userInfo: () => ({ uid: 1000, gid: 1000, username: 'node', homedir: '/root', shell: '/bin/sh' }),
});

interface Entry {
  readonly name: string;
  readonly entryType: 'mark' | 'measure';
  readonly startTime: number;
  readonly duration: number;
  readonly detail: null;
}

/** `now` returns the milliseconds since boot, and `origin` is the boot time in milliseconds since 1970. */
export function makePerformance(now: () => number, origin: number): object {
  let entries: readonly Entry[] = [];
  const add = (entry: Omit<Entry, 'detail'>): Entry => {
    const whole = { ...entry, detail: null };
    entries = [...entries, whole];
    return whole;
  };
  const at = (mark: string | undefined, otherwise: number): number =>
    entries.findLast(({ name }) => name === mark)?.startTime ?? otherwise;
  const clear = (type: Entry['entryType']) => (name?: string) => {
    entries = entries.filter((entry) => entry.entryType !== type || (name !== undefined && entry.name !== name));
  };
  return {
    now,
    timeOrigin: origin,
    mark: (name: string) => add({ name, entryType: 'mark', startTime: now(), duration: 0 }),
    measure(name: string, from?: string, to?: string) {
      const startTime = at(from, 0);
      return add({ name, entryType: 'measure', startTime, duration: at(to, now()) - startTime });
    },
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    getEntries: () => entries,
    getEntriesByName: (wanted: string) => entries.filter(({ name }) => name === wanted),
    getEntriesByType: (wanted: string) => entries.filter(({ entryType }) => entryType === wanted),
    markResourceTiming: () => undefined,
    clearResourceTimings: () => undefined,
    setResourceTimingBufferSize: () => undefined,
    eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }),
    timerify: (work: unknown) => work,
    toJSON: () => ({ timeOrigin: origin }),
    nodeTiming: { name: 'node', entryType: 'node', startTime: 0, duration: 0 },
    addEventListener: () => undefined,
    removeEventListener: () => undefined,
    constructor: hostPerformance.constructor,
  };
}
