/** Runs a command in private namespaces, without a network and with a small file system that it can fill. */
import { execFileSync } from 'node:child_process';
import { rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { makeFolder } from '../support/folders.ts';
import { succeeds } from './recording.ts';

/** All processes in the namespaces end with the command. */
const UNSHARE = ['--user', '--map-root-user', '--mount', '--net', '--pid', '--kill-child'];
const MOUNT = 'mount -t tmpfs -o size=1m tmpfs "$0" && cd "$0" && exec "$@"';

export const SMALL_DISK = {
  'user and mount namespaces': succeeds('unshare', ...UNSHARE, 'sh', '-c', MOUNT, tmpdir(), 'true'),
  'pages of 4 KiB': succeeds('sh', '-c', '[ "$(getconf PAGESIZE)" = 4096 ]'),
};

/** Returns the output of a command whose working directory is an empty tmpfs of 1 MiB. */
export function onSmallDisk(...command: string[]): string {
  const folder = makeFolder('disk');
  try {
    const options = { encoding: 'utf8', timeout: 120_000, killSignal: 'SIGKILL' } as const;
    return execFileSync('unshare', [...UNSHARE, 'sh', '-c', MOUNT, folder, ...command], options);
  } finally {
    rmdirSync(folder);
  }
}
