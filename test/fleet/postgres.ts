/** A temporary PostgreSQL server on loopback, for the tests that run against both brokers. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { freePort } from '../../bench/fleet/redis.ts';
import { makeFolder } from '../support/folders.ts';

export interface BrokerServer {
  readonly env: Readonly<Record<string, string>>;
  kill(): Promise<void>;
}

/** The path of `initdb`, or its bare name if it is not on the search path. */
export const INITDB: string =
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'initdb'))
    .find((path) => existsSync(path)) ?? 'initdb';

/** PostgreSQL does not run as root. */
const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

export async function startPostgres(): Promise<BrokerServer> {
  const folder = makeFolder('postgres');
  chmodSync(folder, 0o777);
  const options = { ...USER, cwd: folder };
  execFileSync(
    'initdb',
    ['-D', 'data', '-U', 'fleet', '--auth=trust', '--no-sync', '--locale=C', '-E', 'UTF8'],
    options,
  );
  const port = await freePort();
  const server = spawn('postgres', ['-D', 'data', '-h', '127.0.0.1', '-p', String(port), '-k', '', '-F'], options);
  let log = '';
  await new Promise<void>((ready, fail) => {
    server.stderr.on('data', (part) => {
      log += String(part);
      if (log.includes('ready to accept connections')) ready();
    });
    server.on('error', fail);
    server.on('exit', () => fail(new Error(`postgres has exited: ${log}`)));
  });
  return {
    env: { ORRERY_FLEET_URL: `postgres://fleet@127.0.0.1:${port}/postgres` },
    async kill() {
      const exited = once(server, 'exit');
      server.kill('SIGQUIT');
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
