/** Recorded histories with arbitrary errors, in Jepsen's log layouts, without invocations and without process ids. */
import { afterAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { autoDetectingReader } from '../../sim/history/read/history-format.ts';
import type { RecordedHistory } from '../../sim/history/read/recorded.ts';
import { HistoryFolder, evaluationsIn } from './check-history-run.ts';

const histories = new HistoryFolder();
afterAll(() => histories.remove());

function read(text: string): RecordedHistory {
  const reader = autoDetectingReader('history');
  for (const line of text.split('\n')) reader.line(line);
  return reader.end();
}

/** Returns the model and the verdict, or the error. */
async function verdict(text: string, model?: string): Promise<string> {
  const options = model === undefined ? [] : ['--model', model];
  const { out, err } = await histories.check(histories.file('history.txt', text), '--json', ...options);
  return err === ''
    ? evaluationsIn(out)
        .map((one) => `${one.model} ${one.status}`)
        .join()
    : err;
}

test('a history in which no operation succeeded is undecided', async () => {
  const text = '0\t:invoke\t:write\t1\n0\t:fail\t:write\t1\n1\t:invoke\t:read\tnil';
  expect(await verdict(text)).toBe('register undecided');
});

describe('errors of any shape', () => {
  test('in JSON events and whole operations', async () => {
    const deep: unknown = JSON.parse(`${'['.repeat(200)}${']'.repeat(200)}`);
    await fc.assert(
      fc.property(fc.jsonValue(), (error) => {
        const write = { process: 3, f: 'write', value: 8 };
        const events = [
          { process: 'nemesis', type: 'info', f: ['kill', 1], value: 1e30 },
          { ...write, type: 'invoke' },
          { ...write, type: 'fail', error },
        ];
        const whole = [{ ...write, input: 8, outcome: 'fail', invoked: 1, completed: 2, error }];
        for (const rows of [events, whole])
          for (const indent of [0, 2])
            expect(read(JSON.stringify(rows, null, indent)).operations).toMatchObject([{ outcome: 'fail', input: 8 }]);
      }),
      { examples: [[deep], [['no-quorum', { type: 'timeout' }]]] },
    );
  });

  test.each([
    '[:unavailable {:node "n1"}]',
    '#error {:cause "x" :trace [[java.lang.Object toString "Object.java" 1]]}',
    '[:refused 10.0.0.1:2379]',
    '#object[java.net.SocketTimeoutException 0x5e1f "Read timed out"]',
    '#<SocketException java.net.SocketException: Connection reset>',
    "{:fn #'my.client/invoke!}",
    String.raw`"C:\data"`,
    `${'['.repeat(200)}${']'.repeat(200)}`,
  ])('in EDN: %#', (error) => {
    const text = `{:process 0 :type :invoke :f :write :value 4}\n{:error ${error} :process 0 :type :info :f :write}`;
    expect(read(text).operations).toMatchObject([{ outcome: 'info', input: 4, error: expect.any(String) }]);
  });
});

describe.each([
  '',
  'INFO  jepsen.util - ',
  'INFO [2025-03-01 08:00:00,001] jepsen worker 0 - jepsen.util ',
  'INFO [2025-03-01 08:00:00,001] jepsen worker 0 - jepsen.print ',
  '2025-03-01 08:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ',
  'control | \u001b[32mINFO\u001b[0m [2025-03-01 08:00:00,001] jepsen worker 0 - jepsen.util ',
  '[jepsen worker 0] INFO jepsen.util - ',
])('a Jepsen log with the prefix %j', (prefix) => {
  const log = (...lines: readonly string[]): string => lines.map((line) => `${prefix}${line}`).join('\n');
  const register = (last: number): string =>
    [
      '# lein test my.db-test\n',
      log('0\t:invoke\t:write\t[1 5]', '0\t:ok\t:write\t[1 5]', ':nemesis\t:info\t:start\t"cut {n1'),
      log('1\t:invoke\t:cas\t[1 [5 6]]', '1\t:fail\t:cas\t[1 [5 6]]\tno leader (term 3]'),
      'java.net.ConnectException: refused\n\tat my.Client.open(Client.java:1)',
      log('2  :invoke :read   [1 nil]', `2  :ok     :read   [1 ${last}] slow ]`),
    ].join('\n');

  test('gives the verdict of its operations', async () => {
    expect([await verdict(register(5)), await verdict(register(6))]).toEqual(['register held', 'register violated']);
    expect(read(register(5)).lines).toEqual([3, 6, 10]);
  });

  test('may contain transactions', async () => {
    const text = log('0\t:invoke\t:txn\t[[:r 1 nil]]', '0\t:ok\t:txn\t[[:r 1 [9]]]');
    expect(await verdict(text)).toBe('strict-serializable violated');
  });

  test('may have CR line endings', async () => {
    expect(await verdict(register(6).replaceAll('\n', '\r'))).toBe('register violated');
  });
});

describe('other output in a Jepsen log', () => {
  const prefix = 'INFO [2025-03-01 08:00:00,001] main - jepsen';
  const run = `${prefix}.core Running test:\n${prefix}.util 0\t:invoke\t:write\t1\n${prefix}.util 0\t:ok\t:write\t1\n`;

  test('operations that the analysis quotes are not counted again', () => {
    expect(read(`${run}Linearizable prefix was:\n0\t:invoke\t:write\t1`).operations).toHaveLength(1);
  });

  test('a second test is rejected at its line', () => {
    expect(() => read(run + run)).toThrow('history:4');
  });
});

describe('a history with completions only', () => {
  const ok = (process: number | 'nil', value: string, f = 'nil'): string =>
    `{:type :ok :process ${process} :f ${f} :value ${value}}\n`;
  const stale = (reader: number): string => ok(0, '[[:append 1 4]]') + ok(reader, '[[:r 1 []]]');
  const blind = (reader: number): string => ok(0, '[[:w 1 4]]') + ok(0, '[[:w 1 5]]') + ok(reader, '[[:r 1 4]]');
  const register = (reader: number): string => ok(0, '1', ':write') + ok(0, '2', ':write') + ok(reader, '1', ':read');
  const queue = (value: number): string => ok(1, `${value}`, ':dequeue') + ok(0, '1', ':enqueue');
  const cycle = ok('nil', '[[:append 1 4] [:r 2 [5]]]') + ok('nil', '[[:append 2 5] [:r 1 [4]]]');

  test.each<[string, string, string | undefined, string]>([
    ['a cycle needs no order', cycle, undefined, 'serializable violated'],
    ['a cycle violates a real-time model too', cycle, 'strict-serializable', 'strict-serializable violated'],
    ['lines are not real time', stale(1), undefined, 'strong-session-serializable held'],
    ['real time cannot be checked', stale(1), 'strict-serializable', 'strict-serializable undecided'],
    ['lines are session order', stale(0), undefined, 'strong-session-serializable violated'],
    ['blind writes, read by another client', blind(1), undefined, 'strong-session-serializable held'],
    ['blind writes, read by their client', blind(0), undefined, 'strong-session-serializable violated'],
    ['a register, read by another client', register(1), undefined, 'sequential held'],
    ['a register, read by its writer', register(0), undefined, 'sequential violated'],
    ['linearizability cannot be checked', register(1), 'register', 'register undecided'],
    ['a session refutes linearizability', register(0) + ok(1, '3', ':write'), 'register', 'register violated'],
    ['a queue in another order', queue(1), undefined, 'fifo-queue undecided'],
    ['a queue that invents a value', queue(2), undefined, 'fifo-queue violated'],
    [
      'keys in values',
      ok(0, '[1 5]', ':write') + ok(0, '[2 6]', ':write') + ok(0, 'nil', ':read') + ok(0, '[1 5]', ':read'),
      'register',
      'register held',
    ],
  ])('%s', async (_name, text, model, expected) => {
    expect(await verdict(text, model)).toBe(expected);
  });

  test('reports no real-time anomaly for a weaker level', async () => {
    const { out } = await histories.check(histories.file('stale.edn', stale(1)), '--json', '-m', 'serializable');
    expect(out).not.toContain('refuted');
  });
});

describe('a history without processes', () => {
  const event = (type: string, value: string): string => `{:type :${type} :value ${value}}\n`;
  const append = event('invoke', '[[:append 1 4]]') + event('ok', '[[:append 1 4]]');
  const ask = event('invoke', '[[:r 1 nil]]');
  const old = event('ok', '[[:r 1 []]]');
  const fresh = event('ok', '[[:r 1 [4]]]');

  test.each<[string, string, string | undefined, string]>([
    ['keeps real time', append + ask + old, undefined, 'strict-serializable violated'],
    ['pairs overlapping operations by content', ask + append + old, undefined, 'strict-serializable held'],
    [
      'does not guess between equal invocations',
      ask + append + ask + fresh + old,
      undefined,
      'strict-serializable undecided',
    ],
    ['finds what every pairing violates', append + ask + ask + fresh + old, undefined, 'strict-serializable violated'],
    [
      'has no sessions to check',
      append + ask + old,
      'strong-session-serializable',
      'strong-session-serializable undecided',
    ],
  ])('%s', async (_name, text, model, expected) => {
    expect(await verdict(text, model)).toBe(expected);
  });

  test('is read from JSON', () => {
    const text = '{"type":"invoke","value":[["w",1,2]]}\n{"type":"ok","value":[["w",1,2]]}';
    expect(read(text)).toMatchObject({ isAnonymous: true, operations: [{ f: 'txn', outcome: 'ok' }] });
  });
});
