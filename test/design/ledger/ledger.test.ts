/** A request that a client saw succeed owes every write, message and effect on its route. */
import { describe, expect, test } from '@jest/globals';
import { stepsOf } from '../../../explain/trace/steps.ts';
import { ledgerTable } from '../../../reports/summary/ledger-table.ts';
import { summariseRun } from '../../../reports/index.ts';
import { noticedIn, runAccepting, runDesign, statuses } from '../../support/run-design.ts';

const simulate = (parts, checks, faults = '', seconds = 8, runner = runDesign) =>
  runner(`question: Is anything lost?
duration: ${seconds}s
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: front }
  ${parts.join('\n  ')}
faults: [${faults}]
checks: { ${checks} }`);

const rowOf = ({ ledger }, name) => ledger.find(({ component }) => component === name);
const successes = ({ operations }) => operations.filter((op) => op.outcome === 'ok' && !op.background).length;

const DB = 'db: { type: sql database }';
const OUTAGE = '{ kill: db, at: 3s, for: 2s }';
const WRITES = 'writes: never lost';
const MESSAGES = 'messages: never lost';
const UP = 'availability: 1%';

describe('a message that uses up its attempts', () => {
  const parts = (queue = '') => [
    `front: { type: queue, visibility timeout: 200ms, max attempts: 2${queue} }`,
    'work: { type: workers, queue: front, concurrency: 5, calls: db }',
    DB,
  ];

  test('is lost for the queue and for the store, without a dead-letter queue', () => {
    const result = simulate(parts(), `${MESSAGES}, ${WRITES}`, OUTAGE);
    const processed = result.operations.filter((op) => op.background && op.outcome === 'ok').length;
    expect(statuses(result)).toEqual({ messages: 'violated', writes: 'violated' });
    for (const row of result.ledger)
      expect(row).toMatchObject({
        acknowledged: successes(result),
        done: processed,
        lost: successes(result) - processed,
      });
    expect(result.diagnostics).toEqual([]);
    const { rows, notes } = ledgerTable(summariseRun(result));
    expect(rows.map((cells) => cells.slice(1).map(Number))).toEqual(
      result.ledger.map((row) => [row.acknowledged, row.done, row.lost]),
    );
    expect(notes).toHaveLength(1);
  });

  test('causes one violation if no check covers it', () => {
    const result = simulate(parts(), UP, OUTAGE);
    expect(result.status).toBe('violated');
    expect(noticedIn(result)).toMatchObject([
      { code: 'lost-work', subject: 'front', message: expect.stringContaining(String(rowOf(result, 'db').lost)) },
    ]);
  });

  test('is kept by a dead-letter queue', () => {
    const result = simulate(
      [...parts(', dead letter queue: dead'), 'dead: { type: queue }'],
      `${MESSAGES}, ${WRITES}`,
      OUTAGE,
    );
    expect(result.status).toBe('held');
    expect(rowOf(result, 'db').deadLettered).toBe(rowOf(result, 'dead').acknowledged);
    expect(rowOf(result, 'db').deadLettered).toBeGreaterThan(10);
  });

  test('is lost for everything behind a second queue', () => {
    const [queue] = parts();
    const chain = [
      queue,
      'work: { type: workers, queue: front, concurrency: 5, calls: [db, { next: { times: 2 } }] }',
      'next: { type: queue }',
      'last: { type: workers, queue: next, calls: post }',
      'post: { type: mailer }',
      DB,
    ];
    const result = simulate(chain, 'effects: exactly once', OUTAGE);
    expect(result.status).toBe('violated');
    expect(rowOf(result, 'post')).toMatchObject({
      acknowledged: 2 * successes(result),
      lost: 2 * rowOf(result, 'front').lost,
    });
  });
});

describe('a call that the request does not wait for', () => {
  const parts = (options, store = DB) => [`front: { type: server, calls: { db: { ${options} } } }`, store];

  test.each([WRITES, `${WRITES} for users`])('is owed if it is async: %s', (check) => {
    const result = simulate(parts('async: yes'), check, OUTAGE);
    expect(result.status).toBe('violated');
    expect(rowOf(result, 'db').acknowledged).toBe(successes(result));
  });

  test('is not lost if its retries outlast the outage', () => {
    expect(simulate(parts('async: yes, retries: 10, backoff: 300ms'), WRITES, OUTAGE).status).toBe('held');
  });

  test('is lost if its caller crashes between two attempts', () => {
    const faults = `${OUTAGE}, { restart: front, at: 4s }`;
    expect(simulate(parts('async: yes, retries: 10, backoff: 300ms'), WRITES, faults).status).toBe('violated');
  });

  test('is not lost if the store applies it after its timeout', () => {
    const slow = 'db: { type: kv store, service time: 20ms, cores: 8 }';
    const result = simulate(parts('async: yes, timeout: 5ms', slow), WRITES);
    expect(result.status).toBe('held');
    expect(rowOf(result, 'db').done).toBe(successes(result));
  });

  test('is owed behind a load balancer that chooses between two stores', () => {
    const choice = [
      'front: { type: load balancer, calls: [east, west] }',
      'east: { type: server, calls: { db: { async: yes, circuit breaker: opens after 1 failures for 1s } } }',
      'west: { type: server, calls: other }',
      'other: { type: kv store }',
      DB,
    ];
    const result = simulate(choice, WRITES, OUTAGE);
    expect(statuses(result)).toEqual({ 'writes (db)': 'violated', 'writes (other)': 'held' });
    expect(rowOf(result, 'db').acknowledged + rowOf(result, 'other').acknowledged).toBe(successes(result));
  });

  test.each(['optional: yes', 'optional: yes, async: yes', 'fallback: empty'])(
    'owes nothing with %s, and is counted',
    (options) => {
      const result = simulate(parts(options), WRITES, OUTAGE);
      const { acknowledged, optionalLost } = rowOf(result, 'db');
      expect(result.status).toBe('held');
      expect(optionalLost).toBeGreaterThan(10);
      expect(acknowledged + optionalLost).toBe(successes(result));
    },
  );
});

