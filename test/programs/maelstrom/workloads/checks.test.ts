import * as fc from 'fast-check';
import { History } from '../../../../sim/history/history.ts';
import { ms } from '../../../../sim/index.ts';
import { drive, sequentialHistory, verdictsOf, workloadOf } from './drive.ts';
import { counterServer, echoServer, idServer, kafkaServer, kvServer, setServer, txnServer } from './servers.ts';

const CORRECT = [
  ['echo', echoServer(), {}],
  ['unique-ids', idServer(), {}],
  ['broadcast', setServer('messages'), {}],
  ['g-set', setServer('value'), {}],
  ['g-counter', counterServer(), {}],
  ['pn-counter', counterServer(), {}],
  ['lin-kv', kvServer('lin-kv'), {}],
  ['lin-kv', kvServer('lin-kv'), { concurrency: 1 }],
  ['lin-kv', kvServer('lin-kv'), { concurrency: 15 }],
  ['kafka', kafkaServer(), { count: 1000 }],
  ['kafka', kafkaServer(undefined, 2n ** 60n), { count: 1000, keyCount: 2 }],
  ['txn-list-append', txnServer(), {}],
  ['txn-rw-register', txnServer(), {}],
  ['txn-rw-register', txnServer('isolated nodes'), { consistencyModels: ['read-uncommitted', 'read-committed'] }],
];

describe.each(CORRECT)('a correct server for %s (%#)', (name, server, options) => {
  test('holds every check', () => {
    const { verdicts } = drive(name, server, options);
    expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
  });

  test('violates nothing when requests are lost, fail or have an unknown outcome @slow', async () => {
    const property = fc.property(fc.nat(), fc.constantFrom(0.02, 0.1, 0.5), (seed, trouble) => {
      const { violations, operations } = drive(name, server, { ...options, seed, trouble });
      expect(violations).toEqual([]);
      expect(() => JSON.stringify(operations)).not.toThrow();
    });
    await fc.assert(property, { numRuns: 6 });
  });

  test('decides nothing without operations, or if no request gets a reply', () => {
    const silent = drive(name, () => () => undefined, { ...options, count: 30, trouble: 0.1 });
    const empty = verdictsOf(silent.workload, []);
    for (const { status } of [...silent.verdicts, ...empty.verdicts]) expect(status).toBe('undecided');
  });
});

const KAFKA = { count: 1500, keyCount: 2, maxWritesPerKey: 100 };
const READ_COMMITTED = { consistencyModels: ['read-committed'] };

test.each([
  ['echo', 'wrong echo', echoServer('wrong'), {}],
  ['echo', 'no echo', echoServer('silent'), {}],
  ['unique-ids', 'issued-twice', idServer('wraps'), {}],
  ['broadcast', 'lost', setServer('messages', 'one node misses'), {}],
  ['broadcast', 'failed add', setServer('messages', 'fails but adds'), {}],
  ['g-set', 'lost', setServer('value', 'forgets'), {}],
  ['g-set', 'unexpected', setServer('value', 'invents'), {}],
  ['g-counter', 'wrong sum', counterServer('one node misses'), {}],
  ['pn-counter', 'wrong sum', counterServer('off by one'), {}],
  ['lin-kv', expect.anything(), kvServer('seq-kv'), {}],
  ['kafka', 'inconsistent-offsets', kafkaServer('reuses offsets'), KAFKA],
  ['kafka', 'duplicate', kafkaServer('appends twice'), KAFKA],
  ['kafka', 'nonmonotonic-send', kafkaServer('counts down'), KAFKA],
  ['kafka', 'lost-write', kafkaServer('drops'), KAFKA],
  ['kafka', 'unseen', kafkaServer('hides the tail'), KAFKA],
  ['kafka', 'nonmonotonic-poll', kafkaServer('repeats'), KAFKA],
  ['kafka', 'poll-skip', kafkaServer('skips between polls'), KAFKA],
  ['kafka', 'int-poll-skip', kafkaServer('skips within a poll'), KAFKA],
  ['kafka', 'int-nonmonotonic-poll', kafkaServer('stutters'), KAFKA],
  ['kafka', 'G1a', kafkaServer('fails but appends'), KAFKA],
  ['kafka', 'unexpected message', kafkaServer('invents'), KAFKA],
  ['txn-list-append', 'G1a', txnServer('aborts but writes'), READ_COMMITTED],
  ['txn-list-append', expect.anything(), txnServer('isolated nodes'), {}],
  ['txn-rw-register', 'G1a', txnServer('aborts but writes'), READ_COMMITTED],
  ['txn-rw-register', 'placeholder', txnServer('reads zero'), READ_COMMITTED],
  ['txn-rw-register', expect.anything(), txnServer('isolated nodes'), {}],
])('%s finds %s (%#) @slow', (name, kind, server, options) => {
  for (const seed of [1, 2, 3]) {
    const { kinds, violations, operations } = drive(name, server, { ...options, seed });
    expect(kinds).toContainEqual(kind);
    for (const { witness } of violations) {
      expect(witness.operations.length).toBeGreaterThan(0);
      expect(witness.operations.filter((id) => operations[id] === undefined)).toEqual([]);
    }
  }
});

