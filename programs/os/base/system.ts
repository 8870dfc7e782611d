/** The fixed properties of every simulated machine, so that none of the host's reaches a run. */

export const USER = { uid: 1000, gid: 1000, username: 'node', homedir: '/home/node', shell: '/bin/sh' } as const;

export const EXEC_PATH = '/usr/local/bin/node';

/** A program has its project at this path, so that a run does not depend on the project's location. */
export const APP = '/app';

/** The program owns these directories, so it can create `/data` or `/var/lib/app`. */
const OWN = '/ /etc /home /home/node /mnt /opt /root /run /srv /usr /var /var/cache /var/lib /var/log /var/run';
export const TEMPORARY_FOLDERS = '/tmp /var/tmp /dev/shm';
export const SYSTEM_FOLDERS: readonly string[] = `${OWN} /dev /usr/local /usr/local/bin ${TEMPORARY_FOLDERS}`.split(
  ' ',
);

/** Returns the variables that every container has. Programs use them without checking that they exist. */
export const defaultEnvOf = (hostname: string): Readonly<Record<string, string>> => ({
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  HOSTNAME: hostname,
  HOME: USER.homedir,
});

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
