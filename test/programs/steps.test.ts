/** The names of the steps of programs. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Conversation } from '../../programs/calls/conversation.ts';
import { maskedKey, maskedRoute } from '../../programs/os/protocols/masks.ts';
// Each service registers the names of its steps when it is loaded.
import '../../entries/programs.ts';
import { sqlName } from '../../services/postgres/sql/statement-names.ts';
import { int32, message } from '../../services/postgres/engine/wire.ts';
import { clog, kill } from '../../sim/index.ts';
import { simulate } from './simulate.ts';

const watch = (options) => simulate('test/programs/steps', 'setup.ts#protocols', { watch: true, ...options });

const stepsOf = ({ pilot }, id) =>
  pilot.steps.filter(({ node }) => node === id).map(({ actions }) => actions.map((one) => one.join(' ').trim()));

let first;
beforeAll(async () => void (first = await watch()), 120_000);

test('both machines name each call, whatever carries it, and nothing else is a step', () => {
  const calls = [
    ['replies', 'POST /orders/:id'],
    ['rejects', 'GET /missing'],
    ['replies', 'GET /v1/users/:id'],
    ['replies', 'GET /items/:id'],
    ['rejects', 'POST /shop.v1.Stock/Take2'],
    ['replies', 'TCP 7000'],
  ];
  expect(stepsOf(first, 'client').flat()).toEqual([
    ...['boots program', 'becomes program'],
    ...calls.flatMap(([, name]) => [`sends ${name} server`, `resumes ${name} server`]),
    'sends UDP 8125 server',
    ...['PutObject uploads', 'SendMessage jobs'].flatMap((name) => [`sends ${name} cloud`, `resumes ${name} cloud`]),
  ]);
  const steps = stepsOf(first, 'server');
  expect(steps.slice(0, 3)).toEqual([
    ['boots program', 'becomes program'],
    ['receives POST /orders/:id client', 'writes order.*.tmp', 'writes order.json'],
    // The response waits for the blocking fsync.
    ['syncs order.*.tmp', 'replies POST /orders/:id client'],
  ]);
  expect(steps.slice(3).flat()).toEqual([
    ...calls.slice(1).flatMap(([verb, name]) => [`receives ${name} client`, `${verb} ${name} client`]),
    'receives UDP 8125 client',
  ]);
});

test('the pool of buffers does not depend on the certificates that earlier runs have parsed @slow', async () => {
  const lines = async () => (await watch({ watch: false, thread: 1 })).lines('client');
  const cold = await lines();
  expect(cold).toEqual([expect.stringMatching(/^\d+$/)]);
  expect(await lines()).toEqual(cold);
}, 120_000);

test('a pilot run with faults equals the plain run, and a retransmission is no step @slow', async () => {
  const faults = [
    kill({ node: 'server', at: '3s', for: '10ms' }),
    clog({ from: ['client'], to: ['server'], at: '102ms', for: '1s' }),
  ];
  const result = await watch({ seed: '2', faults });
  const actions = stepsOf(result, 'server').flat();
  expect(actions.filter((one) => /^(boots|becomes ended|receives POST \/orders)/.test(one))).toEqual([
    ...['boots program', 'receives POST /orders/:id client', 'becomes ended', 'boots program'],
  ]);
  expect(result.pilot.trail).toEqual(result.trail);
});

test('a fault can follow a step of a program', async () => {
  const after = { node: 'server', receives: 'POST /orders/*' };
  const result = await watch({ watch: false, faults: [kill({ node: '$node', after, for: '10ms' })] });
  const step = first.pilot.steps.find(({ actions }) => actions[0][0] === 'receives');
  expect(result.faults[0]).toMatchObject({ at: step.at + 1, nodes: ['server'] });
});

/** Returns the actions of the writers. Each write after the first of a side is split into pieces of `size` bytes. */
function decoded(writes, size, role = 'program') {
  const actions = [];
  const report = ({ verb, name, call }) => actions.push([verb, name, call?.detail].filter(Boolean).join(' | '));
  const world = { steps: {} };
  const conversation = new Conversation({ id: 'client', world }, { id: 'server', role, world }, 9000);
  const taps = { '>': conversation.tap(true, report), '<': conversation.tap(false, report) };
  for (const [i, write] of writes.entries())
    for (let at = 1, step = i === 0 ? Infinity : size; at < write.length; at += step)
      taps[write[0]].wrote(write.slice(at, at + step));
  return actions;
}