test('a final read of a counter may be exactly the subset sums of the indefinite adds', async () => {
  const workload = workloadOf('pn-counter');
  const add = fc.tuple(fc.integer({ min: -5, max: 4 }), fc.constantFrom('ok', 'info', 'info', 'fail'));
  const property = fc.property(fc.array(add, { maxLength: 10 }), (adds) => {
    let sums = [3];
    for (const [delta, outcome] of adds)
      if (outcome !== 'fail') sums = [...(outcome === 'info' ? sums : []), ...sums.map((sum) => sum + delta)];
    const rows = [[3, 'ok'], ...adds].map(([delta, outcome]) => ['add', delta, undefined, outcome]);
    for (let value = Math.min(...sums) - 1; value <= Math.max(...sums) + 1; value++) {
      const [{ status }] = verdictsOf(
        workload,
        sequentialHistory([...rows, ['final-read', undefined, value]]),
      ).verdicts;
      expect(status).toBe(sums.includes(value) ? 'held' : 'violated');
    }
  });
  await fc.assert(property);
});

test('stable latencies equal those of the definition, applied to each value and each read', async () => {
  const property = fc.property(fc.nat(), (seed) => {
    const { workload, operations } = drive('broadcast', setServer('messages'), { seed, trouble: 0.1, count: 150 });
    const reads = operations.filter(({ f, outcome }) => f !== 'broadcast' && outcome === 'ok');
    const latencies = operations.flatMap((add) => {
      const present = reads.filter(({ output }) => output.includes(add.input));
      if (add.f !== 'broadcast' || present.length === 0) return [];
      const known = Math.min(...[add, ...present].map((op) => (op.outcome === 'ok' ? op.completedAt : Infinity)));
      const stable = Math.max(0, ...reads.filter((read) => !present.includes(read)).map(({ invokedAt }) => invokedAt));
      return [ms(Math.floor(Math.max(0, stable - known) / 1000))];
    });
    latencies.sort((a, b) => a - b);
    expect(workload.metrics(operations)).toEqual({
      'stable values': latencies.length,
      'stale values': latencies.filter(Boolean).length,
      'lost values': 0,
      'stable latency min': latencies[0],
      'stable latency p50': latencies[Math.floor(latencies.length * 0.5)],
      'stable latency p95': latencies[Math.floor(latencies.length * 0.95)],
      'stable latency p99': latencies[Math.floor(latencies.length * 0.99)],
      'stable latency max': latencies.at(-1),
    });
  });
  await fc.assert(property, { numRuns: 20 });
});

describe('a set', () => {
  const statusOf = (...rows) => verdictsOf(workloadOf('g-set'), sequentialHistory(rows)).verdicts[0].status;

  test('is undecided if the run ends before the final reads', () => {
    expect(statusOf(['add', 0], ['read', undefined, []])).toBe('undecided');
  });

  test('must keep an indefinite add only once a read has returned it', () => {
    const adds = [
      ['add', 0],
      ['add', 1, 'timeout', 'info'],
    ];
    expect(statusOf(...adds, ['final-read', undefined, [0]])).toBe('held');
    expect(statusOf(...adds, ['read', undefined, [1]], ['final-read', undefined, [0]])).toBe('violated');
  });

  test('loses a value that any final read lacks, whatever their order', () => {
    expect(statusOf(['add', 0], ['final-read', undefined, []], ['final-read', undefined, [0]])).toBe('violated');
  });
});

