/** The presets `mariadb` and `postgres` against the real servers, which listen only on loopback or on a Unix socket. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { appendFileSync, chownSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { findBinaries } from '../../services/postgres/cluster/binaries.ts';
import { s } from '../../sim/index.ts';
import { realTest } from '../support/real-test.ts';
import { requestsBetween, runDesign } from '../support/run-design.ts';

const idOfNobody = (flag) => Number(execFileSync('id', [flag, 'nobody']));
const owner = process.getuid() === 0 ? { uid: idOfNobody('-u'), gid: idOfNobody('-g') } : undefined;
const isInstalled = (program) => spawnSync(program, ['--version']).status === 0;

function newFolder() {
  const folder = mkdtempSync('/tmp/orrery-sql-');
  if (owner) chownSync(folder, owner.uid, owner.gid);
  return folder;
}

const modelOf = (name, product = 'mariadb') =>
  runDesign(readFileSync(`test/fixtures/designs/production/${name}.yaml`, 'utf8').replace('mysql', product));

async function until(isMet) {
  for (let attempt = 0; !isMet(); attempt++) {
    if (attempt === 300) throw new Error(`never met: ${isMet}`);
    await sleep(100);
  }
}

function secondsOf(work) {
  const start = performance.now();
  work();
  return (performance.now() - start) / 1000;
}

async function freePort() {
  const server = createServer();
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

async function startMariadb(folder, id, servers) {
  const data = join(folder, `data-${id}`);
  const socket = `--socket=${data}.sock`;
  const options = { ...owner, cwd: folder, stdio: 'ignore' };
  const common = ['--no-defaults', `--datadir=${data}`, '--innodb-log-file-size=8M'];
  execFileSync('mariadb-install-db', [...common, '--auth-root-authentication-method=normal'], options);
  const port = await freePort();
  const network = ['--bind-address=127.0.0.1', `--port=${port}`, socket, `--pid-file=${data}.pid`];
  const replication = [`--server-id=${id}`, '--log-bin=binlog', '--rpl-semi-sync-slave-enabled'];
  const server = spawn('mariadbd', [...common, ...network, ...replication], options);
  servers.push(server);
  const client = (text) =>
    spawnSync('mariadb', ['--no-defaults', socket, '-uroot', '-Nse', text], { encoding: 'utf8' });
  await until(() => client('select 1').status === 0);
  function sql(text) {
    const { status, stdout, stderr } = client(text);
    if (status !== 0) throw new Error(stderr);
    return stdout.trim();
  }
  return { server, port, sql };
}

const MARIADB = { MariaDB: isInstalled('mariadbd') && isInstalled('mariadb') };

realTest('a semi-synchronous commit of MariaDB waits for 10 s, and a failover then loses it', MARIADB, async () => {
  const folder = newFolder();
  const servers = [];
  try {
    const primary = await startMariadb(folder, 1, servers);
    const replica = await startMariadb(folder, 2, servers);
    primary.sql('set global rpl_semi_sync_master_enabled = on');
    replica.sql(
      `change master to master_host='127.0.0.1', master_port=${primary.port}, master_user='root'; start slave`,
    );
    await until(() => primary.sql("show status like 'Rpl_semi_sync_master_clients'").endsWith('1'));
    primary.sql('create table test.t (n int); insert into test.t values (1)');
    const stored = "select count(*) from information_schema.tables where table_name = 't'";
    await until(() => replica.sql(stored) === '1' && replica.sql('select count(*) from test.t') === '1');
    // A stopped process would still receive the commits in its socket, so the replica disconnects instead.
    replica.sql('stop slave io_thread');
    const first = secondsOf(() => primary.sql('insert into test.t values (2)'));
    const second = secondsOf(() => primary.sql('insert into test.t values (3)'));
    primary.server.kill('SIGKILL');

    const waits = requestsBetween(modelOf('mysql-semi-sync-wait'), 0, 22).map((one) => one.completedAt - one.invokedAt);
    expect(Math.abs(first - Math.max(...waits) / s(1))).toBeLessThan(1);
    expect(Math.max(second, waits.at(-1) / s(1))).toBeLessThan(2);
    expect([replica.sql('select count(*) from test.t'), modelOf('mysql-semi-sync-loss').status]).toEqual([
      '1',
      'violated',
    ]);
  } finally {
    for (const server of servers) server.kill('SIGKILL');
    await until(() => servers.every(({ exitCode, signalCode }) => exitCode !== null || signalCode !== null));
    rmSync(folder, { recursive: true });
  }
});

const binaries = findBinaries();

realTest(
  'a synchronous commit of PostgreSQL blocks until its standby is back',
  { PostgreSQL: binaries !== undefined },
  async () => {
    const folder = newFolder();
    const options = { ...owner, cwd: folder, stdio: 'pipe', encoding: 'utf8', env: { LC_ALL: 'C' } };
    const run = (program, ...args) => execFileSync(join(binaries, program), args, options);
    const primary = join(folder, 'primary');
    const standby = join(folder, 'standby');
    const psql = (text) => ['-h', primary, '-U', 'postgres', '-XAtc', text];
    const sql = (text) => run('psql', ...psql(text)).trim();
    const configure = (data, lines) => appendFileSync(join(data, 'postgresql.conf'), `${lines}\n`);
    const start = (data) => {
      configure(data, `listen_addresses = ''\nunix_socket_directories = '${data}'\nfsync = off`);
      run('pg_ctl', 'start', '-D', data, '-l', `${data}.log`);
    };
    try {
      run('initdb', '-D', primary, '-U', 'postgres', '-A', 'trust', '--no-sync');
      configure(primary, "synchronous_standby_names = '*'");
      start(primary);
      run('pg_basebackup', '-D', standby, '-h', primary, '-U', 'postgres', '-R', '-c', 'fast', '--no-sync');
      rmSync(join(standby, '.s.PGSQL.5432.lock'), { force: true });
      start(standby);
      sql('create table t (n int)');
      run('pg_ctl', 'stop', '-D', standby, '-m', 'immediate');
      const commit = spawn(join(binaries, 'psql'), psql('insert into t values (1)'), options);
      await sleep(12_000);
      expect([commit.exitCode, sql("select count(*) from pg_stat_activity where wait_event = 'SyncRep'")]).toEqual([
        null,
        '1',
      ]);
      start(standby);
      await until(() => commit.exitCode === 0);

      const model = modelOf('postgres-sync-standby');
      const outcomes = (from, to) => [
        ...new Set(requestsBetween(model, from, to).map(({ outcome }) => outcome === 'ok')),
      ];
      expect([outcomes(6, 18), outcomes(21, 23)]).toEqual([[false], [true]]);
    } finally {
      for (const data of [standby, primary])
        spawnSync(join(binaries, 'pg_ctl'), ['stop', '-D', data, '-m', 'immediate'], options);
      rmSync(folder, { recursive: true });
    }
  },
);
