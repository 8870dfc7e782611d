import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const run = (name, options) => simulate('test/services/postgres', `scenarios.ts#${name}`, { record: true, ...options });
const TIMEOUT = 300_000;

withServer(
  'timeouts, signals, COPY and notifications take virtual time, the same in every run @slow',
  async () => {
    const { lines, verdicts, digest } = await run('tour');
    const shown = lines('app')
      .filter((line) => line.startsWith('["'))
      .map((line) => JSON.parse(line));
    expect(shown).toEqual([
      ['password', '28P01', 0],
      ['ssl', 5432, 0],
      ['set local', '55P03', 200],
      ['set_config', '55P03', 100],
      ['function', '55P03', 50],
      ['do', '55P03', 150],
      ['alter role', '55P03', 300],
      ['start-up', '57014', 250],
      ['each statement', 2, 400],
      ['show', [{ statement_timeout: '250ms' }], 0],
      ['invalid', '22023', 0],
      ['idle', '25P03', 0],
      ['skip locked', 2, 0],
      ['deadlock', [1, '40P01'], 1000],
      ['blockers', true, 0],
      ['pg_cancel_backend', '57014', 0],
      ['cancel request', '57014', 100],
      ['pg_terminate_backend', '57P01', 0],
      ['lock upgrade', true, 0],
      ['copy in', 3, 0],
      ['bad copy', '22P02', 0],
      ['copy out', '7\n7\n8\n', 0],
      ['portal', 5, 0],
      ['position', '44', 0],
      ['notify', ['hello', true], 0],
      ['listen in a function', 'jobs', 0],
      ['now', true, 0],
      ['too many', '53300', 0],
    ]);
    expect(verdicts[0]).toMatchObject({
      status: 'violated',
      witness: { facts: { rows: [{ order_id: 7, count: 2 }] } },
    });
    expect(JSON.parse(verdicts[1].message)).toEqual([
      {
        a: 4,
        b: '9007199254740993n',
        c: 1.5,
        d: ['x"y', null],
        e: { n: 1 },
        opened: '2030-01-01T00:00:00.000Z',
        f: null,
        g: true,
      },
    ]);
    expect((await run('tour')).digest).toBe(digest);
  },
  TIMEOUT,
);

const ACKNOWLEDGED = 'acknowledged after 200 ms';

for (const [title, fault, output, count] of [
  ['the handle does not see an open transaction', undefined, [ACKNOWLEDGED], 1],
  ['a crash can lose the acknowledgement of a commit', { kind: 'crash', at: '300ms', for: '1s' }, [], 1],
  ['the handle reads what a crashed server would recover', { kind: 'crash', at: '2s' }, [ACKNOWLEDGED], 1],
  ['a wiped disk loses the data', { kind: 'wipe', at: '2s', for: '1s' }, [ACKNOWLEDGED], 0],
  ['SIGTERM is a fast shutdown', { kind: 'terminate', at: '2s', for: '1s' }, [ACKNOWLEDGED, '57P01'], 1],
  [
    'a failed fsync drops the connections',
    { kind: 'fsync-fail', at: '250ms', for: '1s' },
    ['closed', 'not acknowledged'],
    1,
  ],
])
  withServer(
    title,
    async () => {
      const { lines, verdicts } = await run('writer', { faults: fault ? [{ ...fault, node: 'db' }] : [] });
      expect(lines('app')).toEqual(output);
      expect(verdicts).toMatchObject([
        { status: count > 0 ? 'held' : 'undecided' },
        { message: `[{"count":${count}}]` },
      ]);
    },
    TIMEOUT,
  );

withServer(
  'two servers have separate data, and a nested run changes neither @slow',
  async () => {
    expect((await run('two')).verdicts[0].message).toBe('[0,1]');
    expect((await run('nested')).verdicts[0].message).toBe('[1]');
  },
  TIMEOUT,
);

withServer(
  'a load generator reads the committed data of a running server, and the run stays the same @slow',
  async () => {
    const options = { faults: [{ kind: 'crash', node: 'db', at: '2s', for: '2s' }] };
    const { verdicts, digest } = await run('reader', options);
    expect(JSON.parse(verdicts[0].message)).toEqual([[['db', 'postgres', [{ id: 1 }], null]], []]);
    expect((await run('noReader', options)).digest).toBe(digest);
  },
  TIMEOUT,
);

