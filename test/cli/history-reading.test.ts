/** Histories from other tools: variations in their format must not change the verdict. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from '@jest/globals';
import { HistoryFolder, evaluationsIn, STALE, type Answer } from './check-history-run.ts';

const histories = new HistoryFolder();
const check = (...args: string[]): Promise<Answer> => histories.check(...args);
afterAll(() => histories.remove());

const lines = (...events: readonly object[]): string => events.map((event) => JSON.stringify(event)).join('\n');

describe('[key value] pairs refer to independent objects', () => {
  const keyed = (last: string): string => `
    {:process 0 :type :invoke :f :write :value [7 1]} {:process 0 :type :ok :f :write :value [7 1]}
    {:process 0 :type :invoke :f :write :value [8 2]} {:process 0 :type :ok :f :write :value [8 2]}
    {:process 1 :type :invoke :f :read :value [7 nil]} {:process 1 :type :ok :f :read :value [7 ${last}]}`;

  test('each key is checked separately', async () => {
    expect(await check(histories.file('keyed.edn', keyed('1')))).toMatchObject({ code: 0, err: '' });
  });

  test('reading another key’s value is a violation', async () => {
    const { code, out } = await check(histories.file('keyed.edn', keyed('2')));
    expect(code).toBe(1);
    expect(out).toContain('c1 read 7=2');
  });

  test('a key may be a vector', async () => {
    const text = keyed('1').replaceAll('[7', '[[:x 7]').replaceAll('[8', '[[:x 8]');
    expect(await check(histories.file('vectors.edn', text))).toMatchObject({ code: 0, err: '' });
  });

  test('a key without reads is detected from a compare-and-set', async () => {
    const cas = '{:process 0 :type :invoke :f :cas :value [7 [1 2]]} {:process 0 :type :ok :f :cas :value [7 [1 2]]}';
    expect(await check(histories.file('cas.edn', cas))).toMatchObject({ code: 1 });
    expect(await check(histories.file('cas.edn', cas), '--initial', '1')).toMatchObject({ code: 0 });
  });

  test('a register whose values are pairs is one register', async () => {
    const text = lines(
      { type: 'invoke', client: 'a', f: 'write', value: [7, 1] },
      { type: 'ok', client: 'a', f: 'write' },
      { type: 'invoke', client: 'a', f: 'write', value: [8, 1] },
      { type: 'ok', client: 'a', f: 'write' },
      { type: 'invoke', client: 'a', f: 'read' },
      { type: 'ok', client: 'a', f: 'read', value: [7, 1] },
    );
    expect(await check(histories.file('pairs.jsonl', text))).toMatchObject({ code: 1 });
  });

  test('also in whole operations', async () => {
    const row = (from: number, f: string, input: unknown, output: unknown): object => ({
      client: 'a',
      f,
      input,
      output,
      outcome: 'ok',
      invoked: from,
      completed: from + 1,
    });
    const writes = [row(0, 'write', [7, 1], [7, 1]), row(2, 'write', [8, 2], [8, 2])];
    const read = (value: number): string => lines(...writes, row(4, 'read', [7, null], [7, value]));
    expect(await check(histories.file('whole.jsonl', read(1)))).toMatchObject({ code: 0 });
    expect(await check(histories.file('whole.jsonl', read(2)))).toMatchObject({ code: 1 });
  });

  test('also in transactions, where each key is a separate database', async () => {
    const txn = (key: number, micros: string, done = micros): string =>
      `{:process 0 :type :invoke :value [${key} [${micros}]]} {:process 0 :type :ok :value [${key} [${done}]]}`;
    const text = (key: number): string => `${txn(1, '[:append 5 1]')}\n${txn(key, '[:r 5 nil]', '[:r 5 []]')}`;
    expect(await check(histories.file('txn.edn', text(2)))).toMatchObject({ code: 0 });
    expect(await check(histories.file('txn.edn', text(1)))).toMatchObject({ code: 1 });
  });

  test('an operation without a key among keyed ones is rejected', async () => {
    const text = `${keyed('1')}\n{:process 1 :type :invoke :f :write :value 5}`;
    expect(await check(histories.file('half.edn', text))).toMatchObject({
      code: 2,
      err: expect.stringContaining('half.edn:5: got 5, expected a pair [key, value]'),
    });
  });
});

describe('timestamps take precedence over line order when they disagree', () => {
  const event = (client: string, type: string, f: string, at: object, value?: number): object => ({
    type,
    client,
    f,
    ...at,
    value,
  });
  const joined = (instant: (n: number) => object): string =>
    lines(
      event('a', 'invoke', 'write', instant(0), 1),
      event('a', 'ok', 'write', instant(1)),
      event('a', 'invoke', 'read', instant(4)),
      event('a', 'ok', 'read', instant(5), 1),
      event('b', 'invoke', 'write', instant(2), 2),
      event('b', 'ok', 'write', instant(3)),
    );

  test.each<[string, (n: number) => object]>([
    ['at', (n) => ({ at: n })],
    ['time', (n) => ({ time: n })],
    ['index', (n) => ({ index: n })],
    ['time in seconds with a fraction', (n) => ({ time: 1_714_557_600 + n / 100 })],
    ['time as a date', (n) => ({ time: `2024-05-01T10:00:00.00${n}Z` })],
    ['at as a date', (n) => ({ at: `2024-05-01T10:00:00+0${6 - n}:30` })],
    ['timestamp', (n) => ({ timestamp: 1_714_557_600_123 + n })],
    ['ts', (n) => ({ ts: n })],
  ])('concatenated logs of two clients, ordered by %s', async (_name, instant) => {
    const { code, out } = await check(histories.file('joined.jsonl', joined(instant)));
    expect(code).toBe(1);
    expect(out).toContain('the lines are not in time order');
  });

  test('nanoseconds since 1970 stay distinct', async () => {
    const text = joined(() => ({ time: 0 })).replaceAll('"time":0', '"time":1714557600123456780');
    const places = [0, 1, 4, 5, 2, 3];
    let i = 0;
    const exact = text.replaceAll('123456780', () => `12345678${places[i++]}`);
    expect(await check(histories.file('nanos.jsonl', exact))).toMatchObject({ code: 1 });
  });

  test('whole operations with timestamps above 2^53 keep their order', async () => {
    const row = (f: string, value: string, from: number): string =>
      `{"client":"c${from}","f":"${f}",${value},"outcome":"ok","invoked":171455760012345678${from},"completed":171455760012345678${from + 1}}`;
    const text = [row('write', '"input":1', 0), row('write', '"input":2', 2), row('read', '"output":1', 4)].join('\n');
    expect(await check(histories.file('whole.jsonl', text))).toMatchObject({ code: 1 });
  });

  test('uninformative timestamps are reported', async () => {
    const { code, out } = await check(
      histories.file(
        'vague.jsonl',
        joined(() => ({ time: 'noon' })),
      ),
    );
    expect(code).toBe(0);
    expect(out).toContain('neither a number nor a date: the line order is used');
  });

  test('timestamps without a unit are reported in seconds', async () => {
    const { out } = await check(
      histories.file(
        'epoch.jsonl',
        joined((n) => ({ ts: 1_714_557_600_000_000 + n * 1_000 })),
      ),
    );
    expect(out).toContain('a read 1 (1714557600.0040–1714557600.0050 s)');
  });

  test('timestamps on only some events are rejected if they go backwards', async () => {
    const text = joined((n) => (n === 0 ? {} : { time: n }));
    expect(await check(histories.file('gaps.jsonl', text))).toMatchObject({
      code: 2,
      err: expect.stringContaining('gaps.jsonl:5: got 0.002, expected a timestamp on every event'),
    });
  });
});

describe('processes', () => {
  const read = (process: string): string =>
    `{:process ${process} :type :invoke :f :read :value nil} {:process ${process} :type :ok :f :read :value 7}`;

  test.each(['"reader-1"', ':reader'])('%s is a client', async (process) => {
    expect(await check(histories.file('named.edn', read(process)), '-m', 'register')).toMatchObject({ code: 1 });
  });

  test.each(['nemesis', 'killer'])('%s, which only logs info events, has no operations', async (process) => {
    const kill = { process, type: 'info', f: 'kill', value: 'n1' };
    const text = `${lines(kill)}\n${STALE.slice(0, 2).join('\n')}\n${lines(kill)}`;
    expect(await check(histories.file('kill.jsonl', text))).toMatchObject({ code: 0, err: '' });
  });
});

test('invocations by the nemesis are not operations either', async () => {
  const begin = { process: 'nemesis', type: 'invoke', f: 'kill' };
  const text = `${lines(begin, { ...begin, type: 'ok' })}\n${STALE.slice(0, 2).join('\n')}`;
  expect(await check(histories.file('nemesis.jsonl', text))).toMatchObject({ code: 0, err: '' });
});

describe('encodings', () => {
  const first = 'да';
  const second = 'но';
  const text = lines(
    { type: 'invoke', client: 'a', f: 'write', value: first },
    { type: 'ok', client: 'a', f: 'write' },
    { type: 'invoke', client: 'a', f: 'read' },
    { type: 'ok', client: 'a', f: 'read', value: second },
  );
  const save = (name: string, bytes: Uint8Array): string => {
    const path = join(histories.path, name);
    writeFileSync(path, bytes);
    return path;
  };
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');

  test.each<[string, Uint8Array]>([
    ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16', utf16],
    ['UTF-16, the greater byte first', Buffer.from(utf16).swap16()],
    ['gzip', gzipSync(text)],
  ])('%s is read', async (_name, bytes) => {
    const { code, out } = await check(save('encoded.jsonl', bytes));
    expect(code).toBe(1);
    expect(out).toContain(`a read "${second}"`);
  });

  test('a Windows code page is rejected with the line number', async () => {
    const bytes = Buffer.from(`\n${text.replaceAll(first, 'Xa').replaceAll(second, 'Xo')}`, 'latin1');
    const windows = bytes.map((byte) => (byte === 'X'.charCodeAt(0) ? 0xe4 : byte));
    expect(await check(save('windows.jsonl', windows))).toMatchObject({
      code: 2,
      err: expect.stringContaining('expected UTF-8 or UTF-16 text, but line 2 is neither'),
    });
  });

  test('a truncated gzip file is an error', async () => {
    const { code, err } = await check(save('cut.jsonl.gz', gzipSync(text).subarray(0, 60)));
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining('expected a readable file') });
  });
});

describe('other formats', () => {
  const json = STALE.map((line) => JSON.parse(line) as object);
  const jepsen = '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n:nemesis\t:info\t:start\tnil\n1\t:invoke\t:read\tnil';

  test.each<[string, string]>([
    ['a JSON array', JSON.stringify(json)],
    ['a JSON array with an object a line', `[\n${json.map((row) => JSON.stringify(row)).join(',\n')}\n]`],
    ['JSON over several lines', JSON.stringify(json, null, 2)],
    ['a JSON object with the history in it', JSON.stringify({ name: 'x', history: json, seeds: [1] }, null, 1)],
    ['a JSON object with an event a line', `{"history": [\n${json.map((row) => JSON.stringify(row)).join(',\n')}\n]}`],
    ["Jepsen's history.txt", `${jepsen}\n1\t:ok\t:read\t2`],
    [
      "Jepsen's log",
      `2024-05-01 10:00:00,123{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test\n${`${jepsen}\n1\t:ok\t:read\t2`.replaceAll(/^/gm, '2024-05-01 10:00:01,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ')}\njava.net.ConnectException: refused\n\tat java.base/x.y(Z.java:1)`,
    ],
    [
      'EDN with ratios, regular expressions and texts with control characters',
      '{:process 0 :type :invoke :f :write :value 1/2} {:process 0 :type :ok :f :write :value 1/2 :error #"a\\d" :note "a\u0001\r"} {:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1/3}',
    ],
  ])('%s', async (_name, text) => {
    expect(await check(histories.file('form.txt', text))).toMatchObject({ code: 1, err: '' });
  });

  test('get and put are read as register operations', async () => {
    const rows = STALE.map((line) => line.replace('"write"', '"put"').replace('"read"', '"get"'));
    const { code, out } = await check(histories.file('store.jsonl', rows.join('\n')), '--json');
    expect(code).toBe(1);
    expect(evaluationsIn(out)).toMatchObject([{ model: 'register', inferred: true }]);
  });

  test('transactions without :f are checked for strict serializability', async () => {
    const text =
      '{:process 1 :type :invoke :value [[:append 4 1]]} {:process 1 :type :ok :value [[:append 4 1]]} {:process 2 :type :invoke :value [[:r 4 nil]]} {:process 2 :type :ok :value [[:r 4 nil]]}';
    const { code, out } = await check(histories.file('elle.edn', text), '--json');
    expect(code).toBe(1);
    expect(evaluationsIn(out)).toMatchObject([{ model: 'strict-serializable', inferred: true }]);
    const printed = '0\t:invoke\tnil\t[[:append 4 1]]\n0\t:ok\tnil\t[[:append 4 1]]';
    expect(await check(histories.file('history.txt', printed))).toMatchObject({ code: 0, err: '' });
  });

  test('a Jepsen run folder is one history', async () => {
    const run = join(histories.path, 'store', '20240501');
    mkdirSync(join(run, 'independent', '7'), { recursive: true });
    for (const name of ['results.edn', 'jepsen.log', 'independent/7/history.edn'])
      writeFileSync(join(run, name), '{:valid? true}');
    writeFileSync(
      join(run, 'history.edn'),
      '{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}',
    );
    const { code, out, err } = await check(join(histories.path, 'store'), '--json');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(evaluationsIn(out).map(({ file }) => file)).toEqual([join(run, 'history.edn')]);
  });
});

describe('an initial value that the reads imply is suggested', () => {
  const events = (...rows: readonly [f: string, input: unknown, output: unknown][]): string =>
    lines(
      ...rows.flatMap(([f, input, output]) => [
        { type: 'invoke', client: 'a', f, value: input },
        { type: 'ok', client: 'a', f, value: output },
      ]),
    );

  test.each<[string, string, string]>([
    [
      'a register',
      events(['read', undefined, 0], ['write', 1, undefined]),
      'assumed to be null; if it was 0, as the reads suggest, pass --initial 0',
    ],
    ['a register that is compared first', events(['cas', [0, 1], undefined]), '--initial 0'],
    ['a counter', events(['read', undefined, 5], ['add', 1, undefined]), 'assumed to be 0; if it was 5'],
    [
      'registers in transactions',
      events(
        ['txn', [['r', 'x', null]], [['r', 'x', 0]]],
        [
          'txn',
          [
            ['w', 'x', 1],
            ['r', 'y', null],
          ],
          [
            ['w', 'x', 1],
            ['r', 'y', 0],
          ],
        ],
      ),
      'assumed to be null; if it was 0, as the reads suggest, pass --initial 0',
    ],
    ['a text', events(['get', undefined, 'x'], ['append', 'y', undefined]), `--initial '"x"'`],
  ])('%s', async (_name, text, message) => {
    const { code, out } = await check(histories.file('first.jsonl', text));
    expect(code).toBe(1);
    expect(out).toContain(message);
  });

  test('and applies to the registers of transactions when it is given', async () => {
    const read = (value: number): string =>
      events(['txn', [['w', 'x', 1]], [['w', 'x', 1]]], ['txn', [['r', 'x', null]], [['r', 'x', value]]]);
    const given = (text: string): Promise<Answer> => check(histories.file('given.jsonl', text), '--initial', '0');
    expect(await given(read(1))).toMatchObject({ code: 0 });
    expect(await given(read(0))).toMatchObject({ code: 1, out: expect.stringContaining('in its initial state') });
    expect(await given(events(['txn', [['w', 'x', 0]], undefined]))).toMatchObject({ code: 3 });
  });

  test('and a string read where a number was written is pointed out', async () => {
    const { code, out } = await check(
      histories.file('text.jsonl', events(['write', 1, undefined], ['read', undefined, '1'])),
    );
    expect(code).toBe(1);
    expect(out).toContain('"1" was read where 1 was written; a string does not equal a number');
  });

  test('unless it would not change the verdict', async () => {
    const { out } = await check(histories.file('late.jsonl', events(['write', 1, undefined], ['read', undefined, 7])));
    expect(out).not.toContain('--initial');
  });
});