describe.each([1, Infinity])('in pieces of %d bytes', (size) => {
  test('HTTP: pipelines, chunks, interim responses, HEAD and upgrades', () => {
    const writes = [
      '>HEAD /a HTTP/1.1\r\n\r\nPUT /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n',
      '<HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n',
      '>4;x\r\n\r\n\r\n\r\n0\r\nTrailer: 1\r\n\r\nGET /socket HTTP/1.1\r\n\r\n',
      '<HTTP/1.1 503 No\r\ncontent-length: 2\r\n\r\nnoHTTP/1.1 101 Switching\r\n\r\n',
      '>x',
    ];
    expect(decoded(writes, size)).toEqual([
      ...['sends | HEAD /a', 'replies | HEAD /a', 'sends | PUT /b', 'sends | GET /socket', 'rejects | PUT /b'],
      ...['replies | GET /socket', 'sends | TCP 9000'],
    ]);
  });

  test('Redis: keys, scripts, transactions and subscriptions', () => {
    const array = (text) =>
      `*${text.split(' ').length}\r\n${text.replace(/(\S+) ?/g, (_, w) => `$${w.length}\r\n${w}\r\n`)}`;
    const send = (...commands) => `>${commands.map(array).join('')}`;
    const writes = [
      send('AUTH secret', 'xreadgroup GROUP g me STREAMS jobs >'),
      '<+OK\r\n-NOGROUP\r\n',
      send('MULTI', 'INCR n', 'HSET order:17:items a b', 'EXEC'),
      '<+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:1\r\n',
      send('EVAL return 1 k', 'EVALSHA 63143b6f8007b98c53ca2149822777b3566f9241 1 k', 'SUBSCRIBE a b', 'PING'),
      `<:1\r\n:1\r\n${['subscribe a', 'subscribe b', 'message a hi'].map(array).join('')}+PONG\r\n`,
    ];
    const exec = 'EXEC INCR n, HSET order:*:items';
    const last = ['EVAL 63143b6 k', 'EVAL 63143b6 k', 'SUBSCRIBE a'];
    expect(decoded(writes, size)).toEqual([
      ...['sends | AUTH', 'sends | XREADGROUP jobs', 'replies | AUTH', 'rejects | XREADGROUP jobs'],
      ...[`sends | ${exec}`, `replies | ${exec}`, ...last.map((name) => `sends | ${name}`), 'sends | PING'],
      ...[...last.map((name) => `replies | ${name}`), 'sends | message a', 'replies | PING'],
    ]);
  });

  test('PostgreSQL: prepared statements, errors and the COMMIT of a transaction', () => {
    const bytes = (side, ...messages) => side + Buffer.concat(messages).toString('latin1');
    const ready = message('Z', Buffer.from('I'));
    const writes = [
      bytes('>', message('', int32(80_877_103))),
      '<N',
      bytes(
        '>',
        message('', int32(196_608), 'user', 'me', ''),
        message('P', 's1', 'update t set n = $1'),
        message('S'),
      ),
      bytes('<', ready, message('1'), ready),
      bytes('>', message('B', '', 's1'), message('E', ''), message('S'), message('Q', 'commit')),
      bytes('<', message('C', 'UPDATE 1'), ready, message('E', 'C40001', ''), ready),
    ];
    expect(decoded(writes, size)).toEqual([
      ...['sends | UPDATE t | SET n', 'sends | COMMIT | after UPDATE t'],
      ...['replies | UPDATE t | SET n', 'rejects | COMMIT | after UPDATE t'],
    ]);
  });

  test('Kafka: responses are matched by their correlation id', () => {
    const frame = (body) => `\0\0\0${String.fromCharCode(body.length)}${body}`;
    const produce = '\0\0\0\x03\0\0\0\x02\0\0\xff\xff\0\0\0\0\0\0\0\0\0\x01\0\x06orders\0\0\0\0';
    const writes = [`>${frame('\0\x0c\0\0\0\0\0\x01')}`, `>${frame(produce)}`, `<${frame('\0\0\0\x01')}`];
    expect(decoded(writes, size, 'kafka')).toEqual([
      'sends | Heartbeat',
      'sends | Produce orders',
      'replies | Heartbeat',
    ]);
  });
});

test('malformed bytes make the rest of a connection opaque', () => {
  const writes = ['>*1\r\n$4\r\nPING\r\n', '<?what\r\n', '>x', '<y'];
  expect(decoded(writes, Infinity)).toEqual([
    'sends | PING',
    'sends | TCP 9000',
    'sends | TCP 9000',
    'replies | TCP 9000',
  ]);
});

test.each([
  [
    `insert into "public"."Orders" (id) values ('a; delete from b') on conflict do update set n = 1`,
    'INSERT INTO Orders',
  ],
  ['with d as (insert into deposits values ($1)) update accounts a set n = 1', 'INSERT INTO deposits, UPDATE accounts'],
  ['select extract(epoch from at) from stock where id = 7 for update skip locked', 'SELECT FROM stock FOR UPDATE'],
  ['/* trace 17 */ SELECT pg_advisory_lock(42)', 'SELECT pg_advisory_lock()'],
  ['start transaction; delete from events_202601; end;', 'BEGIN; DELETE FROM events_*; COMMIT'],
  ['create unique index if not exists by_id on t (id)', 'CREATE INDEX by_id'],
  ['rollback to savepoint trx17', 'ROLLBACK TO'],
  [' -- nothing', 'empty query'],
])('%s is named %s', (sql, name) => expect(sqlName(sql).name).toBe(name));

test('ids are masked, and words are kept', () => {
  expect(maskedRoute('http://proxy/api/v2/userProfiles/xKqZbTRw/a%40b.c/order-items:batchGet?x=1')).toBe(
    '/api/v2/userProfiles/:id/:id/order-items:batchGet',
  );
  expect(maskedKey('bull:{send_mail}:3f2a-9c:lock')).toBe('bull:{send_mail}:*:lock');
});