withServer(
  'mistakes in SQL name their place @slow',
  async () => {
    await expect(run('mistake')).rejects.toThrow(/db\.query.*syntax error at or near "from"/);
    await expect(run('broken')).rejects.toThrow(/broken\.sql:5.*"txet" does not exist/);
  },
  TIMEOUT,
);

withServer(
  'a missing table is no mistake if a fault has kept the application from creating it @slow',
  async () => {
    const { verdicts } = await run('uncreated', { faults: [{ kind: 'crash', node: 'app', at: '0s' }] });
    expect(verdicts).toMatchObject([{ status: 'undecided', message: expect.stringContaining('"jobs"') }]);
    await expect(run('uncreated')).rejects.toThrow(/"jobs" does not exist/);
  },
  TIMEOUT,
);

withServer(
  'an engine that cannot start leaves the checks undecided',
  async () => {
    const { verdicts } = await run('unusable');
    expect(verdicts).toMatchObject([{ status: 'undecided' }, { gap: expect.stringContaining('initdb failed') }]);
  },
  TIMEOUT,
);

withServer(
  'lock waits and deadlocks repeat exactly, across a crash @slow',
  async () => {
    const options = { duration: '10s', faults: [{ kind: 'crash', node: 'db', at: '700ms', for: '200ms' }] };
    const { digest, verdicts, lines } = await run('contention', options);
    expect(verdicts).toMatchObject([{ status: 'held' }]);
    expect(lines().join()).toContain('waits for ShareLock on transaction');
    expect((await run('contention', options)).digest).toBe(digest);
  },
  TIMEOUT,
);

withServer(
  'SIGKILL leaves no files and no processes, not even a stopped backend @slow',
  async () => {
    const folder = mkdtempSync('/tmp/abandoned-');
    chmodSync(folder, 0o1777);
    const args = ['--import', './test/runner/typescript.mjs', 'test/services/postgres/abandon.ts'];
    const child = spawn(process.execPath, args, {
      env: { ...process.env, TMPDIR: folder },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    expect(String(await once(child.stdout, 'data'))).toBe('blocked\n');
    const data = `${folder}/${readdirSync(folder)[0]}/data`;
    const pids = ['postmaster.pid', 'orrery_pids'].map((file) => readFileSync(`${data}/${file}`, 'utf8'));
    child.kill('SIGKILL');
    while (readdirSync(folder).length > 0) await sleep(50);
    rmdirSync(folder);
    for (const line of [pids[0], ...pids[1].trim().split('\n')])
      expect(() => process.kill(parseInt(line), 0)).toThrow(/ESRCH/);
  },
  TIMEOUT,
);

withServer(
  "settings and errors do not show the cluster's folder on the host @slow",
  async () => expect((await run('settings')).lines('app')).toEqual(Array(6).fill('false true')),
  TIMEOUT,
);

withServer(
  'a computation is a gap only if it outlasts its timeout @slow',
  async () => {
    expect((await run('overTimeout')).verdicts).toMatchObject([{ gap: expect.stringContaining('statement_timeout') }]);
    expect((await run('withinTimeout')).verdicts).toEqual([]);
  },
  TIMEOUT,
);

withServer(
  'a full disk rejects inserts with PGlite too @slow @long',
  async () => {
    const faults = [{ kind: 'disk-full', node: 'db', at: '80ms', for: '200ms' }];
    expect((await run('growingEmbedded', { faults })).lines('app')).toEqual(['CREATE', '53100', 'SELECT', 'INSERT']);
  },
  TIMEOUT,
);

withServer(
  'if a client has its own certificate authority, the server is trusted @slow',
  async () => expect((await run('ownAuthority')).lines('app')).toEqual(['connected']),
  TIMEOUT,
);

withServer(
  'a killed server admits clients after its recovery @slow',
  async () => {
    const faults = [{ kind: 'kill', node: 'db', at: '1s', for: '100ms' }];
    expect((await run('afterRestart', { faults })).lines('app')).toEqual(['57P03', 'connected']);
  },
  TIMEOUT,
);
