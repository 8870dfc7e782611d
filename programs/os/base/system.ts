/** The fixed properties of every simulated machine, so that none of the host's reaches a run. */

export const USER = { uid: 1000, gid: 1000, username: 'node', homedir: '/home/node', shell: '/bin/sh' } as const;

export const EXEC_PATH = '/usr/local/bin/node';

/**
 * A Go program has its project at this path. The length of a path affects a program's allocations, and thereby its
 * scheduling, so the host's path would make a run depend on the project's location.
 */
export const GO_MOUNT = '/app';

/** Returns the variables that every container has. Programs use them without checking that they exist. */
export const defaultEnvOf = (hostname: string): Readonly<Record<string, string>> => ({
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  HOSTNAME: hostname,
  HOME: USER.homedir,
});

/** Paths keep the host's syntax, so a program has to know if that is the syntax of Windows. */
export const PLATFORM = process.platform === 'win32' ? 'win32' : 'linux';

export const KERNEL = { type: 'Linux', version: '#1 SMP', release: '6.1.0', machine: 'x86_64' } as const;

/** Memory sizes in bytes. */
export const MEMORY = {
  total: 2_000_000_000,
  free: 1_000_000_000,
  rss: 50_000_000,
  heapLimit: 1_000_000_000,
  heapTotal: 30_000_000,
  heapUsed: 20_000_000,
  external: 1_000_000,
} as const;
