import { topologyOf } from '../../../../programs/maelstrom/workloads/topologies.ts';
import { ConfigError } from '../../../../sim/index.ts';
import { completionOf, drive, workloadOf } from './drive.ts';
import { counterServer, kafkaServer, kvServer, txnServer } from './servers.ts';

const error = (code) => ({ type: 'error', code });

test.each([
  ['lin-kv', 'write', undefined, 'info'],
  ['lin-kv', 'write', error(0), 'info'],
  ['lin-kv', 'write', error(13), 'info'],
  ['lin-kv', 'write', error(1000), 'info'],
  ['lin-kv', 'write', error('11'), 'info'],
  ['lin-kv', 'write', error(11), 'fail'],
  ['lin-kv', 'cas', error(22), 'fail'],
  ['lin-kv', 'read', undefined, 'fail'],
  ['lin-kv', 'read', { type: 'read_ok', value: null, msg_id: 2n ** 60n, in_reply_to: 1 }, 'ok'],
  ['broadcast', 'read', { type: 'read_ok', messages: null }, 'ok'],
  ['g-counter', 'add', error(22), 'info'],
  ['kafka', 'assign', undefined, 'fail'],
  ['kafka', 'poll', { type: 'poll_ok', msgs: { a: null } }, 'ok'],
])('%s: the reply to %s decides the outcome (%#)', (name, f, reply, outcome) => {
  expect(completionOf(name, f, reply).outcome).toBe(outcome);
});

const txnWith = (change) => (body) => ({ type: 'txn_ok', txn: change(body.txn) });

test.each([
  ['echo', 'echo', { type: 'echo', echo: 1 }, 'type:'],
  ['echo', 'echo', { type: 'echo_ok' }, 'echo:'],
  ['echo', 'echo', { type: 'echo_ok', echo: 1, msg_id: 'a' }, 'msg_id:'],
  ['broadcast', 'broadcast', { type: 'broadcast_ok', message: 1 }, '"message"'],
  ['broadcast', 'read', { type: 'read_ok', messages: {} }, 'messages:'],
  ['g-counter', 'read', { type: 'read_ok', value: 1.5 }, 'value:'],
  ['kafka', 'poll', { type: 'poll_ok', msgs: null }, 'msgs:'],
  [
    'kafka',
    'poll',
    {
      type: 'poll_ok',
      msgs: {
        a: [
          [0, 1],
          ['1', 2],
        ],
      },
    },
    'msgs["a"][1][0]:',
  ],
  ['txn-rw-register', 'txn', txnWith((txn) => txn.slice(1)), 'txn:'],
  ['txn-rw-register', 'txn', txnWith((txn) => txn.map(([f, , value]) => [f, -1, value])), 'txn[0][1]:'],
  ['txn-list-append', 'txn', txnWith((txn) => txn.map(([f, key]) => [f, key, -1])), 'txn[0][2]:'],
])('%s: a malformed reply to %s names the field (%#)', (name, f, reply, field) => {
  expect(completionOf(name, f, reply).output).toContain(field);
});

test('a malformed reply is a violation', () => {
  expect(drive('unique-ids', () => () => ({ type: 'generate_ok' })).kinds).toEqual(['malformed reply']);
});

test('the same seed generates the same requests', () => {
  const requestsOf = (seed) => drive('kafka', kafkaServer(), { seed, trouble: 0.1 }).requests;
  expect(requestsOf(1)).toEqual(requestsOf(1));
  expect(requestsOf(1)).not.toEqual(requestsOf(2));
});

test.each([
  ['g-counter', [0, 1, 2, 3, 4]],
  ['pn-counter', [-5, -4, -3, -2, -1, 0, 1, 2, 3, 4]],
])('%s adds the deltas %j', (name, deltas) => {
  expect(new Set(drive(name, counterServer()).requests.flatMap(({ delta }) => delta ?? []))).toEqual(new Set(deltas));
});

test('transactions respect their limits, and write each value of a key once', () => {
  const { requests } = drive('txn-list-append', txnServer(), { keyCount: 3, maxTxnLength: 2, maxWritesPerKey: 4 });
  const writes = requests.flatMap(({ txn }) => txn.filter(([f]) => f === 'append'));
  expect(new Set(requests.map(({ txn }) => txn.length))).toEqual(new Set([1, 2]));
  expect(new Set(writes.map(([, , value]) => value))).toEqual(new Set([1, 2, 3, 4]));
  expect(new Set(writes.map(String)).size).toBe(writes.length);
});

test('lin-kv moves to a new key only after many indefinite operations', () => {
  const keysWith = (trouble) =>
    new Set(drive('lin-kv', kvServer('lin-kv'), { trouble }).requests.map(({ key }) => key));
  expect(keysWith(0).size).toBe(1);
  expect(keysWith(0.5).size).toBeGreaterThan(2);
});

test('kafka clients assign, crash and commit the highest offset that they polled', () => {
  const { requests, operations } = drive('kafka', kafkaServer(), { count: 1000 });
  const types = new Set(requests.map(({ type }) => type));
  expect(types).toEqual(new Set(['send', 'poll', 'commit_offsets', 'list_committed_offsets']));
  expect(operations.slice(0, 1000).some(({ f }) => f === 'crash')).toBe(true);
  const reply = {
    type: 'poll_ok',
    msgs: {
      a: [
        [3, 1],
        [7, 2],
      ],
      b: [],
    },
  };
  expect(completionOf('kafka', 'poll', reply).body).toEqual({ type: 'commit_offsets', offsets: { a: 7 } });
});

test.each([
  ['grid', { a: ['d', 'b'], b: ['e', 'c', 'a'], c: ['b'], d: ['a', 'e'], e: ['b', 'd'] }],
  ['line', { a: ['b'], b: ['a', 'c'], c: ['b'] }],
  ['total', { a: ['b', 'c'], b: ['a', 'c'], c: ['a', 'b'] }],
  ['tree', { a: ['b', 'c'], b: ['a', 'd', 'e'], c: ['a'], d: ['b'], e: ['b'] }],
  ['tree3', { a: ['b', 'c', 'd'], b: ['a', 'e'], c: ['a'], d: ['a'], e: ['b'] }],
  ['grid', { a: [] }],
])('the %s topology (%#)', (name, neighbours) => {
  expect(topologyOf(name, Object.keys(neighbours))).toEqual(neighbours);
});

test.each([
  ['broadcast', { topology: 'gird' }, 'did you mean "grid"'],
  ['kafka', { keyCount: 0 }, 'keyCount'],
  ['txn-rw-register', { maxTxnLength: 1.5 }, 'maxTxnLength'],
  ['txn-rw-register', { consistencyModels: [] }, 'consistencyModels'],
  ['txn-rw-register', { consistencyModels: ['read-commited'] }, 'did you mean "read-committed"'],
  ['txn-rw-register', { consistencyModels: ['monotonic-atomic-view'] }, 'read-committed'],
])('%s rejects %j', (name, options, text) => {
  expect(() => workloadOf(name, options)).toThrow(ConfigError);
  expect(() => workloadOf(name, options)).toThrow(text);
});

test("Elle's names of one level give one check", () => {
  const consistencyModels = ['PL-SS', 'strong-serializable', 'snapshot-isolation'];
  const names = workloadOf('txn-list-append', { consistencyModels })
    .checks()
    .map(({ name }) => name);
  expect(names.slice(0, -2)).toEqual(['strict serializable', 'snapshot isolation']);
});
