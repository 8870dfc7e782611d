import { once } from 'node:events';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { findBinaries, versionIn } from '../../services/postgres/cluster/binaries.ts';
import { ACCOUNT, SETTINGS } from './postgres-scenarios.ts';
import { expectRecorded, parseObservations, realTest } from './recording.ts';
import { ADDRESSES, canCreateHosts, TwoHosts } from './two-hosts.ts';

const binaries = findBinaries();
const needs = { PostgreSQL: binaries !== undefined, 'network namespaces': canCreateHosts() };
const AS_USER = process.getuid?.() === 0 ? 'setpriv --reuid=nobody --clear-groups' : 'unshare --map-user=nobody';
const env = { ...ACCOUNT, AS_USER, PGHOST: ADDRESSES.server, PATH: `${binaries}:${process.env.PATH}` };
const options = { env, stdio: ['pipe', 'pipe', 'inherit'] };
const flags = Object.entries({ ...SETTINGS, listen_addresses: ADDRESSES.server, autovacuum: 'off' }).map(
  ([name, value]) => `-c ${name}=${value}`,
);

async function observe(name: string): Promise<string[]> {
  const hosts = await TwoHosts.start();
  const folder = mkdtempSync('/tmp/real-postgres-');
  const server = hosts.spawn(
    'server',
    'unshare',
    ['--mount', 'sh', 'test/real/postgres-server.sh', folder, flags.join(' ')],
    options,
  );
  const exited = once(server, 'exit');
  const start = (host, probe) =>
    hosts.spawn(host, process.execPath, ['test/real/probes/postgres.mjs', probe], { ...options, timeout: 120_000 });
  try {
    await Promise.race([once(server.stdout, 'data'), exited]);
    if (name === 'vanished') start('client', 'holder');
    const lines: string[] = [];
    for await (const line of createInterface({
      input: start(name === 'vanished' ? 'server' : 'client', name).stdout,
    })) {
      if (line === '> vanish') await hosts.setLoss(1);
      else if (line.startsWith('> ')) server.stdin.write(`${line.slice(2)}\n`);
      else lines.push(line);
    }
    return lines;
  } finally {
    server.stdin.end();
    await exited;
    await hosts.close();
    rmdirSync(folder);
  }
}

for (const name of ['sessions', 'restarts', 'disk', 'vanished'])
  realTest(`PostgreSQL matches the recording of the probe "${name}"`, needs, async () =>
    expectRecorded(`postgres-${name}`, `PostgreSQL ${versionIn(binaries)}`, parseObservations(await observe(name))),
  );