test.each([
  ['after commit', 'calls: [db, events]', [], 'violated'],
  ['outbox', 'calls: db', ['relay: { type: outbox relay, calls: [db, events] }'], 'held'],
])('a commit owes its event: with `publish: %s` and the queue down', (mode, calls, relay, status) => {
  const parts = [
    `front: { type: outbox service, publish: ${mode}, ${calls} }`,
    ...relay,
    'events: { type: queue }',
    'billing: { type: workers, queue: events, inbox: yes, calls: books }',
    'books: { type: sql database }',
    DB,
  ];
  const result = simulate(parts, 'effects: exactly once', '{ crash: events, at: 3s, for: 1s }');
  expect(result.status).toBe(status);
  expect(rowOf(result, 'billing').acknowledged).toBe(result.operations.filter((op) => !op.background).length);
});

test.each([
  ['destroy', 'violated'],
  ['crash', 'undecided'],
])('after a permanent %s of the only copy, writes are %s', (fault, status) => {
  expect(simulate(['front: { type: sql database }'], WRITES, `{ ${fault}: front, at: 4s }`).status).toBe(status);
});

test('a silent loss is dated by the crash, after its acknowledgement', () => {
  const parts = ['front: { type: webhook receiver, ack: immediately, service time: 40ms }'];
  const result = simulate(
    parts,
    'effects: exactly once',
    '{ slow: front, by: 5x, at: 2s, for: 1s }, { restart: front, at: 3s }',
  );
  expect(stepsOf(result).find(({ kind }) => kind === 'violation').at).toBe(3_000_000);
});

describe('pending work is an excuse', () => {
  const parts = (work, queue = '') => [
    `front: { type: queue${queue} }`,
    `work: { type: workers, queue: front, ${work} }`,
  ];

  test.each([
    ['long jobs with enough workers', 'latency: 2s, concurrency: 100', ''],
    ['jobs that rarely fail', 'error rate: 2%', ''],
    ['a backlog that is draining', 'latency: 30ms', '{ crash: work, at: 1s, for: 6s }'],
    ['jobs that a short outage has failed', 'calls: db', OUTAGE],
  ])('for %s', (_name, work, faults) => {
    const result = simulate([...parts(work), DB], MESSAGES, faults, 12);
    expect([result.status, result.diagnostics]).toEqual(['held', []]);
    expect(result.verdicts[0].pending).toBeGreaterThan(0);
  });

  test.each([
    ['workers at half the rate', 'latency: 100ms', '', { code: 'overload' }],
    [
      'a destroyed worker',
      'latency: 1ms',
      '{ destroy: work, at: 4s }',
      { code: 'stuck-work', cause: 'consumers-down' },
    ],
    ['a worker that is cut off', 'latency: 1ms', '{ isolate: work, at: 4s }', { code: 'overload' }],
    ['poison messages that will be dropped', 'poison messages: 5%', '', { code: 'stuck-work', cause: 'failing-jobs' }],
    ['jobs whose store never returns', 'calls: db', '{ crash: db, at: 4s }', { code: 'overload' }],
  ])('but not for %s', (_name, work, faults, warning) => {
    expect(simulate([...parts(work), DB], MESSAGES, faults, 12).status).toBe('undecided');
    expect(simulate([...parts(work), DB], UP, faults, 12).status).toBe('undecided');
    expect(simulate([...parts(work), DB], UP, faults, 12, runAccepting).diagnostics).toContainEqual(
      expect.objectContaining({ ...warning, subject: 'front' }),
    );
  });

  test('but not for a queue without consumers', () => {
    const result = simulate(['front: { type: queue }'], MESSAGES);
    expect([result.status, result.verdicts[0].message]).toEqual(['undecided', expect.stringContaining('front')]);
  });

  test('and a run of the advised length decides the check', () => {
    const design = parts('poison messages: 5%', ', visibility timeout: 10s, max attempts: 2');
    const [, seconds] = /run for at least (\d+)s/.exec(simulate(design, MESSAGES).verdicts[0].message);
    expect(simulate(design, MESSAGES, '', Number(seconds)).status).toBe('violated');
  });
});

test('the steps end when the work was dropped, and not at a later write of its key', () => {
  const result = runDesign(
    `question: q
duration: 8s
components:
  users: { type: clients, rate: 20/s, reads: 0%, keys: 2, calls: api }
  api: { type: server, calls: { db: {}, post: { async: yes } } }
  db: { type: sql database }
  post: { type: mailer }
faults: [{ kill: post, at: 3s, for: 1s }]
checks: { effects: exactly once }`,
    { record: true },
  );
  const { kind, at } = stepsOf(result).at(-1);
  expect([kind, at]).toEqual(['violation', result.verdicts[0].witness.at]);
});