describe('a log', () => {
  test('is read to its end even if a poll of all keys times out', () => {
    const slowOnAll = (random) => {
      const server = kafkaServer()(random);
      const keys = new Set();
      return (body, at) => {
        if (body.type === 'send') keys.add(body.key);
        const isOfAll = at.isFinal && body.type === 'poll' && Object.keys(body.offsets).length === keys.size;
        return isOfAll ? undefined : server(body, at);
      };
    };
    const { verdicts, operations } = drive('kafka', slowOnAll, { count: 3000, maxWritesPerKey: 4 });
    expect(operations.some(({ f, outcome }) => f === 'poll' && outcome === 'info')).toBe(true);
    expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
  });

  function verdicts(...rows) {
    const history = new History();
    for (const [f, input, output] of rows)
      history.complete(history.invoke('c0', 0, { f, key: 'k', input }), 0, 'ok', output);
    return verdictsOf(workloadOf('kafka'), history.operations);
  }
  const poll = (...pairs) => ['poll', { k: 0 }, { k: pairs }];

  test('may be read again only after an assignment without the key', () => {
    const again = (keys) => verdicts(['send', 1, 0], poll([0, 1]), ['assign', { keys }], poll([0, 1])).kinds;
    expect(again(['other'])).toEqual([]);
    expect(again(['k'])).toEqual(['nonmonotonic-poll']);
  });

  test('may not return a message before it is sent', () => {
    expect(verdicts(poll([0, 1]), ['send', 1, 0]).kinds).toEqual(['unexpected message']);
  });

  test('has not lost a message if the run ends during the final polls', () => {
    const result = verdicts(['send', 1, 0], ['assign', { keys: ['k'], rewinds: true }], poll());
    expect(result.verdicts.find(({ check }) => check === 'no message is lost').status).toBe('undecided');
  });
});

test('a log that is too long to read in the final phase is undecided', () => {
  const { verdicts } = drive('kafka', kafkaServer(), { count: 1000, keyCount: 1, maxWritesPerKey: 1000 });
  expect(verdicts.filter(({ status }) => status !== 'held')).toMatchObject([
    { check: 'no message is lost', status: 'undecided' },
  ]);
});

describe('weak isolation of registers', () => {
  const consistencyModels = ['read-uncommitted', 'read-committed'];
  function kindsOf(...transactions) {
    const operations = sequentialHistory(transactions.map((txn) => ['txn', txn, txn]));
    const { verdicts } = verdictsOf(workloadOf('txn-rw-register', { consistencyModels }), operations);
    return verdicts.slice(0, 2).map(({ status, witness }) => witness?.facts.kind ?? status);
  }
  const [r, w] = ['r', 'w'].map((f) => (key, value) => [f, key, value]);

  test('is decided for a history that is too long to search @slow', () => {
    const { verdicts } = drive('txn-rw-register', txnServer('isolated nodes'), { consistencyModels, count: 6000 });
    expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
  });

  test('takes a zero for a missing key as null, but no other unwritten value', () => {
    expect(kindsOf([r(0, 0), w(0, 1)], [r(0, 1), r(1, -1)])).toEqual(['held', 'held']);
    expect(kindsOf([w(0, 1), r(0, 0)])).toEqual(kindsOf([w(0, 1), r(0, null)]));
    expect(kindsOf([w(0, 1)], [r(0, 7)])).toEqual(['garbage read', 'garbage read']);
  });

  test('forbids only what each level forbids', () => {
    expect(kindsOf([r(0, 1), w(0, 2)], [w(0, 1)])).toEqual(['held', 'held']);
    expect(kindsOf([w(0, 1), w(0, 2)], [r(0, 1)])).toEqual(['held', 'G1b']);
    expect(kindsOf([w(0, 1), r(1, 1)], [w(1, 1), r(0, 1)])).toEqual(['held', 'G1c']);
    expect(kindsOf([w(0, 1), r(1, 1), w(1, 2)], [w(1, 1), r(0, 1), w(0, 2)])).toEqual(['G0', 'G1c']);
  });
});
