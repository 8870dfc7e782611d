import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, chownSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findBinaries, versionIn } from '../../services/postgres/cluster/binaries.ts';
import { expectRecorded, parseObservations, realTest } from './recording.ts';

const binaries = findBinaries();
const idOfNobody = (flag) => Number(execFileSync('id', [flag, 'nobody']));

realTest('a streaming standby of PostgreSQL matches its recording', { PostgreSQL: binaries !== undefined }, () => {
  const folder = mkdtempSync('/tmp/orrery-standby-');
  const owner = process.getuid() === 0 ? { uid: idOfNobody('-u'), gid: idOfNobody('-g') } : undefined;
  if (owner) chownSync(folder, owner.uid, owner.gid);
  const options = { ...owner, cwd: folder, stdio: 'pipe', env: { LC_ALL: 'C' } };
  const run = (program, ...args) => execFileSync(join(binaries, program), args, options);
  const primary = join(folder, 'primary');
  const standby = join(folder, 'standby');
  const start = (data) => {
    appendFileSync(
      join(data, 'postgresql.conf'),
      `listen_addresses = ''\nunix_socket_directories = '${data}'\nfsync = off\n`,
    );
    run('pg_ctl', 'start', '-D', data, '-l', `${data}.log`);
  };
  try {
    run('initdb', '-D', primary, '-U', 'postgres', '-A', 'trust', '--no-sync');
    start(primary);
    run('pg_basebackup', '-D', standby, '-h', primary, '-U', 'postgres', '-R', '-c', 'fast', '--no-sync');
    rmSync(join(standby, '.s.PGSQL.5432.lock'), { force: true });
    start(standby);
    const probe = ['test/services/failover/probe.cjs', primary, standby, '0'];
    const output = execFileSync(process.execPath, probe, { encoding: 'utf8', timeout: 60_000 });
    expectRecorded('postgres-standby', `PostgreSQL ${versionIn(binaries)}`, parseObservations(output));
  } finally {
    for (const data of [standby, primary])
      spawnSync(join(binaries, 'pg_ctl'), ['stop', '-D', data, '-m', 'immediate'], options);
    rmSync(folder, { recursive: true });
  }
});
